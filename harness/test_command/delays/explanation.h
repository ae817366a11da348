// Shrinks the pauses under which a test has failed, and says why it fails.
#pragma once

#include "harness/search/outcome.h"
#include "harness/test_command/delays/whole_run.h"

namespace wt::harness::launch {

struct Failure {
  std::string test;
  std::string place;  // See place_of().
  std::uint64_t seed = 0;
  std::vector<faults::Fault> pauses;  // All that have fired in that seed, also in other tests.
};

struct Explanation {
  search::Outcome outcome;
  // The sum of the pauses that the failure needs. It is empty if that has not recurred.
  std::optional<std::int64_t> delay_ms{};
  std::vector<faults::Fault> own_pause{};  // It has one if the failure needs just that, in its own test.

  cluster::json::value to_json() const;
  static Explanation from_json(const cluster::json::value& value);
};

// Whether the pauses hold up the same thing for about as long, in whichever test and at whichever pass.
bool are_alike(const faults::Fault& one, const faults::Fault& other);

// `calm` is the run without pauses, and `limit_ns` the virtual time after which a run hangs. The `known`
// pauses explain other failures, and are tried before any bisection. It may throw a process::Problem.
Explanation explain(const Failure& failure, const WholeRun& calm, DurationNs limit_ns,
                    const std::vector<faults::Fault>& known);

}  // namespace wt::harness::launch
