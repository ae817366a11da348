// A broker's disk and the logs on it. A disk outlives the broker's processes.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "sim/broker/derived_state.h"
#include "sim/broker/epoch_cache.h"
#include "sim/broker/partition_log.h"
#include "sim/broker/producer_snapshot.h"
#include "sim/broker/replicated/shared_entry.h"
#include "sim/controller/records.h"
#include "sim/formats/uuid.h"
#include "sim/kernel/time.h"

namespace wt::broker::replicated {

using PartitionKey = std::pair<Uuid, std::int32_t>;

// What a compaction has left of the beginning of a log. Replicas share it.
struct CompactedCopy {
  std::vector<formats::Entry> entries;
  CompactedState state;
};

// The part of a log that has been trimmed or compacted, so that it cannot be replayed or truncated.
struct LogPrefix {
  DerivedState state;            // It ends where the prefix ends.
  std::int32_t last_epoch = -1;  // This is the leader epoch of the last entry of the prefix.
  std::int64_t start = 0;        // This is the log start offset, which may lie inside the next entry.
  std::shared_ptr<const CompactedCopy> compacted;
};

// One replica's log: a prefix, and then entries without gaps.
class StoredLog {
 public:
  explicit StoredLog(controller::MetadataOffset created_at = 0) : created_at_(created_at) {}

  // Its broker's metadata ended here when the log was created.
  controller::MetadataOffset created_at() const noexcept { return created_at_; }
  const LogPrefix& prefix() const noexcept { return prefix_; }
  std::int64_t start() const noexcept { return prefix_.start; }
  std::int64_t prefix_end() const noexcept { return prefix_.state.end_offset(); }
  std::int64_t end() const noexcept {
    return entries_.empty() ? prefix_end() : entries_.back()->header.next_offset();
  }
  std::int64_t high_watermark() const noexcept { return high_watermark_; }
  std::int64_t size_bytes() const noexcept { return entries_bytes_ + compacted_bytes_; }
  // What lies below this offset survives a power failure at `now_ns`.
  std::int64_t flushed_end(TimeNs now_ns) const noexcept {
    return now_ns >= flush_due_ns_ ? end() : flushed_end_;
  }
  // Returns the leader epoch of the record before `offset`, which lies between prefix_end() and end().
  std::int32_t epoch_before(std::int64_t offset) const;
  // Returns the last epoch up to `epoch` and its end. The offset is -1 if that end lies inside the prefix.
  EpochCache::End end_of_epoch(std::int32_t epoch) const;
  LogRead read(std::int64_t offset, const LogReadLimits& limits) const;
  // Reads for a follower, whose `offset` does not lie inside the prefix.
  std::vector<SharedEntry> read_shared(std::int64_t offset, const LogReadLimits& limits) const;
  // Applies the entries that `state` lacks.
  void replay(DerivedState& state) const;

  // The entry is flushed after `flush_after_ns` at the latest.
  void append(SharedEntry entry, TimeNs now_ns, DurationNs flush_after_ns);
  void flush() noexcept;
  void save_high_watermark(std::int64_t offset) noexcept { high_watermark_ = offset; }
  // Removes the entries that end after `offset`, which must not lie inside the prefix.
  void truncate(std::int64_t offset);
  void trim(std::int64_t start_offset, const SegmentLimits& limits);
  void trim_segments(std::int64_t offset) { prefix_.state.trim_segments(offset); }
  void compact(std::shared_ptr<const CompactedCopy> copy, const SegmentLimits& limits);
  void expire_producers(std::int64_t now_ms, std::int64_t expiration_ms);
  // See DerivedState::take_producers_before. The offset must not lie after the log start.
  ProducerStates take_producers_before(std::int64_t offset) {
    return prefix_.state.take_producers_before(offset);
  }
  void close() noexcept {
    flush();
    shutdown_ = Shutdown::clean;
  }
  // Returns how the log's previous process has ended.
  Shutdown reopen() noexcept { return std::exchange(shutdown_, Shutdown::crash); }
  // Replaces the whole log.
  void reset(const LogPrefix& prefix);

 private:
  std::deque<SharedEntry>::const_iterator first_after(std::int64_t offset) const;
  void extend_prefix(std::int64_t offset, const SegmentLimits& limits);
  void trim_prefix();

  LogPrefix prefix_;
  std::deque<SharedEntry> entries_;
  std::int64_t entries_bytes_ = 0;
  std::int64_t compacted_bytes_ = 0;
  std::int64_t high_watermark_ = 0;
  std::int64_t flushed_end_ = 0;
  // Flushing needs no timer, so it goes on after a crash, as an operating system's does.
  TimeNs flush_due_ns_ = kNever_ns;
  controller::MetadataOffset created_at_;
  Shutdown shutdown_ = Shutdown::crash;
};

inline constexpr std::int64_t kDefaultDisk_bytes = std::int64_t{1} << 40;

struct Disk {
  std::map<PartitionKey, std::shared_ptr<StoredLog>> logs;
  std::int64_t capacity_bytes = kDefaultDisk_bytes;
  // The broker epoch of the process that last used the logs, or -1 if they have lost data since then.
  std::int64_t broker_epoch = -1;
  bool stopped_cleanly = false;
  bool has_lost_data = false;

  bool has_room_for(std::int64_t size_bytes) const;
  void stop_cleanly();
  // Cuts every log back to its flushed end. The broker's process must be dead, as it must be for wipe().
  void power_off(TimeNs now_ns);
  void wipe();
};

}  // namespace wt::broker::replicated
