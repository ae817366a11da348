// Recognises the test programs of a simulation as they start, also below a script, and makes them report.
#pragma once

#include <filesystem>
#include <map>
#include <set>

#include "harness/test_command/frameworks/framework.h"

namespace wt::harness::launch {

// The report of a CTest has this name, followed by the key of that CTest.
inline constexpr const char* kCtestReport = "ctest-";

struct TestChoice {
  // A survey, which runs the whole command, has one of the first two.
  TestTask task = TestTask::run_alone;
  // The frameworks of the programs that the survey has seen, by their keys. Only the chosen program runs.
  std::map<std::string, std::string> programs{};
  std::string program{};
  Words selector{};                              // See ProgramStart.
  std::map<std::string, Words> ctest_options{};  // by the key of a CTest
  bool overlaps_tests = false;
  std::set<std::string> serial_programs{};  // The keys of those that refuse to overlap their tests.
  bool times_exceptions = false;

  bool is_survey() const { return task != TestTask::run_alone; }
};

class Probes final : public process::ProgramAdapter {
 public:
  // `folder` is the real search::kTestFolder. All runs share what is compiled into `session`.
  Probes(TestChoice choice, std::filesystem::path folder, std::filesystem::path session)
      : choice_(std::move(choice)), folder_(std::move(folder)), session_(std::move(session)) {}

  void adapt(process::Program& program, const std::string& name, const std::string& folder,
             process::Variables& variables) override;
  // Their places in this list are the numbers of their reports.
  const std::vector<TestProgram>& programs() const { return programs_; }

 private:
  const Framework* recognise(const process::Program& program);
  void adapt_ctest(const std::string& key, ProgramStart& start) const;

  const TestChoice choice_;
  const std::filesystem::path folder_;
  const std::filesystem::path session_;
  std::vector<TestProgram> programs_;
  std::map<std::string, const Framework*> marked_tests_;  // by their paths
};

// Takes the folder after the run. Returns false if the program has turned out to have no framework.
bool read_probe(const std::filesystem::path& folder, std::size_t number, TestTask task, TestProgram& program);

}  // namespace wt::harness::launch
