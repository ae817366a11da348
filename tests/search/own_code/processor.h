// An exactly-once processor on librdkafka, which copies "orders" to "invoices" on a worker thread. It does
// not use Wavetank. README.md has the source of each mistake.
#pragma once

#include <cstdint>
#include <vector>

#include "tests/search/own_code/kafka_clients.h"

namespace wt::test {

class Processor final : private RdKafka::RebalanceCb {
 public:
  enum class Mistake : std::uint8_t {
    none,
    skips_after_abort,
    resends_after_failed_commit,
    commits_offsets_apart
  };

  Processor(const Settings& settings, Mistake mistake)
      : mistake_(mistake), producer_settings_(settings), consumer_settings_(settings) {}

 private:
  // With this, the consumer rejoins only inside consume(), and no old order is committed in a new generation.
  void rebalance_cb(RdKafka::KafkaConsumer* consumer, RdKafka::ErrorCode event,
                    std::vector<RdKafka::TopicPartition*>& partitions) override {
    event == RdKafka::ERR__ASSIGN_PARTITIONS ? consumer->assign(partitions) : consumer->unassign();
  }

  // A consumer that has stalled gets no records either, so a quiet session ends.
  void work(const std::atomic<bool>& stops) {
    constexpr int kQuietPolls = 30;
    start_producer();
    consumer_settings_.insert({{"group.id", "billing"},
                               {"auto.offset.reset", "earliest"},
                               {"enable.auto.commit", "false"},
                               {"session.timeout.ms", "10000"}});
    const auto consumer =
        create_client<RdKafka::KafkaConsumer, RdKafka::RebalanceCb>(consumer_settings_, "rebalance_cb", this);
    const auto close = [](RdKafka::KafkaConsumer* one) { one->close(); };
    const std::unique_ptr<RdKafka::KafkaConsumer, decltype(close)> closer(consumer.get(), close);
    check(consumer->subscribe({"orders"}));
    for (int quiet = 0; !stops && quiet < kQuietPolls; ++quiet) {
      const std::unique_ptr<RdKafka::Message> order(consumer->consume(1000));
      if (order->err() != RdKafka::ERR_NO_ERROR) continue;
      process(*consumer, *order);
      quiet = 0;
    }
  }

  void start_producer() {
    producer_settings_.insert({{"transactional.id", "billing"}, {"max.in.flight", "1"}});
    producer_ = create_client<RdKafka::Producer>(producer_settings_);
    check(producer_->init_transactions(kTimeout_ms));
  }

  void process(RdKafka::KafkaConsumer& consumer, const RdKafka::Message& order) {
    const std::unique_ptr<RdKafka::TopicPartition> position(
        RdKafka::TopicPartition::create("orders", order.partition(), order.offset() + 1));
    check(producer_->begin_transaction());
    produce_and_flush(*producer_, "invoices", {static_cast<const char*>(order.payload()), order.len()});
    if (mistake_ == Mistake::commits_offsets_apart) {
      check(producer_->commit_transaction(kTimeout_ms));
      check(producer_->begin_transaction());
    }
    const std::unique_ptr<RdKafka::ConsumerGroupMetadata> group(consumer.groupMetadata());
    KafkaError error(producer_->send_offsets_to_transaction({position.get()}, group.get(), kTimeout_ms));
    if (!error) error.reset(producer_->commit_transaction(kTimeout_ms));
    if (!error) return;

    if (error->txn_requires_abort()) {
      check(producer_->abort_transaction(kTimeout_ms));
      position->set_offset(order.offset());
      if (mistake_ != Mistake::skips_after_abort) check(consumer.seek(*position, kTimeout_ms));
    } else if (mistake_ == Mistake::resends_after_failed_commit) {
      retry_producer();
      process(consumer, order);
    } else {
      throw std::runtime_error(error->str());  // Only the committed offsets tell what has become of it.
    }
  }

  void retry_producer() {
    while (true) {
      try {
        return start_producer();
      } catch (const std::runtime_error&) {
        std::this_thread::sleep_for(std::chrono::seconds(1));
      }
    }
  }

  const Mistake mistake_;
  Settings producer_settings_;
  Settings consumer_settings_;
  std::unique_ptr<RdKafka::Producer> producer_;
  Worker worker_{[this](const std::atomic<bool>& stops) { work(stops); }};
};

}  // namespace wt::test
