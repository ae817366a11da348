// Kafka serves a Fetch from one segment. The replicated log does so too, and the shared log reads on.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "sim/broker/partition.h"

namespace wt::kafka {

// Returns the end of the closed segment at which a read of a replicated log stops, if the reader may get that
// far. Such a response cannot grow, so it does not wait for `min_bytes`.
std::optional<std::int64_t> segment_limit(const broker::Partition& partition, std::int64_t offset,
                                          std::int64_t upper_offset);

// Warns if the consumer gets records, although Kafka's response would have ended before the first of them.
void warn_of_crossed_segment(Kernel& kernel, const broker::Partition& partition,
                             std::span<const formats::Entry> read, bool committed_only);

}  // namespace wt::kafka
