// The runs of one exploration: two to learn from, then one for each job of a sweep.
#pragma once

#include <chrono>
#include <map>
#include <string>
#include <vector>

#include "harness/cli/explore_arguments.h"
#include "harness/explore/run.h"
#include "harness/explore/sweep.h"

namespace wt::harness::cli {

// Why an exploration cannot go on.
struct ExploreError {
  int exit_code = 0;
  std::string message;
};

class ExploreRuns {
 public:
  // Each run gets a folder below `scratch`.
  ExploreRuns(const ExploreArguments& arguments, std::string scratch)
      : arguments_(arguments), scratch_(std::move(scratch)) {}

  std::optional<ExploreError> learn();
  // Returns false when it was interrupted.
  bool perform(explore::Sweep& sweep);

  const std::vector<explore::Baseline>& baselines() const noexcept { return baselines_; }
  // The command's own, then those of the client processes with the test's first.
  const std::vector<std::vector<std::string>>& command_lines() const noexcept { return command_lines_; }
  DurationNs usual_duration_ns() const noexcept { return usual_ns_; }

 private:
  using Clock = std::chrono::steady_clock;

  std::string folder_of(std::size_t run) const;
  explore::RunSetup next_setup();
  std::optional<ExploreError> check_learning_run(std::size_t run);
  std::optional<ExploreError> read_baselines();
  explore::Outcome try_faults(explore::RunSetup setup, const explore::Trial& trial,
                              bool may_stop_early) const;
  explore::Outcome collect(std::size_t run, const explore::Trial& trial) const;
  void show_progress(const explore::Sweep& sweep, std::size_t finished, Clock::time_point start);

  const ExploreArguments& arguments_;
  const std::string scratch_;
  const Clock::time_point began_ = Clock::now();
  Clock::time_point last_progress_ = began_;
  explore::RunPool pool_;
  std::size_t runs_ = 0;
  DurationNs usual_ns_ = 0;
  std::vector<explore::Baseline> baselines_;
  std::vector<std::size_t> cluster_numbers_;  // by baseline
  std::vector<std::vector<std::string>> command_lines_;
};

}  // namespace wt::harness::cli
