// A Kafka-to-Pulsar pipeline with a planted bug. It does not use Wavetank.
#pragma once

#include <librdkafka/rdkafkacpp.h>
#include <pulsar/Client.h>

#include <memory>
#include <stdexcept>
#include <string>

// Turns each order from Kafka into a shipment on Pulsar. A failed call throws.
class Bridge {
 public:
  Bridge(const std::string& kafka, const std::string& pulsar_url)
      : client_(pulsar_url,
                pulsar::ClientConfiguration().setLogger(
                    new pulsar::ConsoleLoggerFactory(pulsar::Logger::LEVEL_ERROR))) {
    check(client_.createProducer("shipments", shipments_));
    const std::unique_ptr<RdKafka::Conf> conf(
        RdKafka::Conf::create(RdKafka::Conf::CONF_GLOBAL));
    std::string error;
    conf->set("bootstrap.servers", kafka, error);
    conf->set("client.id", "bridge", error);
    conf->set("group.id", "bridge", error);
    conf->set("auto.offset.reset", "earliest", error);
    conf->set("enable.auto.commit", "false", error);
    conf->set("session.timeout.ms", "10000", error);
    orders_.reset(RdKafka::KafkaConsumer::create(conf.get(), error));
    if (!orders_) throw std::runtime_error(error);
    check(orders_->subscribe({"orders"}));
  }
  ~Bridge() {
    orders_->close();
    client_.close();
  }

  // sample: bridge
  // Forwards one order. Returns false if none arrives within 30 seconds.
  bool forward() {
    const std::unique_ptr<RdKafka::Message> order(orders_->consume(30'000));
    if (order->err() == RdKafka::ERR__TIMED_OUT) return false;
    check(order->err());
    auto shipment = pulsar::MessageBuilder().setContent(order->payload(), order->len());
    check(orders_->commitSync(order.get()));
    check(shipments_.send(shipment.build()));
    return true;
  }
  // end of sample

 private:
  static void check(RdKafka::ErrorCode code) {
    if (code != RdKafka::ERR_NO_ERROR) throw std::runtime_error(RdKafka::err2str(code));
  }
  static void check(pulsar::Result result) {
    if (result != pulsar::ResultOk) throw std::runtime_error(pulsar::strResult(result));
  }

  pulsar::Client client_;
  pulsar::Producer shipments_;
  std::unique_ptr<RdKafka::KafkaConsumer> orders_;
};
