// Follows what brokers do to Pulsar's subscriptions: who delivers a message, which acknowledgements are
// not stored, and what a timer removes.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/check/witness/settings_watch.h"
#include "sim/kernel/events.h"
#include "sim/pulsar/events.h"

namespace wt::pulsar {
class Cursor;
}

namespace wt::harness::check {

class SubscriptionWatch {
 public:
  // All must outlive it.
  SubscriptionWatch(clients::History& history, clients::Audit& audit, const AppendLog& appends,
                    const SettingsWatch& settings, ExcuseWatch& excuses)
      : history_(history), audit_(audit), appends_(appends), settings_(settings), excuses_(excuses) {}

  void see_delivery(const broker::Partition& leader, const pulsar::Subscription& subscription,
                    std::int64_t ordinal);
  // Returns whether it is a move with a cause. An expiry has one, and becomes an excuse, only if its subject
  // is old enough.
  bool see_move(const events::CursorMove& move);
  void see_process(const events::ProcessChange& change, TimeNs now_ns);
  // Sets `Delivery::by_owner` unless a former owner may have sent the message. Withdraws
  // `Delivery::confirmed` where another owner has repeated a message whose acknowledgement was never stored,
  // unless its owner has failed to begin a write that was due.
  void attribute();

 private:
  using Key = std::pair<clients::History::Place, std::string>;

  struct UnstoredAck {
    clients::History::Moment at = 0;
    std::int32_t leader_epoch = 0;
    std::uint64_t write = 0;  // It is stored with this write of its cursor.
    std::int64_t ordinal = 0;
    bool is_cumulative = false;
    TimeNs flush_due_ns = 0;
    std::weak_ptr<const pulsar::Cursor> cursor;

    // Whether its owner could still begin that write, and has not.
    bool is_neglected() const;
  };

  void see_storing(const events::CursorMove& move);
  // Takes the deliveries of one message to one subscription.
  bool was_lost(const Key& key, const clients::History::Delivery& acknowledged,
                const std::vector<clients::History::Delivery*>& all) const;
  void note_passed(const broker::Partition& leader, const pulsar::Subscription& subscription);
  bool has_outlived(const broker::Partition& leader, std::int64_t ordinal) const;
  bool has_been_idle(const broker::Partition& leader, const pulsar::Subscription& subscription) const;

  clients::History& history_;
  clients::Audit& audit_;
  const AppendLog& appends_;
  const SettingsWatch& settings_;
  ExcuseWatch& excuses_;
  // What former owners have sent, by subscription and ordinal.
  std::multimap<std::pair<Key, std::int64_t>, clients::History::Moment> late_deliveries_;
  // When and in which leader epoch each entry was sent, by subscription and ordinal.
  std::multimap<std::pair<Key, std::int64_t>, std::pair<clients::History::Moment, std::int32_t>> dispatches_;
  std::map<Key, std::vector<UnstoredAck>> unstored_;
  std::set<ProcessId> paused_;  // The timers of these processes may have been late.
  // The leader epoch and the time of each subscription's last delivery.
  std::map<Key, std::pair<std::int32_t, std::int64_t>> last_deliveries_;
};

}  // namespace wt::harness::check
