// Keeps the history of servers, topics, groups and fences.
#pragma once

#include <deque>
#include <map>
#include <string>

#include "harness/core/diagnosis/trouble_history.h"
#include "sim/kafka/events.h"

namespace wt::harness::diagnosis {

class HistoryKeeper final : public Observer, Context {
 public:
  explicit HistoryKeeper(const Context& context) : Context(context) {}

  void follow_newcomers() noexcept { follows_newcomers_ = true; }

  void on_process_change(const events::ProcessChange& change) override;
  void on_intervention(const Intervention& intervention) override;
  void on_link_change(const events::LinkChange& change) override;
  void on_metadata_applied(const events::MetadataApplied& /*batch*/) override { compare_metadata(); }
  void on_quorum_change(const events::QuorumChange& change) override;
  void on_retention(const events::Retention& retention) override;
  void on_kafka_arrival(const events::KafkaArrival& arrival) override;
  void on_fast_produce(const events::FastProduce& produce) override;
  void on_group_change(const events::GroupChange& change) override;
  void on_producer_fence(const events::ProducerFence& fence) override;
  void on_takeover(const events::Takeover& takeover) override;
  void on_stale_producer(const events::StaleProducer& stale) override;
  void on_dead_letters(const events::DeadLetters& letters) override;
  void on_pulsar_fence(const events::PulsarFence& fence) override;
  void on_pulsar_transaction_change(const events::PulsarTransactionChange& change) override;

 private:
  struct Fence {
    std::int16_t epoch = 0;  // the last one that it has made invalid
    TimeNs time_ns = 0;
    const char* cause = "";
    std::string late_request{};  // It is named instead of a newer instance.
  };

  void compare_metadata();
  void follow_member(const events::GroupChange& change);
  void add_time_out(const std::string& id);

  controller::ImagePtr image_ = cluster_.image();
  bool follows_newcomers_ = false;
  // The earliest time at which each member can exceed its max.poll.interval.ms.
  std::map<std::string, TimeNs> poll_deadlines_ns_;
  std::map<std::string, std::deque<Fence>> fences_;  // the latest of each transactional id
};

}  // namespace wt::harness::diagnosis
