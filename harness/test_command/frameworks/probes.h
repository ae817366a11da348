// Recognises the test programs of a simulation as they start, also below a script, and makes them report.
#pragma once

#include <filesystem>
#include <map>

#include "harness/process/supervisor/program.h"
#include "harness/test_command/frameworks/reports.h"

namespace wt::harness::launch {

struct TestChoice {
  bool is_survey = false;  // The whole command runs, and every test program reports.
  // The test programs that the survey has seen, by their keys. Only the chosen one runs.
  std::map<std::string, Framework> programs{};
  std::string program{};
  std::string test{};
  std::vector<std::string> arguments{};  // TestProgram::options and ReportedTest::selector
  bool has_delays = false;

  // A search of faults runs each test of a compiled program alone anyway.
  bool only_lists() const { return is_survey && !has_delays; }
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
  void adapt_compiled(process::Program& program, const std::string& name, Framework framework,
                      const std::string& report) const;
  void adapt_pytest(process::Variables& variables) const;
  void adapt_node(std::vector<std::string>& arguments, const std::string& report) const;
  void adapt_junit(process::Program& program, process::Variables& variables) const;

  const TestChoice choice_;
  const std::filesystem::path folder_;
  const std::filesystem::path session_;
  std::vector<TestProgram> programs_;
};

// Takes the folder after the run. Returns false if the program has turned out to have no framework.
bool read_probe(const std::filesystem::path& folder, std::size_t number, const TestChoice& choice,
                TestProgram& program);

}  // namespace wt::harness::launch
