#include "sim/kafka/handlers/fetch_segment.h"

#include <algorithm>

#include "sim/broker/isolation.h"
#include "sim/controller/names.h"
#include "sim/kernel/warnings.h"

namespace wt::kafka {

std::optional<std::int64_t> segment_limit(const broker::Partition& partition, std::int64_t offset,
                                          std::int64_t upper_offset) {
  if (partition.replicas() == nullptr) return std::nullopt;
  // Compaction may have removed the rest of the offset's own segment.
  if (offset < partition.clean_end_offset()) {
    broker::LogRead first;
    partition.read_cached(offset, {.upper_offset = upper_offset, .first_may_overflow = true}, first);
    if (first.entries.empty()) return std::nullopt;
    offset = std::max(offset, first.entries.front().header.base_offset);
  }
  const std::optional<std::int64_t> end = partition.segments().closed_end(offset);
  return end && *end <= upper_offset ? end : std::nullopt;
}

void warn_of_crossed_segment(Kernel& kernel, const broker::Partition& partition,
                             std::span<const formats::Entry> read, bool committed_only) {
  if (read.size() < 2) return;
  const std::optional<std::int64_t> end = partition.segments().closed_end(read.front().header.base_offset);
  // Internal topics, and logs under a memory limit, have smaller segments than they would on Kafka.
  if (!end || partition.settings().segments.at_once ||
      controller::is_internal_topic(partition.identity().topic))
    return;
  const auto first = std::ranges::find_if(read, [&](const formats::Entry& entry) {
    return !entry.header.control &&
           !(committed_only && broker::is_hidden(partition, entry.header, broker::TransactionKind::kafka));
  });
  if (first == read.end() || first->header.base_offset < *end) return;
  warn_of_difference(
      kernel, "segment_end",
      "A Fetch of " + partition.identity().name() +
          " has returned records of a later segment. Kafka ends a response with its segment, so "
          "this one would have had only transaction markers or aborted records. The replicated "
          "log follows Kafka.");
}

}  // namespace wt::kafka
