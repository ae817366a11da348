// The effects of commands that take virtual time although the simulation responds at once.
#pragma once

#include <functional>

#include "sim/cluster/cluster.h"
#include "sim/cluster/json_fields.h"

namespace wt::harness {

// An effect that takes longer waits for a timeout or for the test itself.
inline constexpr DurationNs kLongestEffect_ns = kSecond_ns;

// Returns a condition that holds once a successful command has its effect, or a fault is known to be in its
// way. The result is null for a command whose response already waits.
std::function<bool()> effect_of(const cluster::json::object& command, cluster::Cluster& cluster);

// Whether the command adds a rule that kills or pauses the process of a client.
bool adds_rule_for_process(const std::string& request);

}  // namespace wt::harness
