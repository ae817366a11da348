// The records of share groups in `__consumer_offsets`. Their layout is Wavetank's own, so their key versions
// lie far above Kafka's, and tools that read the topic skip them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/formats/uuid.h"
#include "sim/kafka/groups/model/record.h"

namespace wt::kafka {

struct ShareGroupKey {
  std::string group_id;
  WT_HAS_TABLE;
};
struct ShareGroupValue {
  std::int32_t epoch = 0;
  WT_HAS_TABLE;
};

struct ShareMemberKey {
  std::string group_id;
  std::string member_id;
  WT_HAS_TABLE;
};
struct ShareMemberValue {
  struct Topic {
    Uuid topic_id;
    std::vector<std::int32_t> partitions;
    friend bool operator==(const Topic&, const Topic&) = default;
    WT_HAS_TABLE;
  };
  std::int32_t epoch = 0;
  std::int32_t previous_epoch = 0;
  std::optional<std::string> rack_id;
  std::string client_id;
  std::string client_host;
  std::vector<std::string> topics;  // in ascending order
  std::vector<Topic> assignment;
  friend bool operator==(const ShareMemberValue&, const ShareMemberValue&) = default;
  WT_HAS_TABLE;
};

struct ShareStateKey {
  std::string group_id;
  Uuid topic_id;
  std::int32_t partition = 0;
  WT_HAS_TABLE;
};
// The durable state of one partition in one group. Every offset below `end_offset` is finished unless a range
// lists it.
struct ShareStateValue {
  struct Range {
    std::int64_t first_offset = 0;
    std::int64_t last_offset = 0;
    std::int16_t delivery_count = 0;
    WT_HAS_TABLE;
  };
  std::int64_t state_epoch = 0;  // It changes when an administrator resets the state.
  std::int32_t leader_epoch = -1;
  std::int64_t sequence = 0;     // It orders the writes of one leader.
  std::int64_t end_offset = -1;  // -1: no leader has chosen where to start
  std::vector<Range> unfinished;
  WT_HAS_TABLE;

  std::int64_t start_offset() const {
    return unfinished.empty() ? end_offset : unfinished.front().first_offset;
  }
};

}  // namespace wt::kafka
