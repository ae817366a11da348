// Tells the trace and the observer what happens to a subscription.
#pragma once

#include <string>

#include "sim/broker/partition.h"
#include "sim/kernel/hash.h"
#include "sim/kernel/refusals.h"
#include "sim/pulsar/events.h"

namespace wt::pulsar {

using events::CursorMove;

// This is the first of two records.
inline void trace_subscription(Process& process, const broker::PartitionIdentity& place,
                               const std::string& name) {
  const TraceValue traced_topic = hash_text(place.topic);
  const TraceValue traced_name = hash_text(name);
  process.trace("pulsar.subscription"_label, traced_topic, traced_name, pair_of(place.broker, place.index));
}

inline void observe_cursor(const broker::Partition& leader, const Subscription& subscription,
                           CursorMove::Cause cause, std::int64_t to) {
  observe(leader.kernel(), events::CursorMove{leader, subscription, cause, to});
}

}  // namespace wt::pulsar
