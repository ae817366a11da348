// The commands that let a simulated client send a request exactly as it is written.
#pragma once

#include "sim/cluster/commands/command.h"

namespace wt::cluster::commands {

Command kafka_request_command();
Command pulsar_request_command();

}  // namespace wt::cluster::commands
