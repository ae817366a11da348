// What a cluster does differently under `wavetank test`. Elsewhere these functions have no effect.
#pragma once

#include <sys/prctl.h>
#include <unistd.h>

#include <string>

#include "harness/system/clock_link.h"

namespace wt::harness {

inline bool is_in_test_run() {
  static const bool is_inside = ::access(WT_TEST_PATH, F_OK) == 0;
  return is_inside;
}

// The timing of what follows depends only on the seed and the name.
inline void begin_test_case(const std::string& name = "") {
  if (is_in_test_run()) (void)!::access((WT_TEST_CASE_PATH + name).c_str(), F_OK);
}

inline void mark_cluster_thread() {
  if (is_in_test_run()) ::prctl(PR_SET_NAME, WT_CLUSTER_THREAD);
}

inline constexpr const char* kSearchInTestRun =
    "A search cannot run below 'wavetank test', because it needs the real clock and controls its own runs. "
    "Run it "
    "without that command.";

}  // namespace wt::harness
