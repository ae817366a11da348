// All that `wavetank test` knows about one test framework or runner. Each has a file in this folder, and
// docs/development/contributing.md has the steps for a further one.
#pragma once

#include <filesystem>
#include <functional>
#include <span>

#include "harness/process/supervisor/program.h"
#include "harness/test_command/frameworks/runner_summary.h"
#include "harness/test_command/frameworks/test_report.h"

namespace wt::harness::launch {

// A test's own children have this variable, and run as they are.
inline constexpr const char* kProbedVariable = "WAVETANK_PROBED";

enum class TestTask : std::uint8_t { list, run_all, run_alone };

// A test program that is about to start, and what is wanted of it.
struct ProgramStart {
  process::Program& program;
  process::Variables& variables;
  std::string name{};  // Its path inside the simulation, like the next.
  std::string report{};
  std::filesystem::path folder{};   // The real search::kTestFolder.
  std::filesystem::path session{};  // All runs share it.
  TestTask task = TestTask::list;
  Words selector{};  // TestProgram::options and ReportedTest::selector
  bool overlaps_tests = false;
  bool times_exceptions = false;  // See TestEnding::moment.

  // Returns those behind the program's name.
  Words arguments() const { return {program.arguments.begin() + 1, program.arguments.end()}; }
};

// What a test program has left.
struct ProgramEnd {
  TestTask task = TestTask::list;
  std::string report{};
  int status = -1;        // The exit code that run_below_shell() has noted, or -1.
  std::string moments{};  // See search::kMomentsFile.
};

struct FrameworkTraits {
  const char* name;
  const char* language = "http";  // As search/rule_text.h names it.
  const char* attach = "";        // The statement that gives a test the cluster of `wavetank serve`.
  // A compiled program with one of these texts has the framework. Such a program can list its tests.
  std::vector<const char*> marks{};
  bool is_named_after_folder = false;
  bool has_exceptions = true;
  bool lists_excluded_tests = false;
  bool reports_only_at_end = false;
  bool can_overlap_tests = false;  // It heeds ProgramStart::overlaps_tests.
};

class Framework {
 public:
  explicit Framework(FrameworkTraits its_traits) : traits(std::move(its_traits)) {}
  virtual ~Framework() = default;

  const FrameworkTraits traits;
  bool is_compiled() const { return !traits.marks.empty(); }

  // A compiled framework is asked only about programs with its marks. One that recognises nothing has only a
  // summary, and its whole command counts as one test.
  virtual bool recognises(const process::Program& /*program*/) const { return false; }
  // Removes what differs between two runs of one command.
  virtual void drop_temporary_words(const process::Program& /*program*/, Words& /*command*/) const {}
  // Changes the start so that the program does its task and reports. One that cannot list its tests runs
  // them.
  virtual void start(ProgramStart& /*start*/) const {}
  virtual void read_report(const ProgramEnd& /*end*/, TestProgram& /*program*/) const {}
  // Adds the place and the reason that a dying program has printed to the text, which decides no verdict.
  virtual void explain_crash(const std::string& /*output*/, TestEnding& /*crash*/) const {}
  // See process::PauseLog::Section.
  virtual bool is_section_of_test(const std::string& section, const ReportedTest& test) const {
    return section == test.name;
  }
  // Returns a function that takes each line which the command has printed, whoever has printed it.
  virtual SummaryReader summary_reader(RunnerSummary& summary) const = 0;
};

const Framework& go_framework();
const Framework& catch2_v2_framework();
const Framework& catch2_v3_framework();
const Framework& google_test_framework();
const Framework& pytest_framework();
const Framework& node_framework();
const Framework& junit_framework();
const Framework& unittest_framework();
const Framework& jest_framework();
const Framework& cargo_framework();
const Framework& ctest_framework();

// If a program has the marks of several, the first counts.
std::span<const Framework* const> all_frameworks();
// Returns null for an unknown name.
const Framework* framework_named(const std::string& name);

}  // namespace wt::harness::launch
