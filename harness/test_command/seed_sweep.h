// `wavetank test --seeds`, which looks for a seed under which the command fails.
#pragma once

#include <functional>

#include "harness/test_command/sweep_tally.h"
#include "harness/test_command/test_run.h"

namespace wt::harness::launch {

struct SeedSteps {
  std::function<void(const TestRun&)> prepare;  // It is optional, and called in the seed's own process.
  // It gets the seeds in their order, each with its exit code, and returns whether to go on. After a signal,
  // it gets the one that was interrupted.
  std::function<bool(const TestRun&, int)> take;
};

// Is like run_apart(), but tells the user at once if the seed may poll for ever.
int run_seed(const TestRun& run, const std::string& repeat_line);
// Runs `count` seeds from that of the run on. These functions may throw a process::Problem.
void try_seeds(const TestRun& run, std::uint64_t count, std::size_t jobs, const SeedSteps& steps);
// Prints its output, and names what it has left.
void report_failed_seed(const TestRun& run, std::uint64_t passed, SweepTally& tally);
// Removes its folder. The private files of a sweep's last seed stand for those of all.
void drop_passed_seed(const TestRun& run, bool is_last);
// `has_failed_test` says whether a run that has exited with 0 had a failure that its output does not show.
void repeat_failure(const TestRun& run, int code,
                    const std::function<bool(const TestRun&)>& has_failed_test = nullptr);

// Reports the lowest seed that fails, leaves it in `run`, and returns its exit code.
int sweep_seeds(TestRun& run, std::uint64_t count, std::size_t jobs);

}  // namespace wt::harness::launch
