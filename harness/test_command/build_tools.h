// `go test` and Maven compile before they test, so they stay outside the simulation. Each has an option for a
// launcher of its test programs, which brings those inside.
#pragma once

#include <sys/types.h>

#include <optional>

#include "harness/test_command/test_run.h"

namespace wt::harness::launch {

// With this flag, the `wavetank test` that has started this one prints the line that repeats a failure.
inline constexpr const char* kLaunchedFlag = "--launched";

// Returns the exit code, or nothing if the command is no build tool. It may throw a process::Problem.
std::optional<int> run_with_build_tool(const TestRun& run);
// Returns the command that repeats a run. Go deletes the program that it gives to `go test -exec`.
std::vector<std::string> lasting_command(const std::vector<std::string>& command);

}  // namespace wt::harness::launch
