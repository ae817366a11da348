// Shrinks the pauses under which a test has failed, and says why it fails.
#pragma once

#include "harness/search/outcome.h"
#include "harness/test_command/delays/whole_run.h"

namespace wt::harness::launch {

// Failures of one test with the same place count as one. It is the line of the assertion, if that is known.
std::string place_of(const TestEnding& ending);

struct Failure {
  std::string test;
  std::string place;
  std::uint64_t seed = 0;
  std::vector<faults::Fault> pauses;  // All that have fired in that seed, also in other tests.
};

// `calm` is the run without pauses, and `limit_ns` the virtual time after which a run hangs. The outcome's
// detail "delay_ms" has the sum of the pauses that the failure needs, unless it has not recurred. It may
// throw a process::Problem.
search::Outcome explain(const Failure& failure, const WholeRun& calm, DurationNs limit_ns);

}  // namespace wt::harness::launch
