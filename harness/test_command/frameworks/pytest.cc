// pytest, which loads probes/wavetank_probe.py as a plugin.
#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <fstream>

#include "harness/search/test_folder.h"
#include "harness/test_command/frameworks/framework.h"
#include "harness/test_command/frameworks/shared_steps.h"
#include "wavetank_probes.h"

namespace wt::harness::launch {
namespace {

class Pytest final : public Framework {
 public:
  Pytest()
      : Framework(
            {.name = "pytest",
             .language = "python",
             .attach = R"(from wavetank import attach; wavetank = attach(os.environ["WAVETANK_CONTROL"]))",
             .is_named_after_folder = true}) {}

  // Any Python may run tests, which only its report shows. The options -E and -I hide PYTHONPATH.
  bool recognises(const process::Program& program) const override {
    return program.traits.runtime == runtime_python &&
           !has_word(interpreter_options(program.arguments, "-[^-WXcm]*[WX]|--check-hash-based-pycs",
                                         "--?|-[^-WX]*[cm].*"),
                     "-[^-WXcm]*[IE].*");
  }

  void start(ProgramStart& start) const override {
    std::ofstream(start.folder / "wavetank_probe.py") << kPythonProbe;
    const auto add = [&start](const char* name, const char* separator, const std::string& entry) {
      std::string& list = start.variables[name];
      if (!absl::StrContains(list, entry)) absl::StrAppend(&list, list.empty() ? "" : separator, entry);
    };
    add("PYTHONPATH", ":", search::kTestFolder);
    add("PYTEST_PLUGINS", ",", "wavetank_probe");
    set_probe_variables(start);
    start.variables["WAVETANK_PROBE_TEST"] = absl::StrJoin(start.selector, "\n");
  }

  void read_report(const ProgramEnd& end, TestProgram& program) const override {
    read_probe_report(end.report, program);
  }

  // Reruns are those of pytest-rerunfailures and of the plugin flaky.
  SummaryReader summary_reader(RunnerSummary& summary) const override {
    return summary.reader_of(
        {.counts =
             R"(^(=+ )?(no tests ran|(\d+ [a-z ]+, )*\d+ (passed|skipped|deselected|xfailed|xpassed)(, \d+ [a-z ]+)*) in [\d.]+s)",
         .passed = R"((\d+) (?:passed|xfailed|xpassed))",
         .skipped = R"((\d+) skipped)",
         .failure =
             R"(^(=+ )?(\d+ (x?passed|skipped|deselected|xfailed|warnings?|subtests [a-z]+), )*)"
             R"([1-9]\d* ((subtests )?failed|errors?|reruns?)(, \d+ [a-z ]+)* in \d+\.\d\ds)"
             R"(|^\S+ failed \(\d+ runs remaining|^\.*Fatal Python error: (Aborted|Segmentation fault))",
         .failed_test = R"(^(?:FAILED|ERROR|RERUN) (\S+\.py::.+?)(?: - .*)?$)"});
  }
};

}  // namespace

const Framework& pytest_framework() {
  static const Pytest kFramework;
  return kFramework;
}

}  // namespace wt::harness::launch
