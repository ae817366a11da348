// The commands that send a REST request from inside the simulation.
#pragma once

#include "sim/cluster/commands/command.h"

namespace wt::cluster::commands {

Failure no_registry();

Command registry_request_command();
Command pulsar_admin_command();

}  // namespace wt::cluster::commands
