// What the passing seeds of a sweep have done.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "harness/test_command/run_facts.h"
#include "harness/test_command/test_run.h"

namespace wt::harness::launch {

// What the frameworks have reported of a seed whose command has passed.
struct ReportedPass {
  std::int64_t passed = 0;
  std::int64_t skipped = 0;
  std::set<std::string> failed_tests;
};

class SweepTally {
 public:
  // The seed's output has the counts unless a framework has `reported` them. It prints the warnings that are
  // new, and returns whether a test has failed that it cannot name.
  bool add_pass(const TestRun& seed, const std::optional<ReportedPass>& reported = {});
  void add_hidden_failures(const std::set<std::string>& tests, std::uint64_t seed);
  void warn_once(const std::string& warning);
  void print_summary(const std::string& delays) const;
  const RealFiles& real_files() const { return sum_.real_files; }

 private:
  void warn_of_absent_servers(const RunFacts& facts);

  RunFacts sum_;
  std::map<std::string, std::uint64_t> hidden_failures_;  // The first seed of each test.
  std::int64_t seeds_without_client_ = 0;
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
