// The counts and the names with which test runners end. They go into a sweep's summary, and decide no
// verdict.
#pragma once

#include <cstdint>
#include <functional>
#include <istream>
#include <optional>
#include <set>
#include <string>

namespace wt::harness::launch {

using SummaryReader = std::function<void(const std::string& line)>;

// Each is a regular expression for a line, or null.
struct SummaryPatterns {
  const char* counts = nullptr;
  // These two find a number in such a line.
  const char* passed = nullptr;
  const char* skipped = nullptr;
  const char* failure = nullptr;      // A test has failed, perhaps before a rerun.
  const char* failed_test = nullptr;  // The same, and the one group has its name.
  bool passed_includes_skipped = false;
};

struct RunnerSummary {
  // It is empty unless a runner has told.
  std::optional<std::int64_t> passed;
  std::int64_t skipped = 0;
  // Without -v, Go names only the packages that have run tests.
  std::optional<std::int64_t> go_packages;
  bool has_failure = false;
  std::set<std::string> failed_tests;

  // Asks every framework about each line. `other_reader` gets the lines as they are.
  static RunnerSummary of(std::istream& output, const SummaryReader& other_reader = nullptr);

  void add(std::int64_t more_passed, std::int64_t more_skipped);
  void add_failure(const std::string& test);
  SummaryReader reader_of(const SummaryPatterns& patterns);
};

}  // namespace wt::harness::launch
