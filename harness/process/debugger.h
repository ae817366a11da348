// Puts an instance under gdb, which shares the terminal of the campaign.
#pragma once

#include "harness/process/program.h"

namespace wt::harness::process {

// Returns gdb's process once it has attached. `library` is the descriptor of the shim's library.
pid_t attach_debugger(pid_t instance, const Program& program, int library);

}  // namespace wt::harness::process
