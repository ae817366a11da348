// Tells the trace and the observer what happens to a subscription.
#pragma once

#include <string>

#include "sim/broker/partition.h"
#include "sim/faults/observer.h"
#include "sim/kernel/refusals.h"

namespace wt::pulsar {

// This is the first of two records.
inline void trace_subscription(Process& process, const broker::PartitionIdentity& place,
                               const std::string& name) {
  const TraceValue traced_topic = process.traced(place.topic);
  const TraceValue traced_name = process.traced(name);
  process.trace("pulsar.subscription"_label, traced_topic, traced_name, pair_of(place.broker, place.index));
}

inline void observe_cursor(const broker::Partition& leader, const Subscription& subscription,
                           CursorMove::Cause cause, std::int64_t to) {
  if (Observer* const observer = leader.kernel().observer())
    observer->on_cursor_move(leader, subscription, {cause, to});
}

}  // namespace wt::pulsar
