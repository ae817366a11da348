// The durable state of one partition in one share group, and what calls to the share coordinator do to it.
//
// The records have the layout of Kafka's share snapshots, so Kafka's tools can read `__share_group_state`.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "sim/formats/schema/schema.h"
#include "sim/formats/uuid.h"
#include "sim/kafka/wire/error_code.h"

namespace wt::kafka {

inline constexpr std::string_view kShareStateTopic = "__share_group_state";

using SharePartitionId = std::pair<Uuid, std::int32_t>;

// The values are those of the protocol. A record is `archiving` until its dead letter is written.
enum class RecordState : std::int8_t {
  available = 0,
  acquired = 1,
  acknowledged = 2,
  archiving = 3,
  archived = 4
};

constexpr bool is_finished(RecordState state) noexcept {
  return state == RecordState::acknowledged || state == RecordState::archived;
}

struct ShareStateKey {
  std::string group_id;
  Uuid topic_id;
  std::int32_t partition = 0;
  WT_HAS_TABLE;

  // Kafka's form, whose hash chooses the partition of the state topic.
  std::string text() const { return group_id + ":" + topic_id.text() + ":" + std::to_string(partition); }
  friend bool operator<(const ShareStateKey& a, const ShareStateKey& b) {
    return std::tie(a.group_id, a.topic_id, a.partition) < std::tie(b.group_id, b.topic_id, b.partition);
  }
};

// Every record below the start offset is finished. A later one that no batch lists was never delivered.
struct ShareState {
  struct Batch {
    std::int64_t first_offset = 0;
    std::int64_t last_offset = 0;
    std::int8_t delivery_state = 0;
    std::int16_t delivery_count = 0;
    friend bool operator==(const Batch&, const Batch&) = default;
    WT_HAS_TABLE;
  };
  std::int32_t snapshot_epoch = 0;  // It orders the writes of the partition's leaders.
  std::int32_t state_epoch = 0;     // It changes when the state is initialized.
  std::int32_t leader_epoch = -1;
  std::int64_t start_offset = -1;  // -1: no leader has chosen where to start
  std::int64_t create_timestamp = 0;
  std::int64_t write_timestamp = 0;
  std::vector<Batch> state_batches;
  std::int32_t delivery_complete_count = -1;  // the finished records from the start offset on
  WT_HAS_TABLE;
};

struct ShareStateCall {
  struct Response {
    ErrorCode code = ErrorCode::kNone;
    std::string_view message;  // It is empty if the code has only its general message.
    ShareState state;
  };
  enum class Kind : std::uint8_t {
    // Brokers send these, and may repeat each.
    create,   // initializes a partition that has no state
    reset,    // initializes it under a new state epoch
    replace,  // writes a whole state, unless a later one is stored
    // These are Kafka's APIs.
    initialize,
    read,  // also fences earlier leaders
    write,
    remove,
    summarize,
  };
  Kind kind = Kind::read;
  ShareStateKey key;
  ShareState state;
};

struct ShareStatePlan {
  ShareStateCall::Response response;
  bool changes = false;  // The response's state is to be stored, or for `remove` a tombstone.
};

// `stored` is null for a partition without state. No earlier state of the key has had `unused_epoch`.
ShareStatePlan plan_state_call(const ShareStateCall& call, const ShareState* stored,
                               std::int32_t unused_epoch);

// Returns ascending batches without overlap from `start_offset` on. Where batches overlap, the higher
// delivery count wins, and then the later state.
std::vector<ShareState::Batch> merge_batches(const std::vector<ShareState::Batch>& batches,
                                             std::int64_t start_offset);

// The number of records below the high watermark that are not finished.
std::int64_t share_lag(const ShareState& state, std::int64_t high_watermark);

}  // namespace wt::kafka
