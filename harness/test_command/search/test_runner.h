// The search's runner for tests: each run is one test alone, under faults in one of its parts.
#pragma once

#include "harness/search/loop.h"
#include "harness/test_command/search/test_faults.h"

namespace wt::harness::launch {

class TestRunner final : public search::Runner {
 public:
  TestRunner(const Suite& suite, const TestRun& run, const search::Settings& settings)
      : suite_(suite), run_(run), settings_(settings) {}

  void add(const SuiteTest& test, TestFaults faults, search::Catalogue& catalogue);
  // Runs the trial's test without faults, and returns the path of its cluster's recording if it passes.
  // See Suite::run_alone().
  std::string record_without_faults(const search::Trial& trial) const;
  // Runs the trial once more, under Settings::debugger.
  void debug(const search::Trial& trial) const;

  Isolation isolation() const override { return Isolation::process_for_each_job; }
  void release() override { trunk_.end(); }
  search::Outcome perform(const search::Job& job) override;
  std::vector<search::Trial> draw_trials(const std::vector<search::Outcome>& so_far) override;

 private:
  struct Target {
    const SuiteTest* test;
    TestPart part;
  };
  AloneRun run_with(const Target& target, const std::vector<faults::Fault>& faults, std::uint64_t seed,
                    Trunk* trunk = nullptr, const std::string& debugger = "",
                    bool times_exceptions = false) const;
  search::Outcome outcome_of(const search::Job& job);
  std::optional<std::uint64_t> seed_that_fails_alike(const Target& target, const std::string& cause) const;

  const Suite& suite_;
  const TestRun& run_;
  const search::Settings& settings_;
  std::vector<Target> targets_;
  std::map<std::string, std::size_t> targets_by_stem_;
  Trunk trunk_;
  std::size_t target_of_trunk_ = 0;
  std::set<std::string> drawn_;
  std::uint64_t rounds_ = 0;
};

}  // namespace wt::harness::launch
