// Finds the traits of a request of either protocol.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include "sim/kafka/wire/traits.h"
#include "sim/pulsar/wire/command_types.h"

namespace wt::requests {

inline constexpr auto kPulsarRows = std::to_array<Row>({
#define WT_COMMAND(type, name, Struct, traits) \
  {static_cast<std::int32_t>(pulsar::CommandType::type), name, traits},
#include "sim/pulsar/wire/commands.inc"
});

// The names of the two protocols differ: "Produce", "SEND".
const Traits& traits_of(std::string_view name);
const Traits& traits_of(pulsar::CommandType command);

}  // namespace wt::requests
