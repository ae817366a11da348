// GoogleTest. It writes a report of JSON at its end.
#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <re2/re2.h>

#include <algorithm>

#include "harness/check/traffic/json_access.h"
#include "harness/search/test_folder.h"
#include "harness/test_command/frameworks/framework.h"
#include "harness/test_command/frameworks/shared_steps.h"

namespace wt::harness::launch {
namespace {

using namespace traffic;

// GoogleTest gives an exception no file. Nor does its mock give one to a call without any expectation.
TestEnding google_test_failure(const std::string& failure) {
  static const RE2 kFailure(R"((?s)([^\n]*):(\d+)\n(.*))");
  static const RE2 kException(R"((?s)unknown file\n((?:Unknown )?C\+\+ exception.*))");
  TestEnding ending{.how = How::assertion, .text = failure};
  if (RE2::FullMatch(failure, kException, &ending.text)) ending.how = How::exception;
  RE2::FullMatch(failure, kFailure, &ending.file, &ending.line, &ending.text);
  return ending;
}

// The report lacks the failures of a suite's set-up, and says of none when it came.
TestEnding first_printed_failure(const std::string& output) {
  static const RE2 kPrinted(R"((?m)^(unknown file|[^\n]*:\d+): Failure\n((?:[^\[\n][^\n]*\n)*))");
  re2::StringPiece place;
  std::string text;
  if (!RE2::PartialMatch(output, kPrinted, &place, &text)) return {};
  TestEnding ending = google_test_failure(std::string(place.data(), place.size()) + "\n" + text);
  ending.moment = static_cast<std::size_t>(place.data() - output.data());
  return ending;
}

void read_google_tests(const json::value& report, TestTask task, TestProgram& program) {
  program.count = 0;
  for (const json::value& suite : items(member(report, "testsuites"))) {
    *program.count += number_at(suite, "tests");
    for (const json::value& test : items(member(suite, "testsuite"))) {
      const json::array& failures = items(member(test, "failures"));
      TestEnding ending{text_at(test, "result") == "COMPLETED" ? How::passed : How::skipped};
      if (!failures.empty()) ending = google_test_failure(text_at(failures.front(), "failure"));
      const std::string name = text_at(suite, "name") + "." + text_at(test, "name");
      if (name.ends_with('.')) {
        program.outside = ending;
        program.count.reset();  // The versions differ in whether this counts as a test.
        return;
      }
      program.tests.push_back({.id = name,
                               .name = name,
                               .selector = {name},
                               .ending = task == TestTask::list ? TestEnding() : ending});
    }
  }
}

class GoogleTest final : public Framework {
 public:
  GoogleTest()
      : Framework({.name = "GoogleTest",
                   .language = "cpp",
                   .marks = {"TEST_PREMATURE_EXIT_FILE", "MakeAndRegisterTestInfo"},
                   .reports_only_at_end = true}) {}

  bool recognises(const process::Program& program) const override {
    return !has_word(program.arguments, "--gtest_list_tests");
  }

  void start(ProgramStart& start) const override {
    for (const char* const variable :
         {"GTEST_TOTAL_SHARDS", "GTEST_SHARD_INDEX", "GTEST_COLOR", "GTEST_BRIEF"})
      start.variables.erase(variable);
    Words arguments = start.arguments();
    // The shim knows the start of a test by its plain line.
    std::erase_if(arguments,
                  [](const std::string& word) { return RE2::FullMatch(word, "--gtest_(color|brief).*"); });
    arguments.insert(arguments.end(),
                     {start.task == TestTask::list ? "--gtest_list_tests" : "--gtest_repeat=1",
                      "--gtest_output=json:" + start.report});
    if (start.task != TestTask::run_alone) return run_below_shell(start, arguments);
    arguments.push_back("--gtest_filter=" + start.selector.at(0));
    run_below_shell(start, arguments, " >>" + search::kTestFolder + search::kMomentsFile);
  }

  void read_report(const ProgramEnd& end, TestProgram& program) const override {
    const json::value report = parse_or_null(end.report);
    if (report.is_object()) read_google_tests(report, end.task, program);
    if (end.task == TestTask::run_alone) program.output = end.moments;
    // A test may print such lines itself, so the exit code must bear them out.
    if (end.status > 0 && end.status < 128)
      take_printed_failure(first_printed_failure(program.output), report.is_object(), program);
    if (report.is_object() || program.outside.has_failed()) take_exit_code(end.status, program);
    if (end.task == TestTask::list) program.is_complete = end.status == 0;
  }

  SummaryReader summary_reader(RunnerSummary& summary) const override {
    return summary.reader_of({.counts = R"(^\[  (PASSED |SKIPPED) \] \d+ tests?[.,])",
                              .passed = R"(PASSED  \] (\d+))",
                              .skipped = R"(SKIPPED \] (\d+))",
                              .failure = R"(^\[  FAILED  \] \d+ tests?,)",
                              .failed_test = R"(^\[  FAILED  \] (\S+\.[^\s,]+).* \(\d+ ms\)$)"});
  }

 private:
  // Without a report the program has died, unless an exception of an environment has ended it.
  static void take_printed_failure(const TestEnding& printed, bool has_report, TestProgram& program) {
    const auto failed = std::ranges::find_if(
        program.tests, [](const ReportedTest& test) { return test.ending.has_failed(); });
    if (failed != program.tests.end()) {
      failed->ending.moment = printed.moment;
    } else if (printed.has_failed() &&
               (has_report || absl::StrContains(printed.text, "auxiliary test code"))) {
      program.outside = printed;
    }
  }
};

}  // namespace

const Framework& google_test_framework() {
  static const GoogleTest kFramework;
  return kFramework;
}

}  // namespace wt::harness::launch
