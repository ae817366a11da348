#include "sim/stream/tail_cache.h"

#include <algorithm>

namespace wt::stream {

void TailCache::clear(std::int64_t next_offset) {
  entries_.clear();
  size_bytes_ = 0;
  next_offset_ = next_offset;
}

void TailCache::forget_before(std::int64_t offset) {
  while (!entries_.empty() && entries_.front().header.next_offset() <= offset) {
    size_bytes_ -= entries_.front().payload.size();
    entries_.pop_front();
  }
}

void TailCache::push(const formats::Entry& entry) {
  if (entry.header.base_offset < next_offset_) return;
  if (entry.header.base_offset > next_offset_) clear(entry.header.base_offset);
  entries_.push_back(entry);
  size_bytes_ += entry.payload.size();
  next_offset_ = entry.header.next_offset();
  while (!entries_.empty() && (size_bytes_ > max_bytes_ || entries_.size() > max_entries_)) {
    size_bytes_ -= entries_.front().payload.size();
    entries_.pop_front();
  }
  // The next to go was touched thousands of appends ago, and so was the count of references before its bytes.
  if (!entries_.empty()) __builtin_prefetch(entries_.front().payload.data());
}

std::ptrdiff_t TailCache::find_offset(std::int64_t offset) const {
  if (entries_.empty() || offset < entries_.front().header.base_offset || offset >= next_offset_) return -1;
  const auto after = std::upper_bound(
      entries_.begin(), entries_.end(), offset,
      [](std::int64_t position, const formats::Entry& entry) { return position < entry.header.base_offset; });
  return after - entries_.begin() - 1;
}

std::ptrdiff_t TailCache::find_ordinal(std::int64_t ordinal) const {
  if (entries_.empty() || ordinal < entries_.front().header.base_ordinal) return -1;
  const auto found = std::partition_point(
      entries_.begin(), entries_.end(),
      [ordinal](const formats::Entry& entry) { return entry.header.next_ordinal() <= ordinal; });
  return found == entries_.end() ? -1 : found - entries_.begin();
}

}  // namespace wt::stream
