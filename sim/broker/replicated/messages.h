// The long poll with which a follower fetches all partitions that one broker leads for it.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <tuple>
#include <vector>

#include "sim/broker/replicated/disk.h"

namespace wt::broker::replicated {

// The state of a follower's log.
struct FetchPosition {
  std::int32_t leader_epoch = -1;  // This is the epoch of the leader that the follower knows.
  std::int64_t end = 0;
  std::int32_t last_epoch = -1;  // This is the leader epoch of its last entry.
  std::int64_t high_watermark = 0;
  std::int64_t start = 0;
  std::int64_t prefix_end = 0;
  std::size_t max_bytes = 0;  // It limits the response, and is no part of the state.
  friend bool operator==(const FetchPosition& a, const FetchPosition& b) {
    return std::tie(a.leader_epoch, a.end, a.last_epoch, a.high_watermark, a.start, a.prefix_end) ==
           std::tie(b.leader_epoch, b.end, b.last_epoch, b.high_watermark, b.start, b.prefix_end);
  }
};

// What a leader has for a follower at `position`. It is void once the follower is elsewhere.
struct FetchedPartition {
  PartitionKey key;
  FetchPosition position;
  // With either of these two, the other fields mean nothing.
  std::optional<EpochCache::End> diverging;
  std::shared_ptr<const LogPrefix> prefix;  // The follower starts again from this.

  std::vector<SharedEntry> entries;
  std::int64_t high_watermark = 0;
  std::int64_t start = 0;
  std::shared_ptr<const CompactedCopy> compacted;

  // Returns the size of the records that the follower lacks. It repeats a compaction without any transfer.
  std::int64_t size_bytes() const {
    std::size_t size = 0;
    for (const SharedEntry& entry : entries) size += entry->payload.size();
    if (prefix != nullptr && prefix->compacted != nullptr) {
      for (const formats::Entry& entry : prefix->compacted->entries) size += entry.payload.size();
    }
    return static_cast<std::int64_t>(size);
  }
};

// A request names only the partitions that have changed or were in a response. The leader remembers the
// others, so that an idle partition costs nothing.
struct ReplicaFetch {
  struct Response {
    bool needs_full = false;  // The leader has missed a request.
    std::vector<FetchedPartition> partitions;
  };
  struct Change {
    PartitionKey key;
    std::optional<FetchPosition> position;  // Without it, the follower has stopped fetching the partition.
  };
  std::int32_t follower = -1;
  std::int64_t broker_epoch = -1;
  std::uint64_t sequence = 0;
  bool is_full = false;
  std::vector<Change> changes;
};

inline constexpr DurationNs kReplicaFetchWait_ns = 10 * kSecond_ns;
inline constexpr DurationNs kReplicaFetchBackoff_ns = kSecond_ns;  // Kafka's replica.fetch.backoff.ms

}  // namespace wt::broker::replicated
