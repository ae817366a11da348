// Puts an instance under a debugger, which shares the terminal of the search.
#pragma once

#include "harness/process/supervisor/program.h"

namespace wt::harness::process {

// Returns gdb's process once it has attached. `library` is the descriptor of the shim's library.
// Without a `command`, WAVETANK_GDB has it.
pid_t attach_debugger(pid_t instance, const Program& program, int library, const std::string& command = "");
bool is_gdb(const std::string& command);
// Whether the debugger finds a program that shim/loading.c has loaded again.
bool follows_second_load(const std::string& command);
// Lets an attached gdb stop the process, and returns when it goes on.
void stop_in_debugger(pid_t process);

// Returns the real process of an instance that has had the latest turn.
pid_t acting_process(const std::vector<pid_t>& processes);
// Runs the shell command with --pid and the process, and waits for its end.
void run_debugger(const std::string& command, const std::string& instance, pid_t process,
                  const Program& program, int library);

}  // namespace wt::harness::process
