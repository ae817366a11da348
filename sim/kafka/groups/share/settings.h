// The settings of one share group: its own configs, else the broker's, else Kafka's defaults.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "sim/controller/image.h"
#include "sim/kafka/groups/options.h"

namespace wt::kafka {

struct ShareSettings {
  std::int32_t session_timeout_ms = 0;
  std::int32_t heartbeat_interval_ms = 0;
  std::int32_t assignment_interval_ms = 0;
  std::int32_t max_size = 0;
  std::int32_t max_sessions = 0;  // of one broker
  std::int32_t lock_duration_ms = 0;
  std::int32_t delivery_count_limit = 0;
  std::int32_t max_record_locks = 0;
  bool read_committed = false;
  bool may_renew = false;
  bool has_dead_letter_topic = false;
  // `share.auto.offset.reset`: a new group starts at the log's start, this long ago, or else at its end.
  bool from_earliest = false;
  std::optional<std::int64_t> from_ago_ms;
};

ShareSettings share_settings(const controller::MetadataImage& image, std::int32_t broker_id,
                             const GroupCoordinatorOptions& broker, std::string_view group);

bool has_share_groups(const controller::MetadataImage& image);

}  // namespace wt::kafka
