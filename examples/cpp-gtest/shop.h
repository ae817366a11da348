// The services under test. They use librdkafka and Pulsar's client, and not Wavetank.
#pragma once

#include <librdkafka/rdkafkacpp.h>
#include <pulsar/Client.h>

#include <map>
#include <memory>
#include <stdexcept>
#include <string>

constexpr int kTimeoutMs = 30'000;

using Settings = std::map<std::string, std::string>;

template <class Client>
std::unique_ptr<Client> create_client(const Settings& settings) {
  const std::unique_ptr<RdKafka::Conf> conf(
      RdKafka::Conf::create(RdKafka::Conf::CONF_GLOBAL));
  std::string error;
  for (const auto& [name, value] : settings) {
    if (conf->set(name, value, error) != RdKafka::Conf::CONF_OK)
      throw std::runtime_error(error);
  }
  std::unique_ptr<Client> client(Client::create(conf.get(), error));
  if (!client) throw std::runtime_error(error);
  return client;
}

inline void check(RdKafka::ErrorCode code) {
  if (code != RdKafka::ERR_NO_ERROR) throw std::runtime_error(RdKafka::err2str(code));
}

inline void check(RdKafka::Error* result) {
  if (const std::unique_ptr<RdKafka::Error> error{result})
    throw std::runtime_error(error->str());
}

inline void check(pulsar::Result result) {
  if (result != pulsar::ResultOk) throw std::runtime_error(pulsar::strResult(result));
}

// Writes an order and its payment in one Kafka transaction. A failed call throws.
class Shop {
 public:
  // All instances have one transactional id, so a new one fences the earlier ones.
  explicit Shop(Settings settings) {
    settings["transactional.id"] = settings["client.id"] = "shop";
    producer_ = create_client<RdKafka::Producer>(settings);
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

  std::unique_ptr<RdKafka::Producer> producer_;
};

// Reads the committed orders.
class Billing {
 public:
  explicit Billing(Settings settings) {
    settings["group.id"] = "billing";
    settings["isolation.level"] = "read_committed";
    consumer_ = create_client<RdKafka::KafkaConsumer>(settings);
    const std::unique_ptr<RdKafka::TopicPartition> orders(
        RdKafka::TopicPartition::create("orders", 0, RdKafka::Topic::OFFSET_BEGINNING));
    check(consumer_->assign({orders.get()}));
  }
  ~Billing() { consumer_->close(); }

  std::string next_order() {
    const std::unique_ptr<RdKafka::Message> order(consumer_->consume(kTimeoutMs));
    check(order->err());
    return {static_cast<const char*>(order->payload()), order->len()};
  }

 private:
  std::unique_ptr<RdKafka::KafkaConsumer> consumer_;
};

// Writes a shipment with Kafka's client. Its key is the customer, and a header names the
// carrier.
inline void ship(const Settings& settings, const std::string& customer, std::string item,
                 const std::string& carrier) {
  const auto producer = create_client<RdKafka::Producer>(settings);
  RdKafka::Headers* const headers =
      RdKafka::Headers::create();  // The producer deletes them.
  headers->add("carrier", carrier);
  check(producer->produce("shipments", 0, RdKafka::Producer::RK_MSG_COPY, item.data(),
                          item.size(), customer.data(), customer.size(), 0, headers,
                          nullptr));
  check(producer->flush(kTimeoutMs));
}

// Reads the shipments with Pulsar's client.
class Warehouse {
 public:
  explicit Warehouse(const std::string& url)
      : client_(url, pulsar::ClientConfiguration().setLogger(
                         new pulsar::ConsoleLoggerFactory(pulsar::Logger::LEVEL_ERROR))) {
    pulsar::ConsumerConfiguration options;
    options.setSubscriptionInitialPosition(pulsar::InitialPositionEarliest);
    check(client_.subscribe("shipments", "warehouse", options, consumer_));
  }
  ~Warehouse() { client_.close(); }

  pulsar::Message next_shipment() {
    pulsar::Message message;
    check(consumer_.receive(message, kTimeoutMs));
    check(consumer_.acknowledge(message));
    return message;
  }

 private:
  pulsar::Client client_;
  pulsar::Consumer consumer_;
};
