// `wavetank test --max-delay`, whose seeds stand for a slow machine.
#pragma once

#include "harness/test_command/test_run.h"

namespace wt::harness::launch {

// With a `count` of 0, the run's own seed gets the terminal. Otherwise it is like sweep_seeds(), but goes on
// after the failure of a test. Either way it explains the failures.
int sweep_with_delays(TestRun& run, std::uint64_t count, std::size_t jobs);

}  // namespace wt::harness::launch
