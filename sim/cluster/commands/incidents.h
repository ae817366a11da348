// The query for incidents, which is listed with those for the cluster as a whole.
#pragma once

#include "sim/cluster/commands/command.h"

namespace wt::cluster::commands {

Command incidents_query();

}  // namespace wt::cluster::commands
