// One call of `wavetank test`. Its functions return an exit code, and may throw a process::Problem.
#pragma once

#include "harness/test_command/test_run.h"

namespace wt::harness::launch {

// Runs the command once, or under so many seeds, and reports all but the Repeat line. It leaves a failing
// seed in `run`.
int run_test_session(TestRun& run, std::uint64_t seeds, std::size_t jobs);
// Runs the command once for a session, which has made TestRun::folder.
int run_for_session(const TestRun& run);

}  // namespace wt::harness::launch
