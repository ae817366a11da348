// The counts and the names with which test runners end.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <istream>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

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

  // `other_reader` gets the lines as they are.
  static RunnerSummary of(std::istream& output, const SummaryReader& other_reader = nullptr);

  void add(std::int64_t more_passed, std::int64_t more_skipped);
  void add_failure(const std::string& test);
  SummaryReader reader_of(const SummaryPatterns& patterns);
};

// Asks every framework about each line of a command's output.
class OutputReader {
 public:
  OutputReader();
  OutputReader(const OutputReader&) = delete;
  OutputReader& operator=(const OutputReader&) = delete;

  // Takes any piece of standard output, which is 1, or of standard error.
  void take(int descriptor, std::string_view text);
  void take_line(std::string line);
  RunnerSummary finish();

 private:
  RunnerSummary summary_;
  std::vector<SummaryReader> readers_;
  std::array<std::string, 2> open_lines_;
};

}  // namespace wt::harness::launch
