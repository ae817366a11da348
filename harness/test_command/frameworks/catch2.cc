// Catch2 2 and 3. They write a report of XML as they go.
#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_replace.h>
#include <absl/strings/str_split.h>
#include <re2/re2.h>

#include <map>
#include <utility>

#include "harness/test_command/frameworks/framework.h"
#include "harness/test_command/frameworks/shared_steps.h"

namespace wt::harness::launch {
namespace {

std::string without_entities(const std::string& text) {
  return absl::StrReplaceAll(
      text, {{"&lt;", "<"}, {"&gt;", ">"}, {"&quot;", "\""}, {"&apos;", "'"}, {"&amp;", "&"}});
}

// A word behind an unknown option may be the value of one that the program has added.
void drop_catch2_selection(Words& arguments) {
  static const RE2 kSwitch(
      "-[sbeia#]+|--(success|break|nothrow|invisibles|abort|filenames-as-tags|skip-benchmarks|allow-running-"
      "no-tests)|-.*=.*");
  take_options(arguments, "-f|--(input-file|shard-count|shard-index)");
  bool is_value = false;
  for (std::string& word : std::exchange(arguments, {})) {
    const bool is_option = word.starts_with('-');
    if (std::exchange(is_value, is_option && !RE2::FullMatch(word, kSwitch)) || is_option)
      arguments.push_back(std::move(word));
  }
}

TestEnding catch2_pass(const std::string& test) {
  std::int64_t skips = 0;
  for (std::size_t at = 0; (at = test.find("<Skip", at)) != std::string::npos; ++at) ++skips;
  if (skips == 0) return {How::passed};
  if (!RE2::PartialMatch(test, R"re(<OverallResults [^>]*skipped="false")re")) return {How::skipped};
  return {.how = How::passed, .subtests = TestCounts{.passed = 1, .skipped = skips}};
}

// A crash cuts the report off, so a parser of XML would refuse it.
TestEnding ending_in_catch2(const std::string& test) {
  static const RE2 kFailure(
      R"re((?s)<(Expression success="false" type="\w*"|Failure|Exception|FatalErrorCondition) filename="([^"]*)" line="(\d+)"/?>(.*?)(?:</(?:Expression|Failure|Exception|FatalErrorCondition)>|<OverallResult))re");
  static const RE2 kExpansion(R"(\s*</Original>\s*<Expanded>\s*)");
  static const RE2 kTag(R"(\s*<[^>]*>\s*)");
  if (absl::StrContains(test, R"(<OverallResult success="true")")) return catch2_pass(test);
  TestEnding ending{How::assertion};
  std::string element;
  if (!RE2::PartialMatch(test, kFailure, &element, &ending.file, &ending.line, &ending.text))
    return {absl::StrContains(test, "<OverallResult ") ? How::assertion : How::unfinished};
  const std::string whole = "<" + element + ending.text;
  if (absl::StrContains(whole, "<Exception") && !absl::StrContains(element, "THROW"))
    ending.how = How::exception;
  if (absl::StrContains(whole, "<FatalErrorCondition")) ending.how = How::crash;
  if (ending.how != How::assertion)
    ending.text.erase(0, ending.text.rfind("\">") == std::string::npos ? 0 : ending.text.rfind("\">") + 2);
  RE2::Replace(&ending.text, kExpansion, " with ");
  RE2::GlobalReplace(&ending.text, kTag, " ");
  ending.text = without_entities(ending.text);
  return ending;
}

// Tests with other tags or classes may have the same name, and Catch2 selects without regard to case.
void name_catch2_tests(TestProgram& program) {
  std::map<std::string, int> taken;
  for (ReportedTest& test : program.tests) {
    test.id = absl::StrCat(++taken[test.name], " ", test.name);
    test.selector = {test.name};
    RE2::GlobalReplace(&test.selector.front(), R"([\\,\[\]"]|^[-~/])", R"(\\\0)");
  }
  count_selected(program, [](const ReportedTest& test) { return absl::AsciiStrToLower(test.name); });
}

class Catch2 final : public Framework {
 public:
  Catch2(int version, const char* name, std::vector<const char*> marks)
      : Framework({.name = name, .language = "cpp", .marks = std::move(marks)}), version_(version) {}

  bool recognises(const process::Program& program) const override {
    return !has_word(program.arguments, "--list-test.*");
  }

  void start(ProgramStart& start) const override {
    Words arguments = start.arguments();
    take_options(arguments, "-[rov]|--(reporter|out|verbosity)");
    if (start.task == TestTask::list && version_ == 2) {
      // The exit code of this list is its length.
      arguments.emplace_back("--list-test-names-only");
      return run_below_shell(start, arguments, R"( >"$0")", R"(test -s "$0" || )");
    }
    if (start.task == TestTask::run_alone) {
      drop_catch2_selection(arguments);
      arguments.push_back(start.selector.at(0));
    }
    if (start.task == TestTask::list) {
      arguments.insert(arguments.end(), {"--list-tests", "--verbosity", "quiet"});
    } else {
      arguments.insert(arguments.end(), {"--reporter", "xml"});
    }
    arguments.insert(arguments.end(), {"--out", start.report});
    run_below_shell(start, arguments);
  }

  void read_report(const ProgramEnd& end, TestProgram& program) const override {
    if (end.task == TestTask::list) {
      read_list(end, program);
    } else {
      read_results(end, program);
    }
    name_catch2_tests(program);
  }

  bool is_section_of_test(const std::string& section, const ReportedTest& test) const override {
    return section == test.name || without_entities(section) == test.name;
  }

  // Both versions print the same.
  SummaryReader summary_reader(RunnerSummary& summary) const override {
    return summary.reader_of(
        version_ == 2
            ? SummaryPatterns()
            : SummaryPatterns{.counts = R"(^All tests passed \(|^No tests ran$|^test cases: +\d+ \|)",
                              .passed = R"((\d+) (?:test case|passed|failed as expected))",
                              .skipped = R"((\d+) skipped)",
                              .failure = R"(^test cases: .* [1-9]\d* failed( +\||$))"});
  }

 private:
  static constexpr int kLargestExitCode = 255;

  void read_list(const ProgramEnd& end, TestProgram& program) const {
    for (std::string name : report_lines(end.report)) {
      if (name.starts_with("\"#") && name.ends_with('"')) name = name.substr(1, name.size() - 2);
      if (!name.empty()) program.tests.push_back({.id = "", .name = name});
    }
    program.is_complete = end.status == 0;
    if (version_ != 2 || end.status < 0 || end.status > std::ssize(program.tests)) return;
    // The exit code counts the names, before which the program may have printed other lines.
    program.is_complete = true;
    if (std::ssize(program.tests) < kLargestExitCode)
      program.tests.erase(program.tests.begin(), program.tests.end() - end.status);
  }

  void read_results(const ProgramEnd& end, TestProgram& program) const {
    constexpr int kAllSkipped = 4;
    const Words parts = absl::StrSplit(end.report, "<TestCase name=\"");
    for (std::size_t i = 1; i < parts.size(); ++i)
      program.tests.push_back({.id = "",
                               .name = without_entities(parts[i].substr(0, parts[i].find('"'))),
                               .ending = ending_in_catch2(parts[i])});
    // An exception of a listener closes the report, which exit() does not.
    const bool is_closed = absl::StrContains(end.report, "</Catch");
    if (version_ == 2 && end.status == kLargestExitCode && is_closed)
      program.outside = {.how = How::exception, .text = "A listener of Catch2 has thrown."};
    take_exit_code(version_ == 3 && end.status == kAllSkipped && is_closed ? 0 : end.status, program);
  }

  const int version_;
};

}  // namespace

const Framework& catch2_v2_framework() {
  static const Catch2 kFramework(2, "Catch2 2", {"--list-test-names-only"});
  return kFramework;
}

const Framework& catch2_v3_framework() {
  static const Catch2 kFramework(3, "Catch2 3", {"--list-listeners", "libCatch2"});
  return kFramework;
}

}  // namespace wt::harness::launch
