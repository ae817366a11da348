// Reads the counts with which test runners end. They go into a sweep's summary, and decide no verdict.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace wt::harness::launch {

struct RunnerSummary {
  // It is empty unless a runner has told.
  std::optional<std::int64_t> passed;
  std::int64_t skipped = 0;
  // Without -v, Go names only the packages that have run tests.
  std::optional<std::int64_t> go_packages;

  void read_line(std::string line);
};

}  // namespace wt::harness::launch
