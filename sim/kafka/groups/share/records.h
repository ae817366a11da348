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
  std::int32_t epoch = 1;
  std::int32_t assignment_epoch = 1;
  std::int64_t assigned_ms = -1;
  std::int64_t inputs_hash = 0;  // of the subscribed topics and their initialized partitions
  friend bool operator==(const ShareGroupValue&, const ShareGroupValue&) = default;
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
  std::vector<Topic> assignment;    // as the member was told it
  std::vector<Topic> target;        // as it was computed for the group's assignment epoch
  friend bool operator==(const ShareMemberValue&, const ShareMemberValue&) = default;
  WT_HAS_TABLE;
};

// The record exists before the share coordinator has any state of the topic, and until it has none, so that a
// deletion finds all state.
struct ShareTopicKey {
  std::string group_id;
  Uuid topic_id;
  WT_HAS_TABLE;
};
struct ShareTopicValue {
  std::int32_t initialized = 0;  // The partitions below this number have state and can be assigned.
  bool is_altered = false;       // An administrator has set offsets before any partition was initialized.
  WT_HAS_TABLE;
};

}  // namespace wt::kafka
