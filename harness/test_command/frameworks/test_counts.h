// How many tests of a passing run have really run.
#pragma once

#include <cstdint>

namespace wt::harness::launch {

// Go also prints this after a test that has passed, if the filter matches none of its subtests.
inline constexpr const char* kGoHasNoTests = "testing: warning: no tests to run";

struct TestCounts {
  std::int64_t passed = 0;
  std::int64_t skipped = 0;
  std::int64_t failed = 0;  // The command may exit with 0 all the same.
};

}  // namespace wt::harness::launch
