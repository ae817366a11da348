// The commands that the harness carries out instead of the simulation: the clock, waits and the recording.
#pragma once

#include <vector>

#include "harness/core/control/api.h"
#include "sim/cluster/commands/command.h"

namespace wt::harness {

// Returns the subjects of the simulation's commands, and that of these.
const std::vector<const cluster::commands::Subject*>& all_subjects();

// Validates the fields of any command, and returns what has to be done for it.
ControlCall plan_command(const cluster::commands::Command& command, const cluster::json::object& fields);

// Returns a call that only responds with the status 422.
ControlCall unprocessable(std::string_view message);

}  // namespace wt::harness
