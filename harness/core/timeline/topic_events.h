// The timeline's events about what happens in Pulsar's topics, subscriptions and transactions.
#pragma once

#include <map>
#include <string>

#include "harness/core/timeline/event.h"
#include "sim/pulsar/events.h"

namespace wt::harness::timeline {

class TopicEvents final : public Observer {
 public:
  TopicEvents(const Kernel& kernel, EventList& events) : kernel_(kernel), events_(events) {}

  void on_format_conflict(const events::FormatConflict& conflict) override;
  void on_pulsar_fence(const events::PulsarFence& fence) override;
  void on_deduplicated_publish(const events::DeduplicatedPublish& publish) override;
  void on_unsubscription(const events::Unsubscription& removal) override;
  void on_cursor_move(const events::CursorMove& move) override;
  void on_pulsar_compaction(const events::PulsarCompaction& compaction) override;
  void on_pulsar_transaction_change(const events::PulsarTransactionChange& change) override;

 private:
  const Kernel& kernel_;
  EventList& events_;
  std::map<std::string, bool> is_fenced_;  // by partition and producer
};

}  // namespace wt::harness::timeline
