// What the metadata store keeps of a durable subscription.
//
// One key for each, under stream::cursor_prefix(). The record begins with the mark and the offset that it
// holds besides, which retention and the log cleaner read there whoever leads. The leader of the partition
// writes it with compare-and-set; a new leader writes all of them anew before it serves anybody, so that a
// former one can acknowledge nothing any more.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "sim/pulsar/cursors/ack_state.h"
#include "sim/pulsar/cursors/pending_acks.h"

namespace wt::pulsar {

// Identifies a stored copy of Pulsar's compaction. Later copies have greater object keys.
struct CopyName {
  std::int32_t leader_epoch = 0;
  std::uint32_t run = 0;
  std::uint32_t parts = 0;
  std::int64_t horizon = 0;         // the first ordinal that the copy does not cover
  std::int64_t horizon_offset = 0;  // the same place as an offset

  friend bool operator==(const CopyName&, const CopyName&) = default;
};

struct CursorRecord {
  // Which write of which leader this is: tells one whose answer was lost from that of somebody else.
  std::int32_t leader_epoch = -1;
  std::uint64_t write = 0;
  std::int64_t last_active_ms = 0;                // when somebody last did something with it
  std::map<std::string, std::string> properties;  // They are the users', who may replace them.
  // Only the subscription of the compaction has one. It holds the log from its horizon on, wherever a quota
  // or an administrator moves the mark.
  std::optional<CopyName> copy;
  AckState acks;
  PendingAcks pending;  // They share the record, so that a commit is one fenced write.

  Slice encode(std::size_t most_ranges = kDefaultAckRanges) const;
  static absl::StatusOr<CursorRecord> decode(const Slice& bytes);
};

}  // namespace wt::pulsar
