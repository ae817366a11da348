// The events of simulated producers. See sim/kernel/observer.h.
#pragma once

#include <cstdint>

#include "sim/formats/slice.h"
#include "sim/kernel/events.h"

namespace wt::events {

// A producer sends the batch that begins with this Write::send of its history.
struct KafkaSend {
  std::uint32_t send = 0;
  std::uint64_t connection = 0;
  std::int32_t correlation_id = 0;
};
struct PulsarSend {
  std::uint32_t send = 0;
  const Slice& entry;
};

}  // namespace wt::events
