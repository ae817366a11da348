#include "harness/test_command/run_verdict.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <filesystem>

#include "harness/core/text/text.h"
#include "harness/test_command/run_apart.h"
#include "harness/test_command/test_terminal.h"
#include "harness/test_command/watched_run.h"

namespace wt::harness::launch {
namespace {

// The result has no count unless a framework is known.
RunnerSummary probe_tests(const TestRun& run) {
  TestRun probed = run.sibling(run.seed, absl::StrCat("probed-", run.seed));
  probed.files = FileMode::isolated;
  probed.debugger.clear();
  const RunPlan plan{.choice = {.task = TestTask::run_all}, .limit_ns = run.wait_limit_s * kSecond_ns};
  plan.save(probed.folder);
  run_apart(probed);
  RunnerSummary summary;
  for (const Simulation& simulation : Simulation::all_in(probed.folder, plan.choice)) {
    for (const TestProgram& program : simulation.programs) {
      summary.add(0, 0);
      for (const ReportedTest& test : program.tests) {
        const TestCounts counts = test.ending.counts();
        summary.add(test.ending.has_failed() ? 1 : counts.passed, counts.skipped);
        if (test.ending.has_failed()) summary.add_failure(test.name);
      }
    }
  }
  std::error_code ignored;
  std::filesystem::remove_all(probed.folder, ignored);
  return summary;
}

std::string with_allowance(const std::string& sentences, const char* name) {
  return absl::StrCat(sentences, " To accept that, give --allow ", name, ".");
}

std::string hidden_failure_of(const TestRun& run, const RunnerSummary& runner) {
  constexpr std::ptrdiff_t kMaxNamed = 10;
  // Most runners only count their reruns.
  const std::set<std::string> tests =
      runner.failed_tests.empty() ? probe_tests(run).failed_tests : runner.failed_tests;
  const std::ptrdiff_t unnamed = std::max<std::ptrdiff_t>(0, std::ssize(tests) - kMaxNamed);
  const std::string names = absl::StrCat(absl::StrJoin(tests.begin(), std::prev(tests.end(), unnamed), ", "),
                                         unnamed == 0 ? "" : absl::StrCat(" and ", unnamed, " more"));
  return with_allowance(
      absl::StrCat("A test has failed, but the command has exited with 0, as after a rerun or "
                   "behind a pipe",
                   tests.empty() ? "" : ": ", printable(names), "."),
      kAllowHiddenFailure);
}

}  // namespace

int RunVerdict::exit_code() const {
  if (!hidden_failure.empty()) return kExitMissed;
  return doubts.empty() ? 0 : kExitInconclusive;
}

void RunVerdict::print() const {
  if (!hidden_failure.empty()) tell_user(hidden_failure);
  for (const std::string& doubt : doubts) tell_user("inconclusive: " + doubt);
}

std::vector<std::string> doubts_beside_tests(const TestRun& run, const RunFacts& facts, bool has_skips) {
  std::vector<std::string> doubts;
  if (facts.has_hidden_server && has_skips && !run.allowed.contains(kAllowHiddenServer)) {
    doubts.push_back(with_allowance(
        "A test has skipped, and the simulation hides a server that the command has tried to reach.",
        kAllowHiddenServer));
  }
  if (facts.has_real_time_tests && !run.allowed.contains(kAllowRealTime))
    doubts.push_back(with_allowance("Some tests ran in real time, without the seed.", kAllowRealTime));
  return doubts;
}

RunVerdict RunJudge::judge(const TestRun& run, const RunnerSummary& runner, const RunFacts& facts) {
  if (runner.has_failure && !run.allowed.contains(kAllowHiddenFailure))
    return {.hidden_failure = hidden_failure_of(run, runner), .doubts = {}};
  const bool has_client = facts.requests > 0 || facts.simulated_calls > 0;
  const bool needs_test = !run.allowed.contains(kAllowNoTest) && !runner.has_failure;
  const bool needs_count =
      (needs_test && !has_client) || (facts.has_hidden_server && !run.allowed.contains(kAllowHiddenServer));
  if (!runner.passed && needs_count && !probed_) probed_ = probe_tests(run);
  const RunnerSummary& counts = !runner.passed && needs_count ? *probed_ : runner;
  if (counts.has_failure && !run.allowed.contains(kAllowHiddenFailure))
    return {.hidden_failure = hidden_failure_of(run, counts), .doubts = {}};
  RunVerdict verdict{.hidden_failure = "", .doubts = doubts_beside_tests(run, facts, counts.skipped > 0)};
  if (needs_test && (counts.passed ? counts.passed : runner.go_packages) == 0) {
    verdict.doubts.push_back(
        with_allowance("The runner has skipped all tests, or found none.", kAllowNoTest));
  } else if (needs_test && !counts.passed && !has_client) {
    verdict.doubts.push_back(with_allowance(
        "No test was counted, and no client came to a cluster. A tool may have reported a cached result.",
        kAllowNoTest));
  }
  return verdict;
}

}  // namespace wt::harness::launch
