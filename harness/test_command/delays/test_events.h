// What the clusters saw of one test, and where two such runs differ. This explains a failure, and decides
// nothing.
#pragma once

#include <array>

#include "harness/core/timeline/event.h"
#include "harness/test_command/search/suite.h"

namespace wt::harness::launch {

struct TestEvents {
  struct Line {
    std::string text;
    std::uint64_t key = 0;                 // It lacks the time, the servers and the names.
    std::array<std::uint64_t, 3> names{};  // their hashes
    bool is_routine = false;

    static Line of(const TimelineEvent& event, TimeNs start_ns);
  };
  std::vector<Line> lines;
  std::string recording;  // The path for the test's last cluster, or empty.

  static TestEvents of(const SuiteTest& test, const AloneRun& run);
};

// Returns lines for a report, or none if the clusters saw the same.
std::vector<std::string> first_differences(const TestEvents& failing, const TestEvents& passing);

}  // namespace wt::harness::launch
