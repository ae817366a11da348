// Runs a build tool in real time.
#pragma once

#include <string>
#include <vector>

namespace wt::harness::launch {

class OutputReader;

// Returns the exit code. With a reader, the command's output passes through this process, and the reader gets
// it too. It may throw a process::Problem.
int run_outside(const std::vector<std::string>& command, OutputReader* reader);

}  // namespace wt::harness::launch
