#include "sim/broker/replicated/disk.h"

#include <algorithm>
#include <iterator>
#include <string>
#include <type_traits>

#include "sim/kernel/finding.h"

namespace wt::broker::replicated {
namespace {

constexpr std::size_t kMostEntriesRead = 16'384;

std::int64_t stored_bytes(const formats::Entry& entry) {
  return static_cast<std::int64_t>(entry.payload.size());
}

const formats::Entry& entry_of(const formats::Entry& entry) {
  return entry;
}
const formats::Entry& entry_of(const SharedEntry& entry) {
  return *entry;
}

template <class Entries>
auto first_ending_after(const Entries& entries, std::int64_t offset) {
  const auto is_before = [offset](const auto& entry) {
    return entry_of(entry).header.next_offset() <= offset;
  };
  // Followers and most consumers read at the end.
  if (!entries.empty() && entry_of(entries.back()).header.base_offset <= offset)
    return is_before(entries.back()) ? entries.end() : std::prev(entries.end());
  return std::partition_point(entries.begin(), entries.end(), is_before);
}

// Returns false when the read has reached one of its limits.
template <class Entries, class Element>
bool read_from(const Entries& entries, std::int64_t offset, const LogReadLimits& limits,
               std::vector<Element>& out, std::size_t& out_bytes) {
  for (auto next = first_ending_after(entries, offset); next != entries.end(); ++next) {
    const formats::Entry& entry = entry_of(*next);
    const std::size_t size_bytes = formats::kafka_size_bytes(entry);
    const bool fits =
        out_bytes + size_bytes <= limits.max_bytes || (out.empty() && limits.first_may_overflow);
    if (!fits || entry.header.base_offset >= limits.upper_offset || out.size() == kMostEntriesRead)
      return false;
    if constexpr (std::is_same_v<Element, SharedEntry>) {
      out.push_back(*next);
    } else {
      out.push_back(entry);
    }
    out_bytes += size_bytes;
  }
  return true;
}

}  // namespace

std::deque<SharedEntry>::const_iterator StoredLog::first_after(std::int64_t offset) const {
  return first_ending_after(entries_, offset);
}

std::int32_t StoredLog::epoch_before(std::int64_t offset) const {
  if (offset <= prefix_end()) return prefix_.last_epoch;
  return (offset == end() ? entries_.back() : *first_after(offset - 1))->header.leader_epoch;
}

EpochCache::End StoredLog::end_of_epoch(std::int32_t epoch) const {
  if (prefix_.last_epoch > epoch) return {};
  const auto later =
      std::partition_point(entries_.begin(), entries_.end(),
                           [epoch](const SharedEntry& entry) { return entry->header.leader_epoch <= epoch; });
  if (later == entries_.begin()) return {prefix_.last_epoch, prefix_end()};
  return {later[-1]->header.leader_epoch, later[-1]->header.next_offset()};
}

LogRead StoredLog::read(std::int64_t offset, const LogReadLimits& limits) const {
  LogRead out;
  if (prefix_.compacted == nullptr ||
      read_from(prefix_.compacted->entries, offset, limits, out.entries, out.size_bytes))
    read_from(entries_, offset, limits, out.entries, out.size_bytes);
  return out;
}

std::vector<SharedEntry> StoredLog::read_shared(std::int64_t offset, const LogReadLimits& limits) const {
  std::vector<SharedEntry> out;
  std::size_t out_bytes = 0;
  read_from(entries_, offset, limits, out, out_bytes);
  return out;
}

void StoredLog::replay(DerivedState& state) const {
  for (auto entry = first_after(state.end_offset()); entry != entries_.end(); ++entry) state.apply(**entry);
}

void StoredLog::append(SharedEntry entry, TimeNs now_ns, DurationNs flush_after_ns) {
  WT_INVARIANT(entry->header.base_offset == end(), "replica.append.place",
               "an entry at " + std::to_string(entry->header.base_offset) +
                   " is appended to a log that ends at " + std::to_string(end()));
  if (now_ns >= flush_due_ns_) flush();
  flush_due_ns_ = std::min(flush_due_ns_, saturating_add(now_ns, flush_after_ns));
  entries_bytes_ += stored_bytes(*entry);
  entries_.push_back(std::move(entry));
}

void StoredLog::flush() noexcept {
  flushed_end_ = end();
  flush_due_ns_ = kNever_ns;
}

void StoredLog::truncate(std::int64_t offset) {
  WT_INVARIANT(offset >= prefix_end(), "replica.truncate.prefix",
               "a log is truncated to " + std::to_string(offset) + ", inside its trimmed or compacted part");
  while (end() > offset) {
    entries_bytes_ -= stored_bytes(*entries_.back());
    entries_.pop_back();
  }
  prefix_.start = std::min(prefix_.start, end());
  flushed_end_ = std::min(flushed_end_, end());
  high_watermark_ = std::min(high_watermark_, end());
}

// Entries that leave the log stay known through the state of the prefix.
void StoredLog::extend_prefix(std::int64_t offset, const SegmentLimits& limits) {
  prefix_.state.set_segment_limits(limits);
  while (!entries_.empty() && entries_.front()->header.next_offset() <= offset) {
    prefix_.state.apply(*entries_.front());
    prefix_.last_epoch = entries_.front()->header.leader_epoch;
    entries_bytes_ -= stored_bytes(*entries_.front());
    entries_.pop_front();
  }
  flush();
}

void StoredLog::trim_prefix() {
  const std::int64_t gone_end = std::min(start(), prefix_end());
  prefix_.state.trim(gone_end);
  compacted_bytes_ = 0;
  if (prefix_.compacted != nullptr && prefix_.compacted->state.end <= gone_end) prefix_.compacted.reset();
  if (prefix_.compacted == nullptr) return;
  const std::vector<formats::Entry>& all = prefix_.compacted->entries;
  const auto kept = first_ending_after(all, gone_end);
  for (auto entry = kept; entry != all.end(); ++entry) compacted_bytes_ += stored_bytes(*entry);
  if (kept == all.begin()) return;
  auto shorter = std::make_shared<CompactedCopy>();
  shorter->entries.assign(kept, all.end());
  shorter->state = prefix_.compacted->state;
  prefix_.compacted = std::move(shorter);
}

void StoredLog::trim(std::int64_t start_offset, const SegmentLimits& limits) {
  prefix_.start = std::max(prefix_.start, start_offset);
  extend_prefix(start(), limits);
  trim_prefix();
}

void StoredLog::compact(std::shared_ptr<const CompactedCopy> copy, const SegmentLimits& limits) {
  extend_prefix(copy->state.end, limits);
  WT_INVARIANT(prefix_end() == copy->state.end, "replica.compacted.end",
               "a compacted copy ends at " + std::to_string(copy->state.end) + ", where no entry ends");
  prefix_.state.replace_before(copy->state);
  prefix_.compacted = std::move(copy);
  trim_prefix();
}

void StoredLog::expire_producers(std::int64_t now_ms, std::int64_t expiration_ms) {
  prefix_.state.expire_producers(now_ms, expiration_ms, [](const std::string&) { return false; });
}

void StoredLog::reset(const LogPrefix& prefix) {
  prefix_ = prefix;
  entries_.clear();
  entries_bytes_ = 0;
  prefix_.start = std::min(prefix_.start, prefix_end());
  high_watermark_ = prefix_end();
  flush();
  trim_prefix();
}

bool Disk::has_room_for(std::int64_t size_bytes) const {
  // No process has the memory to fill a disk of the default size, so the usual write adds nothing up.
  if (capacity_bytes >= kDefaultDisk_bytes) return true;
  for (const auto& [key, log] : logs) size_bytes += log->size_bytes();
  return size_bytes <= capacity_bytes;
}

void Disk::stop_cleanly() {
  for (const auto& [key, log] : logs) log->close();
  stopped_cleanly = true;
}

void Disk::power_off(TimeNs now_ns) {
  for (const auto& [key, log] : logs) {
    if (log->flushed_end(now_ns) == log->end()) continue;
    log->truncate(log->flushed_end(now_ns));
    log->flush();
    has_lost_data = true;
    broker_epoch = -1;
  }
}

void Disk::wipe() {
  logs.clear();
  has_lost_data = true;
  stopped_cleanly = false;
  broker_epoch = -1;
}

}  // namespace wt::broker::replicated
