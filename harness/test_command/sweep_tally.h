// What the passing seeds of a sweep have done.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "harness/test_command/run_facts.h"
#include "harness/test_command/run_verdict.h"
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
  // Takes a seed whose command has exited with 0, and prints the warnings that are new. Its output has the
  // counts unless a framework has `reported` them. A hidden failure keeps it out of the sums.
  RunVerdict add_pass(const TestRun& seed, const std::optional<ReportedPass>& reported = {});
  void add_doubt(const std::string& doubt);
  void warn_once(const std::string& warning);
  // Prints the sums and the doubts, and returns the exit code.
  int conclude(const std::string& delays) const;
  const RealFiles& real_files() const { return sum_.real_files; }

 private:
  void warn_of_absent_servers(const RunFacts& facts);

  RunFacts sum_;
  RunJudge judge_;
  std::map<std::string, std::uint64_t> doubts_;  // The first seed of each.
  std::vector<std::string> own_doubts_;
  std::int64_t seeds_without_client_ = 0;
  std::int64_t seeds_ = 0;
  std::int64_t seeds_without_cluster_ = 0;
  std::int64_t seeds_with_failure_ = 0;
  std::int64_t seeds_without_count_ = 0;
  std::int64_t tests_ = 0;
  std::int64_t skipped_tests_ = 0;
  std::int64_t go_packages_ = 0;
};

}  // namespace wt::harness::launch
