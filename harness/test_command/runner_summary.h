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
  bool has_failure = false;

  void read_line(std::string line);

 private:
  void add(std::int64_t more_passed, std::int64_t more_skipped);
  void read_go_line(const std::string& line);
  void read_unittest_line(const std::string& line);

  std::string passed_go_test_;
  std::int64_t passed_in_go_program_ = 0;
  std::int64_t unittest_marks_ = 0;
  std::int64_t skipped_classes_ = 0;
};

}  // namespace wt::harness::launch
