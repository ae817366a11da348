#include "sim/broker/producer_snapshot.h"

#include <algorithm>

#include "sim/broker/derived_state.h"

namespace wt::broker {

// A clean stop leaves a snapshot at the end of the log. After a crash, the broker takes the one before the
// active segment, reads that segment, and writes a snapshot at the end.
ProducerSnapshot ProducerSnapshot::of(const DerivedState& state, std::int64_t log_start, Shutdown shutdown) {
  const std::int64_t end = state.end_offset();
  if (log_start >= end || state.segments().empty()) return {end, end};
  const std::int64_t active = state.segments().active_offset();
  return {shutdown == Shutdown::crash && active <= log_start ? active : 0, end};
}

bool ProducerSnapshot::lacks(const ProducerEntry& producer, const ProducerBatch& batch) const {
  return batch.last_offset < begin || std::ranges::any_of(producer.batches, [&](const ProducerBatch& later) {
           return batch.base_offset < later.base_offset && later.base_offset < end;
         });
}

}  // namespace wt::broker
