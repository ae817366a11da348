// The steps of an exploration that do not depend on how its runs take place: `wavetank explore` starts a
// command for each run, and wavetank::explore calls a function. run_folder.h describes the folder of a run.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/explore/ending.h"
#include "harness/explore/run_folder.h"
#include "harness/explore/summary.h"

namespace wt::harness::explore {

// What the user has asked for.
struct Choices {
  RoleOverrides overrides;
  Policy policy;
  std::vector<std::string> only;
  bool pairs = false;
  std::vector<std::string> services;  // shell commands
  std::vector<std::string> without;
  // A declared service may need this long to start and to receive or write its first record.
  DurationNs start_patience_ns = 30 * kSecond_ns;
};

// Returns InvalidArgument unless the entry is VERDICT or VERDICT:TOPIC.
Status check_allowed(const std::string& entry);

// These return why the runs without faults are no basis for an exploration.
Status check_fitness(const CheckOutput& first, const CheckOutput& second);
Status check_work(const std::vector<Baseline>& baselines, const std::string& folder);
// Returns NotFound when a choice names a client or topic that the test does not have.
Status check_names(const std::vector<Baseline>& baselines, const Choices& choices);

// Whether the check has printed the expected lines although the service has done no work.
bool is_blind(const Baseline& baseline, const std::optional<CheckOutput>& without_work);
inline constexpr const char* kBlindCheckDoubt =
    "The check prints the expected lines before the service has done anything, so it cannot show a loss. "
    "Start each run from an empty database, such as one in WAVETANK_RUN_DIR, or see --allow blind-check.";

// Judges a run whose topics have been generalized, and collects the evidence of a failure.
Outcome assess(const Baseline& baseline, const Trial& trial, const History& history, const TestResult& test,
               const Policy& policy);

// A run stops before the test's own deadline when its verdict is certain and nothing has moved for this long.
// A commit of librdkafka can take nearly 3 s to recover from an error, so less would take that for a stall.
inline constexpr DurationNs kCertainAfter_ns = 4 * kSecond_ns;

// The content of plan.json for a run without faults.
json::object plan_without_faults(const Choices& choices);
// Ends a cluster of such a run.
void conclude_without_faults(const Choices& choices, const std::string& folder, std::size_t cluster,
                             const EndingHooks& hooks);

struct FinishedRun {
  std::string folder;
  TestResult test;
  std::string test_words;  // for Outcome::test; empty: they follow from `test`
  std::string problem;     // why the run did not take place
  bool is_given_up = false;
};

class Exploration {
 public:
  // Reads the folders of two runs without faults. It returns FailedPrecondition when the declared service
  // fails or the check is unfit, and NotFound when the service has done nothing.
  static StatusOr<Exploration> learn_from(const std::string& first_folder, const std::string& second_folder,
                                          Choices choices);

  // It runs a plan, with or without the test, and returns the output of the check on that cluster.
  using CheckRun =
      std::function<std::optional<CheckOutput>(json::object plan, bool runs_test, std::size_t cluster)>;
  // Shows that the check can fail, or else leaves a doubt for the introduction.
  void probe_check(const CheckRun& run);

  // The roles, warnings and limits.
  Summary introduction() const;
  // Those of the client processes, with the test's first.
  const std::vector<std::vector<std::string>>& command_lines() const noexcept { return command_lines_; }
  // Whether clients have used the first cluster, which is the one that a command finds in its environment.
  bool uses_first_cluster() const noexcept {
    return !cluster_numbers_.empty() && cluster_numbers_.front() == 0;
  }
  std::size_t last_cluster() const { return cluster_numbers_.back(); }
  // Returns NotFound when a choice names a fault, client or topic that the test does not have.
  StatusOr<std::vector<Trial>> trials() const;

  // The content of plan.json.
  json::object plan_of(const Trial& trial) const;
  // Whether waiting for the end of the test would change nothing.
  bool is_decided(const Trial& trial, const Job& job, const std::string& folder, DurationNs usual_ns) const;
  // Ends a cluster of the trial's run.
  void conclude(const Trial& trial, const std::string& folder, std::size_t cluster,
                const EndingHooks& hooks) const;
  // It calls `run` for the trial, and once more if a harmless kill must show why the test fails. What that
  // has shown is kept in the folder `notes`, which all runs share.
  Outcome try_trial(const Trial& trial, const std::function<FinishedRun(const Trial&)>& run,
                    const std::string& notes) const;

 private:
  StatusOr<History> history_of(const Trial& trial, const std::string& folder) const;
  Outcome judge_run(const Trial& trial, FinishedRun run) const;

  Choices choices_;
  bool has_blind_check_ = false;
  std::vector<Baseline> baselines_;
  std::vector<std::size_t> cluster_numbers_;  // by baseline
  std::vector<std::vector<std::string>> command_lines_;
};

// Copies the recording of each finding to the folder `out`. It returns the
// files that it could not write.
std::vector<std::string> keep_recordings(Summary& summary, const std::string& out);

}  // namespace wt::harness::explore
