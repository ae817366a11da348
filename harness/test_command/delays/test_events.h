// What the clusters saw of one test, and where two such runs differ. This explains a failure, and decides
// nothing.
#pragma once

#include "harness/core/timeline/event.h"
#include "harness/test_command/search/suite.h"

namespace wt::harness::launch {

struct TestEvents {
  struct Line {
    std::string text;
    std::string key;  // It lacks the time, and what the seed draws.
    bool is_routine = false;
  };
  std::vector<Line> lines;
  std::string recording;  // The path for the test's last cluster, or empty.

  static TestEvents of(const SuiteTest& test, const AloneRun& run);
};

// Returns lines for a report, or none if the clusters saw the same.
std::vector<std::string> first_differences(const TestEvents& failing, const TestEvents& passing);

}  // namespace wt::harness::launch
