// Judges a run with faults by the traffic that the brokers saw, by the check and by the test's own result.
#pragma once

#include <string>
#include <vector>

#include "harness/check/oracle/baseline.h"
#include "harness/check/oracle/excuses.h"

namespace wt::harness::oracle {

struct Judgement {
  Verdict verdict;
  // For a failure or an unexplained result, the gravest differences with the verdict's own first. At most
  // three are alike.
  std::vector<Verdict> differences{};
  std::size_t more_differences = 0;
  std::vector<std::string> check_lines{};  // differing_lines() of the check, for a failure
  std::vector<Proposal> proposals{};       // With those of a topic, it has no difference any more.
  // These inputs went to dead letters, and something else differs too. If the runner can, it makes a run
  // without faults and without these records, and judges again with it. The verdict holds if it cannot.
  std::vector<WrittenRecord> wants_run_without{};
  std::set<Excuse> excuses{};  // Each of these has covered something.
  bool has_handover_copies = false;
};

// Compares a run with one baseline. The topics of both histories must have been generalized. A search calls
// decide() instead, which knows the other facts of a run too.
Judgement judge(const Baseline& baseline, const Observation& run, const FaultFacts& faults,
                const Observation* without_input = nullptr);

}  // namespace wt::harness::oracle
