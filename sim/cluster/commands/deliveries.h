// The query for the account of deliveries, which is listed with those for the cluster as a whole.
#pragma once

#include "sim/cluster/commands/command.h"

namespace wt::cluster::commands {

Command deliveries_query();

}  // namespace wt::cluster::commands
