// The tests of a command, and the way to run each alone.
#pragma once

#include <set>

#include "harness/test_command/frameworks/ctest.h"
#include "harness/test_command/run_apart.h"
#include "harness/test_command/watched_run.h"

namespace wt::harness::launch {

struct SuiteTest {
  std::string name;  // It is unique, and empty if the whole command is the only test.
  const Simulation* simulation = nullptr;
  // Both are null without a known framework.
  const TestProgram* program = nullptr;
  const ReportedTest* reported = nullptr;
  std::string spelling{};  // The name before " + " was taken out of it.

  std::string subject() const { return name.empty() ? "The command" : name; }
};

// A script may replace the runner's own.
struct ExitCodes {
  int command = 0;
  int runner = 0;
  bool operator==(const ExitCodes&) const = default;
};

struct AloneRun {
  TestEnding ending;
  ExitCodes exit_codes;
  bool has_failed_companion = false;  // See ReportedTest::selected.
  std::int64_t began_ns = 0;          // See ReportedTest.
  std::string problem;                // Why the simulation could not run it.
  DurationNs duration_ns = 0;
  std::filesystem::path files;  // See Simulation.
  std::string output;           // Only its end is kept.
  std::set<std::string> warnings;
  std::vector<std::string> notes;
  process::PauseLog pauses;
};

// Returns what a finished run has left, without its ending. `simulation` is the one of interest, or null.
AloneRun leftovers_of(const TestRun& run, const Simulation* simulation);
// Returns null if there is none.
const Simulation* busiest_of(const std::vector<Simulation>& simulations);

class Suite {
 public:
  // Surveys the command in a run without faults. Both may throw a process::Problem.
  explicit Suite(const TestRun& run);
  // Takes a survey that has ended, and whose folder must stay.
  Suite(const TestRun& run, int exit_code);
  Suite(const Suite&) = delete;
  Suite& operator=(const Suite&) = delete;

  const std::vector<SuiteTest>& tests() const { return tests_; }
  const std::vector<Simulation>& simulations() const { return simulations_; }
  // Says how the survey has failed, unless failed tests explain that.
  const std::string& failure() const { return failure_; }
  // Each says that a runner has counted other tests than it has reported.
  const std::vector<std::string>& disagreements() const { return disagreements_; }
  const TestChoice& survey_choice() const { return survey_; }
  const std::set<std::string>& warnings() const { return warnings_; }
  // Each run then starts the build tool, whose files are real.
  bool needs_build_tool() const { return needs_build_tool_; }

  // The files of the run stay until this process starts another or calls remove_files().
  AloneRun run_alone(const SuiteTest& test, std::uint64_t seed, RunPlan plan, Trunk* trunk = nullptr,
                     const std::string& debugger = "") const;
  void remove_files() const;

 private:
  void add_tests(Simulation& simulation);
  void add_program(const Simulation& simulation, const TestProgram& program);
  void make_names_unique();
  TestChoice choice_of(const SuiteTest& test) const;
  std::filesystem::path own_folder() const;

  const TestRun& run_;
  const TestChoice survey_;
  std::vector<Simulation> simulations_;
  std::map<const Simulation*, std::map<std::string, CtestEntries>> ctests_;  // by their keys
  std::set<std::string> failed_tests_;
  std::vector<std::string> disagreements_;
  std::vector<SuiteTest> tests_;
  std::string failure_;
  std::set<std::string> warnings_;
  bool needs_build_tool_ = false;
};

}  // namespace wt::harness::launch
