// What the passing seeds of a sweep have done.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "harness/test_command/frameworks/test_counts.h"
#include "harness/test_command/run_facts.h"

namespace wt::harness::launch {

class SweepTally {
 public:
  // Takes the file with the seed's output, which has the counts unless a framework has `reported` them. It
  // prints the warnings that are new.
  void add_pass(const RunFacts& facts, const std::string& output_file,
                std::optional<TestCounts> reported = {});
  void warn_once(const std::string& warning);
  void print_summary(const std::string& delays) const;
  const RealFiles& real_files() const { return sum_.real_files; }

 private:
  void warn_of_absent_servers(const RunFacts& facts);

  RunFacts sum_;
  std::int64_t seeds_ = 0;
  std::int64_t seeds_without_cluster_ = 0;
  std::int64_t seeds_without_test_ = 0;
  std::int64_t seeds_with_failure_ = 0;
  std::int64_t seeds_without_count_ = 0;
  std::int64_t tests_ = 0;
  std::int64_t skipped_tests_ = 0;
  std::int64_t go_packages_ = 0;
};

}  // namespace wt::harness::launch
