// Gives a run a `wavetank test` of its own, so that it runs exactly as its Repeat line will.
#pragma once

#include "harness/test_command/test_run.h"

namespace wt::harness::launch {

// Both return the exit code, and leave all output in TestRun::output_file(). They may throw a
// process::Problem.
int run_apart(const TestRun& run);
int run_apart(const TestRun& run, const Start& start);

}  // namespace wt::harness::launch
