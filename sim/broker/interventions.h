// Reports to the observer what somebody is about to do to one partition.
#pragma once

#include <cstdint>
#include <string_view>

#include "sim/broker/partition.h"
#include "sim/kernel/events.h"

namespace wt::broker {

inline void observe_in(const Partition& partition, Intervention::Kind kind, std::int64_t number = 0,
                       std::string_view name = {}) {
  observe(partition.kernel(), {kind, partition.identity().topic, partition.identity().index, number, name});
}

inline void observe_move(const Partition& partition, std::string_view subscription) {
  observe_in(partition, Intervention::Kind::move_subscription, 0, subscription);
}

}  // namespace wt::broker
