// The names of the processes that explore starts.
#pragma once

#include <string>

namespace wt::harness::launch {

// Returns a name for a shell script, after the program of its last command. The name labels faults and
// reports, and has no bearing on how the script runs.
std::string name_of_command(const std::string& script);

}  // namespace wt::harness::launch
