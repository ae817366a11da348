// The services under test. They use librdkafka and Pulsar's client, and not Wavetank.
#pragma once

#include <librdkafka/rdkafkacpp.h>
#include <pulsar/Client.h>

#include <map>
#include <memory>
#include <stdexcept>
#include <string>

constexpr int kTimeoutMs = 30'000;

// Writes an order and its payment in one Kafka transaction. A failed call throws.
class Shop {
 public:
  // All instances have one transactional id, so a new one fences the earlier ones.
  explicit Shop(std::map<std::string, std::string> settings) {
    settings["transactional.id"] = settings["client.id"] = "shop";
    const std::unique_ptr<RdKafka::Conf> conf(
        RdKafka::Conf::create(RdKafka::Conf::CONF_GLOBAL));
    std::string error;
    for (const auto& [name, value] : settings) {
      if (conf->set(name, value, error) != RdKafka::Conf::CONF_OK)
        throw std::runtime_error(error);
    }
    producer_.reset(RdKafka::Producer::create(conf.get(), error));
    if (!producer_) throw std::runtime_error(error);
    check(producer_->init_transactions(kTimeoutMs));
  }

  void order(const std::string& item) {
    check(producer_->begin_transaction());
    send("orders", item);
  }

  void pay(const std::string& item) {
    send("payments", item);
    check(producer_->commit_transaction(kTimeoutMs));
  }

 private:
  void send(const std::string& topic, std::string value) {
    check(producer_->produce(topic, 0, RdKafka::Producer::RK_MSG_COPY, value.data(),
                             value.size(), nullptr, 0, 0, nullptr));
    check(producer_->flush(kTimeoutMs));
  }

  static void check(RdKafka::ErrorCode code) {
    if (code != RdKafka::ERR_NO_ERROR) throw std::runtime_error(RdKafka::err2str(code));
  }
  static void check(RdKafka::Error* result) {
    if (const std::unique_ptr<RdKafka::Error> error{result})
      throw std::runtime_error(error->str());
  }

  std::unique_ptr<RdKafka::Producer> producer_;
};

// Reads the same orders with Pulsar's client.
class Warehouse {
 public:
  explicit Warehouse(const std::string& url)
      : client_(url, pulsar::ClientConfiguration().setLogger(
                         new pulsar::ConsoleLoggerFactory(pulsar::Logger::LEVEL_ERROR))) {
    pulsar::ConsumerConfiguration options;
    options.setSubscriptionInitialPosition(pulsar::InitialPositionEarliest);
    check(client_.subscribe("orders", "warehouse", options, consumer_));
  }
  ~Warehouse() { client_.close(); }

  std::string next_order() {
    pulsar::Message message;
    check(consumer_.receive(message, kTimeoutMs));
    check(consumer_.acknowledge(message));
    return message.getDataAsString();
  }

 private:
  static void check(pulsar::Result result) {
    if (result != pulsar::ResultOk) throw std::runtime_error(pulsar::strResult(result));
  }

  pulsar::Client client_;
  pulsar::Consumer consumer_;
};
