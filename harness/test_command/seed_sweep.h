// `wavetank test --seeds`, which looks for a seed under which the command fails.
#pragma once

#include "harness/test_command/test_run.h"

namespace wt::harness::launch {

// Tries `count` seeds from that of the run on. Prints the output of the lowest one that fails, leaves it in
// `run`, and returns its exit code. It may throw a process::Problem.
int sweep_seeds(TestRun& run, std::uint64_t count, std::size_t jobs);

}  // namespace wt::harness::launch
