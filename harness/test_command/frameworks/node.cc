// Node's own runner, which loads probes/probe.js as a reporter.
#include <absl/strings/str_join.h>
#include <re2/re2.h>

#include <algorithm>
#include <fstream>

#include "harness/search/test_folder.h"
#include "harness/test_command/frameworks/framework.h"
#include "harness/test_command/frameworks/shared_steps.h"
#include "wavetank_probes.h"

namespace wt::harness::launch {
namespace {

Words node_options(const Words& command) {
  return interpreter_options(command,
                             "-[rCep]|--(require|import|conditions|eval|print|title|input-type|(experimental-"
                             ")?(loader|config-file|default-type|test-isolation)|"
                             "env-file(-if-exists)?|watch-path|disable-warning|redirect-warnings|unhandled-"
                             "rejections|dns-result-order|icu-data-dir|"
                             "openssl-config|localstorage-file|allow-fs-(read|write)|inspect-port|[a-z-]+-"
                             "prof-(dir|name|interval)|diagnostic-dir|"
                             "test-(reporter|reporter-destination|name-pattern|skip-pattern|concurrency|"
                             "timeout|shard|isolation|global-setup|rerun-failures|coverage-[a-z]+))");
}

class NodeRunner final : public Framework {
 public:
  NodeRunner()
      : Framework({.name = "Node",
                   .language = "node",
                   .attach = "const tank = await Wavetank.attach(process.env.WAVETANK_CONTROL);",
                   .is_named_after_folder = true}) {}

  bool recognises(const process::Program& program) const override {
    return std::filesystem::path(program.path).filename().string().starts_with("node") &&
           has_word(node_options(program.arguments), "--test");
  }

  void start(ProgramStart& start) const override {
    std::ofstream(start.folder / "probe.cjs") << kNodeProbe;
    std::ofstream(start.folder / std::filesystem::path(start.report).filename()).flush();
    set_probe_variables(start);
    start.variables[kProbedVariable] = "1";
    Words arguments = start.task == TestTask::run_alone ? start.selector : start.arguments();
    take_options(arguments, "--test-reporter(-destination)?");
    // Only while one file runs at a time does the probe see which of them has declared a test.
    if (start.task == TestTask::list) take_options(arguments, "--test-concurrency");
    start.program.arguments = {start.program.arguments.front(),
                               "--test-reporter=" + search::kTestFolder + "/probe.cjs"};
    std::ranges::copy(arguments, back_inserter(start.program.arguments));
  }

  void read_report(const ProgramEnd& end, TestProgram& program) const override {
    read_probe_report(end.report, program);
    count_selected(program, [](const ReportedTest& test) { return absl::StrJoin(test.selector, "\n"); });
  }

  // A test has the name of its file before its own.
  bool is_section_of_test(const std::string& section, const ReportedTest& test) const override {
    return test.name == section || test.name.ends_with(" " + section);
  }

  SummaryReader summary_reader(RunnerSummary& summary) const override {
    return [&summary, files = 0, has_test = false,
            failures = summary.reader_of({.failure = R"(^[#ℹ] (fail|cancelled) [1-9])"})](
               const std::string& line) mutable {
      // Node counts a file without a test as one that has passed, also if a filter has left none.
      static const RE2 kFile(R"((?:✔|ok \d+ -) \S+\.[cm]?[jt]s(?: \([\d.]+ms\))?)");
      static const RE2 kCount(R"([#ℹ] (pass|skipped) (\d+))");
      failures(line);
      if (RE2::FullMatch(line, kFile)) ++files;
      std::string outcome;
      int count = 0;
      if (!RE2::FullMatch(line, kCount, &outcome, &count)) return;
      if (outcome == "skipped") {
        if (has_test || count > 0) summary.add(0, count);
        return;
      }
      has_test = files == 0 || count > files;
      if (has_test) summary.add(count - files, 0);
      files = 0;
    };
  }
};

}  // namespace

const Framework& node_framework() {
  static const NodeRunner kFramework;
  return kFramework;
}

}  // namespace wt::harness::launch
