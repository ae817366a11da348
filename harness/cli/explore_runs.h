// The runs of one exploration: two to learn from, then one for each job of a sweep.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "harness/cli/explore_arguments.h"
#include "harness/cli/explore_clock.h"
#include "harness/cli/explore_process.h"
#include "harness/explore/exploration.h"

namespace wt::harness::cli {

// Why an exploration cannot go on.
struct ExploreError {
  int exit_code = 0;
  std::string message;
};

inline constexpr const char* kNoTimeForFaults = "No fault was tried, because --time was used up.";

class ExploreRuns {
 public:
  explicit ExploreRuns(const ExploreArguments& arguments)
      : arguments_(arguments), pool_(!arguments.test_name.empty()) {}
  ExploreRuns(const ExploreRuns&) = delete;
  ExploreRuns& operator=(const ExploreRuns&) = delete;
  // With --skip-idle it prints the time skipped, which is the exploration's last line.
  ~ExploreRuns();

  std::optional<ExploreError> learn();
  // Prints each kind of failure when it is first seen. Returns false when it was interrupted.
  bool perform(explore::Sweep& sweep, const std::string& language);
  // What a declared service has printed in the first run, as a sentence to append.
  std::string quoted_service_output() const;

  const explore::Exploration& exploration() const noexcept { return exploration_; }
  DurationNs usual_duration_ns() const noexcept { return whole_run_ns_; }
  // With --virtual-time it is the only run, and its last cluster has been dumped.
  std::string first_folder() const { return scratch_.folder_of(1); }

 private:
  using Clock = std::chrono::steady_clock;

  explore::RunSetup next_setup();
  std::optional<ExploreError> check_learning_run(std::size_t run);
  std::optional<explore::CheckOutput> probe(explore::json::object plan, bool runs_test, std::size_t cluster);
  bool is_past(std::int64_t tenths_of_time) const;
  explore::FinishedRun run_trial(explore::RunSetup setup, const explore::Trial& trial,
                                 const explore::Job& job) const;
  // Returns the number of the run, or 0 when no process could be started.
  std::size_t start(const explore::Trial& trial, const explore::Job& job);
  explore::Outcome collect(std::size_t run, const explore::Trial& trial) const;
  void print_clock_warnings();
  void show_progress(const explore::Sweep& sweep, std::size_t finished, Clock::time_point start);

  const ExploreArguments& arguments_;
  const explore::Scratch scratch_;  // It outlives the pool, whose runs write to it.
  explore::ClockLog clock_log_{scratch_.path() + "/clocks"};
  const Clock::time_point began_ = Clock::now();
  Clock::time_point last_progress_ = began_;
  Clock::time_point last_finish_ = began_;
  explore::RunPool pool_;
  std::size_t runs_ = 0;
  DurationNs usual_ns_ = 0;  // of the test
  DurationNs whole_run_ns_ = 0;
  explore::Exploration exploration_;
};

}  // namespace wt::harness::cli
