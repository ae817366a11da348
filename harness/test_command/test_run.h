// One run of a test command under a seed and the virtual clock.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/kernel/time.h"

namespace wt::harness::launch {

// As with timeout(1), these lie above the codes that tests use.
inline constexpr int kExitDeadlock = 124;
inline constexpr int kExitNotSimulated = 125;
inline constexpr int kExitNotFound = 127;

struct TestRun {
  std::vector<std::string> command;
  std::uint64_t seed = 1;
  TimeNs date_ns = 0;
  std::string debugger;
  int spin_limit_s = 60;
  int wait_limit_s = 3600;

  // Returns the arguments of `wavetank` that come before "--".
  std::vector<std::string> options() const;
};

// Returns the command's exit code, or one of the above after saying why. Throws a process::Problem if
// the run cannot start.
int run_in_simulation(const TestRun& run);

}  // namespace wt::harness::launch
