// Settings of a broker's group coordinator.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/kafka/groups/model/group.h"

namespace wt::kafka {

struct GroupModule;

inline constexpr std::string_view kOffsetsTopic = "__consumer_offsets";

// Protocols of groups, as bits: what group.coordinator.rebalance.protocols names.
inline constexpr std::uint8_t kClassicProtocol = 1;
inline constexpr std::uint8_t kConsumerProtocol = 2;
inline constexpr std::uint8_t kStreamsProtocol = 4;
inline constexpr std::uint8_t kShareProtocol = 8;  // may be named, and changes nothing

// coordinator_options() in settings.h reads these from the broker's file.
struct GroupCoordinatorOptions {
  std::int32_t partitions = 0;
  std::int16_t replication_factor = 0;
  std::int32_t segment_bytes = 0;
  std::int64_t retention_ms = 0;
  std::int64_t retention_check_interval_ms = 0;
  std::uint8_t protocols = 0;
  GroupSettings settings;
  config::Map static_configs;  // It has all lines of the broker's file.
  std::vector<const GroupModule*> modules;
};

}  // namespace wt::kafka
