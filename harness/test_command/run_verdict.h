// Decides whether a command that has exited with 0 has earned its pass.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/test_command/frameworks/runner_summary.h"
#include "harness/test_command/run_facts.h"
#include "harness/test_command/test_run.h"

namespace wt::harness::launch {

struct RunVerdict {
  // It says that a test has failed, although the exit code hides that. It is empty if none has.
  std::string hidden_failure;
  // Each says why the run is inconclusive.
  std::vector<std::string> doubts;

  int exit_code() const;
  void print() const;
};

// One judge serves all seeds of a command.
class RunJudge {
 public:
  // If the verdict needs counts or names that the output lacks, the command runs once more with the probes of
  // its frameworks. That may throw a process::Problem.
  RunVerdict judge(const TestRun& run, const RunnerSummary& runner, const RunFacts& facts);

 private:
  std::optional<RunnerSummary> probed_;
};

// Returns the doubts that the tests which did run cannot remove.
std::vector<std::string> doubts_beside_tests(const TestRun& run, const RunFacts& facts, bool has_skips);

}  // namespace wt::harness::launch
