// The queries for ACLs and client quotas.
#pragma once

#include "sim/cluster/commands/command.h"

namespace wt::cluster::commands {

Command acls_query();
Command quotas_query();

}  // namespace wt::cluster::commands
