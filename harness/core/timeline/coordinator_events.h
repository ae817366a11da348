// The timeline's events about consumer groups and transactions.
#pragma once

#include <map>
#include <string>

#include "harness/core/timeline/event.h"
#include "harness/core/timeline/traced_texts.h"
#include "harness/core/timeline/trouble_history.h"
#include "sim/cluster/cluster.h"

namespace wt::harness {

class CoordinatorEvents {
 public:
  CoordinatorEvents(cluster::Cluster& cluster, EventList& events, TroubleHistory& history)
      : cluster_(cluster), events_(events), history_(history) {}

  // Returns false if records with that label never matter here.
  bool on_record(const TraceRecord& record, const TracedTexts& texts);

 private:
  // A classic group begins a rebalance and ends it later. The other kinds announce only a new epoch.
  enum class Rebalance : std::uint8_t { begins, ends, new_epoch };

  void add_group(const std::string& id, Rebalance rebalance, std::string_view what);
  void add_member(const TraceRecord& record, const TracedTexts& texts, std::string_view what);
  void add_transaction(const std::string& id);

  cluster::Cluster& cluster_;
  EventList& events_;
  TroubleHistory& history_;
  std::map<std::uint64_t, std::string> members_;  // client names, by the hash of the member id
  // The earliest time at which each member can exceed its max.poll.interval.ms, by the same key.
  std::map<std::uint64_t, TimeNs> poll_deadlines_ns_;
  std::map<std::string, std::string> transaction_states_;
};

}  // namespace wt::harness
