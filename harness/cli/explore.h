// `wavetank explore`, which parses its own command line.
#pragma once

#include <string>
#include <vector>

namespace wt::harness::cli {

// `command_line` holds the arguments after "explore". Returns the program's exit code.
int run_explore(const std::vector<std::string>& command_line);

}  // namespace wt::harness::cli
