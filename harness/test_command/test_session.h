// One call of `wavetank test`. Its functions return an exit code, and may throw a process::Problem.
#pragma once

#include <functional>

#include "harness/test_command/test_run.h"

namespace wt::harness::launch {

// Makes what all runs share, and TestRun::folder, and removes them after the work.
int in_test_session(TestRun& run, const std::function<int()>& work);
// Reports all but the Repeat line.
int run_once(const TestRun& run);
// Runs the command once for a session, which has made TestRun::folder.
int run_for_session(const TestRun& run, OutputReader* reader = nullptr);

}  // namespace wt::harness::launch
