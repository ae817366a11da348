// An at-least-once bridge from Pulsar's "orders" to Kafka's "invoices", on both real clients. It does not use
// Wavetank. README.md has the source of each mistake.
#pragma once

#include <pulsar/Client.h>

#include <cstdint>

#include "tests/search/own_code/kafka_clients.h"

namespace wt::test {

class Bridge final : private RdKafka::DeliveryReportCb {
 public:
  enum class Mistake : std::uint8_t { none, acknowledges_first, trusts_flush, acknowledges_past_a_failure };

  Bridge(std::string pulsar_url, Settings kafka, Mistake mistake)
      : mistake_(mistake), pulsar_url_(std::move(pulsar_url)), kafka_(std::move(kafka)) {}

 private:
  void dr_cb(RdKafka::Message& record) override { result_ = record.err(); }

  // A new consumer gets all that has not been acknowledged, so a quiet session ends.
  void work(const std::atomic<bool>& stops) {
    constexpr int kQuietPolls = 30;
    kafka_.try_emplace("message.timeout.ms", "60000");
    const auto producer = create_client<RdKafka::Producer, RdKafka::DeliveryReportCb>(kafka_, "dr_cb", this);
    pulsar::Client client(pulsar_url_, pulsar::ClientConfiguration().setLogger(new pulsar::FileLoggerFactory(
                                           pulsar::Logger::LEVEL_ERROR, "/dev/null")));
    pulsar::ConsumerConfiguration options;
    options.setSubscriptionInitialPosition(pulsar::InitialPositionEarliest);
    pulsar::Consumer consumer;
    const bool has_subscribed = client.subscribe("orders", "billing", options, consumer) == pulsar::ResultOk;
    for (int quiet = 0; has_subscribed && !stops && quiet < kQuietPolls; ++quiet) {
      pulsar::Message order;
      if (consumer.receive(order, 1000) != pulsar::ResultOk) continue;
      if (!forward(consumer, order, *producer)) break;
      quiet = 0;
    }
    client.close();
    if (!has_subscribed) throw std::runtime_error("The subscription has failed.");
  }

  // Returns false if the session must end, so that the order comes again.
  bool forward(pulsar::Consumer& consumer, const pulsar::Message& order, RdKafka::Producer& producer) const {
    if (mistake_ == Mistake::acknowledges_first) consumer.acknowledge(order);
    produce_and_flush(producer, "invoices", order.getDataAsString());
    if (result_ != RdKafka::ERR_NO_ERROR && mistake_ != Mistake::trusts_flush)
      return mistake_ == Mistake::acknowledges_past_a_failure;
    consumer.acknowledgeCumulative(order);
    return true;
  }

  const Mistake mistake_;
  const std::string pulsar_url_;
  Settings kafka_;
  RdKafka::ErrorCode result_ = RdKafka::ERR_NO_ERROR;
  Worker worker_{[this](const std::atomic<bool>& stops) { work(stops); }};
};

}  // namespace wt::test
