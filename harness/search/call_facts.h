// What the calls of a test inside have met, as facts for the oracle.
#pragma once

#include <functional>

#include "harness/check/oracle/decision.h"
#include "harness/search/player.h"

namespace wt::harness::search {

// Returns a baseline in which the calls fail as the script says, or null if its runs fail.
using FailCalls = std::function<const VirtualBaseline*(const process::CallScript&, bool is_thorough)>;

// Sets the test's result and the controls for its calls, which point into `baseline` and `played`.
void observe_calls(const VirtualBaseline& baseline, const Played& played, const oracle::FaultFacts& faults,
                   const FailCalls& fail_calls, oracle::TestResult& test, oracle::Controls& controls);

}  // namespace wt::harness::search
