// What a replay of another release's recording has to know in advance, gathered in one pass over its entries.
//
// Connection ids and timer ids are counters of the simulation, so they shift with any change to it. The
// recording does not say which id an accepted connection got, or whose timer was released; both are inferred
// from the entries that follow.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/core/journal/reader.h"
#include "sim/network/byte_stream.h"

namespace wt::harness {

// What one connection was sent at one instant.
struct SentOutput {
  TimeNs time_ns = 0;
  std::uint64_t size_bytes = 0;
  std::uint32_t hash_low = 0;
};

struct RecordingIndex {
  // The id of the connection that each accept entry opened, by the entry's sequence number. A connection that
  // appears in no later entry is missing.
  std::map<std::uint64_t, ConnectionId> accepted;
  // For each park_expired entry, the connections that were sent something as a result of its batch.
  std::map<std::uint64_t, std::vector<ConnectionId>> woken;
  std::map<ConnectionId, std::vector<SentOutput>> outputs;

  // A rule that the recording release rejected for its fault point, which this release may know.
  struct UnknownPoint {
    std::string call;  // It names a point that no release has, so that it is rejected again.
    std::uint64_t response_hash = 0;
  };
  std::map<std::uint64_t, UnknownPoint> unknown_points;  // The key is the sequence number of the call.
};

RecordingIndex index_recording(JournalReader journal);

}  // namespace wt::harness
