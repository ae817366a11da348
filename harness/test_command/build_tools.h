// Go, Cargo, Maven and Gradle compile before they test, so they stay outside the simulation. A launcher of
// their test programs brings those inside.
#pragma once

#include <sys/types.h>

#include <optional>

#include "harness/test_command/test_run.h"

namespace wt::harness::launch {

// Returns the exit code, or nothing if the command is no build tool. It may throw a process::Problem.
std::optional<int> run_with_build_tool(const TestRun& run, OutputReader* reader);
// Returns the command that repeats a run. Go deletes the program that it gives to `go test -exec`.
std::vector<std::string> lasting_command(const std::vector<std::string>& command);

}  // namespace wt::harness::launch
