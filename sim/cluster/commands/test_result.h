// The query with which every fixture checks the end of its test.
#pragma once

#include "sim/cluster/commands/command.h"

namespace wt::cluster::commands {

Command test_result_query();

}  // namespace wt::cluster::commands
