#include "sim/pulsar/subscriptions/views.h"

#include <algorithm>

namespace wt::pulsar {

bool is_aborted(const broker::Partition& partition, const formats::EntryHeader& header) {
  return partition.transactions().is_aborted(header);
}

// The last stable offset is never before the start of the log, which may lie inside a batch that is not
// stable.
std::int64_t shown_before(const broker::Partition& partition) {
  const std::int64_t stable = partition.last_stable_offset();
  return std::min(stable, partition.transactions().first_unstable_offset().value_or(stable));
}

std::shared_ptr<const EntryViews> Views::of(const formats::Entry& entry) {
  const auto is_same = [&entry](const formats::Entry& other) {
    return other.payload.data() == entry.payload.data() && other.header == entry.header;
  };
  if (std::shared_ptr<const EntryViews> known = latest_.lock(); known && is_same(known->entry)) return known;
  auto made = std::make_shared<EntryViews>();
  made->entry = entry;
  if (!entry.header.control && !is_aborted(*partition_, entry.header))
    made->views = formats::project_pulsar(entry);
  latest_ = made;
  return made;
}

}  // namespace wt::pulsar
