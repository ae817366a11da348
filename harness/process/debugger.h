// Puts an instance under a debugger, which shares the terminal of the search.
#pragma once

#include "harness/process/program.h"

namespace wt::harness::process {

// Returns gdb's process once it has attached. `library` is the descriptor of the shim's library.
pid_t attach_debugger(pid_t instance, const Program& program, int library);

// Returns the real process of an instance that has had the latest turn.
pid_t acting_process(const std::vector<pid_t>& processes);
// Runs the shell command with --pid and the process, and waits for its end.
void run_debugger(const std::string& command, const std::string& instance, pid_t process,
                  const Program& program, int library);

}  // namespace wt::harness::process
