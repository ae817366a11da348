// What a cluster does differently under `wavetank test`. Elsewhere these functions have no effect.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

#include "harness/host/system/clock_link.h"

namespace wt::harness {

bool is_in_test_run();
// The timing of what follows depends only on the seed and the name.
void begin_test_case(const std::string& name = "");
void mark_cluster_thread();
void note_warning_in_test_run(const std::string& text);
// The report shows it if the run fails.
void note_for_failed_test_run(const std::string& text);
// Returns null without --max-delay.
const PauseLink* pauses_of_test_run();
// Returns null outside `wavetank test`.
const RunLink* run_link();
// Under that command, the standard clocks show virtual time.
inline std::chrono::steady_clock::time_point real_now() {
  using Clock = std::chrono::steady_clock;
  if (run_link() == nullptr) return Clock::now();
  return Clock::time_point(std::chrono::nanoseconds(run_link()->real_monotonic_ns()));
}
// Replaces this process with `PROGRAM test -- ARGUMENTS`. If that cannot work it returns the reason, or
// nothing on a system without the command.
std::string start_test_run(const std::string& program, char** arguments);
// The summary of a sweep has these. The shim itself counts the clusters that share its clock.
void count_in_test_run(int clusters, int requests);
void count_simulated_call_in_test_run();
// Returns the requests so far, to all clusters of the run.
std::int64_t requests_in_test_run();

// The timeline follows this sentence, and ends the output of `wavetank serve`.
inline constexpr const char* kTimelineBelowServe = "The command has failed. This is what its cluster saw:";

inline constexpr const char* kSearchInTestRun =
    "A search cannot run below 'wavetank test', because it needs the real clock and controls its own runs. "
    "Run it "
    "without that command.";

}  // namespace wt::harness
