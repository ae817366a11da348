// A finished run of the whole command with pauses, and how each of its tests has ended.
#pragma once

#include <memory>

#include "harness/test_command/search/suite.h"

namespace wt::harness::launch {

bool is_own_section(const std::string& section, const SuiteTest& test);
// The sections of its subtests count too, and the command has all.
bool is_section_of(const std::string& section, const SuiteTest& test);

class WholeRun {
 public:
  WholeRun(TestRun run, int exit_code);

  const TestRun& run() const { return run_; }
  // Returns the plan for another such run.
  RunPlan plan_with(std::vector<faults::Fault> pauses, DurationNs limit_ns) const;
  int exit_code() const { return exit_code_; }
  const Suite& suite() const { return suite_; }
  // The empty name stands for the command, which fails only if no test explains its exit code.
  const std::map<std::string, TestEnding>& endings() const { return endings_; }
  TestEnding ending_of(const std::string& name) const;
  // Returns the command for a name that it lacks.
  SuiteTest test(const std::string& name) const;
  AloneRun leftovers(const std::string& name) const;
  std::vector<faults::Fault> fired() const;

 private:
  void blame_last_tests(const Simulation& simulation);

  const TestRun run_;
  const int exit_code_;
  const Suite suite_;
  std::map<std::string, TestEnding> endings_;
};

// Runs the command without pauses, and learns where it can have them.
std::unique_ptr<WholeRun> run_calmly(const TestRun& run);

}  // namespace wt::harness::launch
