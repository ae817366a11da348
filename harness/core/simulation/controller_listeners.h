// The controllers' listeners, which come last in SimulatedCluster::listeners() and are named "kafka:<id>".
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "harness/core/simulation/simulated_cluster.h"

namespace wt::harness {

std::size_t first_controller_listener(const SimulatedCluster& simulated);
// Returns the id of the controller, or nothing for a listener of another process.
std::optional<std::int32_t> controller_of(const SimulatedCluster& simulated, std::size_t listener);

}  // namespace wt::harness
