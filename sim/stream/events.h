// The event of the storage core. See sim/kernel/observer.h.
#pragma once

#include <cstdint>
#include <string_view>

#include "sim/kernel/events.h"

namespace wt::events {

// A broker believes that stored data of the partition is missing or corrupt.
struct LogDamage {
  std::string_view topic;
  std::int32_t partition = 0;
  std::string_view message;
};

}  // namespace wt::events
