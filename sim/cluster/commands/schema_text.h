// The query for the text of a schema.
#pragma once

#include "sim/cluster/commands/command.h"

namespace wt::cluster::commands {

Command schema_query();

}  // namespace wt::cluster::commands
