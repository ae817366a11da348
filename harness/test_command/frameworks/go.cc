// Go's package testing. Its report is what it prints with -test.v=test2json.
#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <re2/re2.h>

#include <algorithm>
#include <map>
#include <utility>

#include "harness/check/traffic/json_access.h"
#include "harness/test_command/frameworks/framework.h"
#include "harness/test_command/frameworks/shared_steps.h"

namespace wt::harness::launch {
namespace {

// Go also prints this after a test that has passed, if the filter matches none of its subtests.
constexpr const char* kGoHasNoTests = "testing: warning: no tests to run";

struct GoAlternative {
  std::string test;
  std::string subtests;  // It begins with its slash.
};

// Go splits a filter at each bar, and then at each slash, except in brackets and parentheses.
std::vector<GoAlternative> go_alternatives(const std::string& filter) {
  std::vector<GoAlternative> all(1);
  int brackets = 0;
  int parentheses = 0;
  for (std::size_t at = 0; at < filter.size(); ++at) {
    const char letter = filter[at];
    if (letter == '[') ++brackets;
    if (letter == ']' && brackets > 0) --brackets;
    if (brackets == 0) parentheses += (letter == '(' ? 1 : 0) - (letter == ')' ? 1 : 0);
    const bool is_outside = brackets == 0 && parentheses == 0;
    if (letter == '|' && is_outside) {
      all.emplace_back();
      continue;
    }
    GoAlternative& last = all.back();
    std::string& part = (letter == '/' && is_outside) || !last.subtests.empty() ? last.subtests : last.test;
    part += letter;
    if (letter == '\\' && at + 1 < filter.size()) part += filter[++at];
  }
  return all;
}

// -test.list takes a plain regular expression for the functions.
std::string go_list_filter(const std::string& filter) {
  Words tests;
  for (const GoAlternative& one : go_alternatives(filter)) tests.push_back("(?:" + one.test + ")");
  return absl::StrJoin(tests, "|");
}

// Go's regular expressions have the syntax of RE2.
std::string go_filter_for(const std::string& test, const std::string& filter) {
  Words chosen;
  for (const GoAlternative& one : go_alternatives(filter)) {
    if (RE2::PartialMatch(test, RE2(one.test, RE2::Quiet))) chosen.push_back("^" + test + "$" + one.subtests);
  }
  return chosen.empty() ? "^" + test + "$" : absl::StrJoin(chosen, "|");
}

// Go prints t.Log and t.Error alike, so the source tells which message to show. That decides no verdict.
TestEnding go_failure_among(const std::vector<TestEnding>& messages, const std::string& folder) {
  static const RE2 kFails(R"(\.(Error|Fatal)f?\([^)]|\b(assert|require)\w*[.(])");
  static const RE2 kLogs(R"(\.Logf?\()");
  std::map<std::string, std::vector<std::string>> sources;
  TestEnding likely{How::assertion};
  for (const TestEnding& message : messages) {
    if (message.text.starts_with("what the cluster saw") || message.text.starts_with("wavetank: warning"))
      continue;
    if (!sources.contains(message.file)) sources[message.file] = source_lines(folder, message.file);
    const std::vector<std::string>& lines = sources[message.file];
    const std::string source = message.line > 0 && message.line <= std::ssize(lines)
                                   ? lines[static_cast<std::size_t>(message.line - 1)]
                                   : "";
    if (RE2::PartialMatch(source, kLogs)) continue;
    likely = message;
    if (RE2::PartialMatch(source, kFails) || absl::StrContains(message.text, "Error Trace:")) break;
  }
  // testify begins with a stack, and ends with the test's name.
  RE2::Replace(&likely.text, R"((?s)^\s*Error Trace:.*?\nError:\s*(.*?)\nTest:[^\n]*)", R"(\1)");
  return likely;
}

// `results` has the event that has ended each subtest, by its path. A subtest may skip after its own
// subtests have passed.
TestCounts count_innermost(const std::map<std::string, std::string>& results) {
  TestCounts counts;
  for (const auto& [path, event] : results) {
    const auto child = results.lower_bound(path + "/");
    if (event == "SKIP") {
      ++counts.skipped;
    } else if (child == results.end() || !child->first.starts_with(path + "/")) {
      ++counts.passed;
    }
  }
  return counts;
}

TestEnding go_pass(const std::map<std::string, std::string>& subtests, bool filter_matches) {
  if (!filter_matches) return {.how = How::passed, .subtests = TestCounts()};
  if (subtests.empty()) return {How::passed};
  const bool has_pass = std::ranges::any_of(subtests, [](const auto& one) { return one.second == "PASS"; });
  return {.how = has_pass ? How::passed : How::skipped, .subtests = count_innermost(subtests)};
}

// With -test.v=test2json, ^V begins each line of the framework itself. A panic ends the program with 2.
void read_go_report(const std::string& report, int status, TestProgram& program) {
  static const RE2 kEvent(R"(\x16 *(?:===|---) (RUN|CONT|NAME|PASS|FAIL|SKIP):? +([^\s/]+)(\S*))");
  static const RE2 kMessage(R"(\x0f? +(\S+\.go):(\d+): ?(.*?)\x0e?)");
  std::map<std::string, std::vector<TestEnding>> messages;
  std::map<std::string, TestEnding> endings;
  std::map<std::string, std::map<std::string, std::string>> subtests;
  const bool filter_matches = !absl::StrContains(report, absl::StrCat(kGoHasNoTests, "\n\x16PASS"));
  std::string name;
  for (const std::string& line : report_lines(report)) {
    std::string event;
    std::string path;
    if (TestEnding message{How::assertion};
        RE2::FullMatch(line, kMessage, &message.file, &message.line, &message.text)) {
      messages[name].push_back(message);
    } else if (!RE2::PartialMatch(line, kEvent, &event, &name, &path)) {
      if (line.starts_with("        ") && !messages[name].empty())
        absl::StrAppend(&messages[name].back().text, "\n", absl::StripAsciiWhitespace(line));
    } else if (endings.try_emplace(name, TestEnding{How::unfinished}).second) {
      program.tests.push_back({.id = name, .name = name, .selector = {name}});
    } else if (event == "FAIL") {
      endings[name] = go_failure_among(messages[name], program.folder);
    } else if (!path.empty() && (event == "PASS" || event == "SKIP")) {
      subtests[name][path] = event;
    } else if ((event == "PASS" || event == "SKIP") && !endings[name].has_failed()) {
      endings[name] = event == "SKIP" ? TestEnding{How::skipped} : go_pass(subtests[name], filter_matches);
    }
  }
  // log.Fatal in the set-up of TestMain exits with 1, as a failed test does.
  const bool has_not_begun = !absl::StrContains(report, '\x16');
  // A test that dies may have reported an error before.
  if (status > 1 && (endings[name].has_failed() || endings[name].how == How::unfinished)) {
    const TestEnding error = go_failure_among(messages[name], program.folder);
    endings[name] = {.how = How::crash,
                     .text = error.line == 0 ? ""
                                             : absl::StrCat("Before that, ", error.file, ":", error.line,
                                                            ": ", error.text)};
  } else if (status > 1 || (status == 1 && has_not_begun)) {
    program.outside = {.how = How::crash, .text = absl::StrCat("Its exit code is ", status, ".")};
  }
  for (ReportedTest& test : program.tests) test.ending = endings[test.name];
  // Ginkgo prints its failures instead of logging them.
  if (endings[name].how == How::assertion && endings[name].line == 0) {
    program.output = report;
    RE2::GlobalReplace(&program.output, R"(\x16.*\n)", "");
  }
}

// A test passes even if all its subtests skip, so those count in its place.
class GoSummaryReader {
 public:
  explicit GoSummaryReader(RunnerSummary& summary) : summary_(summary) {}

  // With -json, each line is wrapped.
  void operator()(const std::string& line) {
    if (!line.starts_with(R"({"Time":)")) return read(line);
    const std::string output = traffic::text_at(traffic::parse_or_null(line), "Output");
    read(std::string(absl::StripTrailingAsciiWhitespace(output)));
  }

 private:
  void read(const std::string& line) {
    static const RE2 kResult(R"(^ *--- (PASS|SKIP): (\S+))");
    static const RE2 kFailed(R"(^(?:--- FAIL:|=== FAIL: \S+) ([^\s/]+))");    // The second is gotestsum's.
    static const RE2 kFailure(R"(^FAIL\t|^SUCCESS! -- .* [1-9]\d* Flaked)");  // The second is Ginkgo's.
    if (std::string name; RE2::PartialMatch(line, kFailed, &name)) summary_.add_failure(name);
    if (RE2::PartialMatch(line, kFailure)) summary_.has_failure = true;
    if (std::string result, name; RE2::PartialMatch(line, kResult, &result, &name)) {
      const bool passes = result == "PASS";
      const int more = passes ? count_pass(name) : count_skip(name);
      summary_.add(more, passes ? 0 : 1);
      passed_in_program_ += more;
    }
    if (line.starts_with("ok  \t"))
      summary_.go_packages =
          summary_.go_packages.value_or(0) + (absl::StrContains(line, "[no tests to run]") ? 0 : 1);
    if (line == kGoHasNoTests) summary_.add(-passed_in_program_, 0);
    if (line == kGoHasNoTests || line == "PASS" || line == "FAIL") passed_in_program_ = 0;
  }

  // A parent comes before its subtests, but with -json behind them.
  int count_pass(const std::string& name) {
    const bool is_parent = last_.starts_with(name + "/");
    const int more = count_skip(name) + (is_parent ? 0 : 1);
    has_last_passed_ = !is_parent;
    return more;
  }
  int count_skip(const std::string& name) {
    const bool replaces_parent = std::exchange(has_last_passed_, false) && name.starts_with(last_ + "/");
    last_ = name;
    return replaces_parent ? -1 : 0;
  }

  RunnerSummary& summary_;
  std::string last_;
  bool has_last_passed_ = false;
  std::int64_t passed_in_program_ = 0;
};

class GoTesting final : public Framework {
 public:
  GoTesting()
      : Framework({.name = "Go",
                   .language = "go",
                   .attach = R"(tank := wavetank.Attach(t, os.Getenv("WAVETANK_CONTROL")))",
                   .marks = {"test.paniconexit0"},
                   .is_named_after_folder = true,
                   .has_exceptions = false,
                   .lists_excluded_tests = true,
                   .can_overlap_tests = true}) {}

  bool recognises(const process::Program& program) const override {
    return !has_word(program.arguments, R"(-test\.list.*)");
  }

  // Go builds its test programs in a temporary folder, which their arguments name too.
  void drop_temporary_words(const process::Program& program, Words& command) const override {
    if (program.traits.runtime != runtime_go) return;
    command.front() = std::filesystem::path(command.front()).filename();
    take_options(command, R"(-test\.(testlogfile|gocoverdir|\w*profile))");
  }

  void start(ProgramStart& start) const override {
    Words arguments = start.arguments();
    const std::string filter =
        start.task == TestTask::run_all ? "" : take_options(arguments, R"(--?test\.run)");
    if (start.task == TestTask::list) {
      arguments.insert(arguments.begin(), "-test.list=" + go_list_filter(filter));
      return run_below_shell(start, arguments, R"( >"$0")");
    }
    // The files of `go test` are gone when a test runs alone, and the search has a time limit of its own.
    take_options(arguments, R"(--?test\.(testlogfile|gocoverdir|outputdir|\w*profile|timeout|count))");
    std::erase_if(arguments, [](const std::string& word) {
      return RE2::FullMatch(word, R"(--?test\.(v|failfast)(=.*)?)");
    });
    arguments.insert(arguments.begin(), "-test.v=test2json");
    if (start.task == TestTask::run_alone)
      arguments.insert(arguments.begin(), "-test.run=" + go_filter_for(start.selector.at(0), filter));
    // The default is GOMAXPROCS, which is 1 here. The user's own option comes later, and so prevails.
    if (start.overlaps_tests) arguments.insert(arguments.begin(), "-test.parallel=4");
    run_below_shell(start, arguments, R"( >"$0")",
                    start.task == TestTask::run_all ? R"(tr -d '\016\017\026' <"$0"; )" : "");
  }

  void read_report(const ProgramEnd& end, TestProgram& program) const override {
    static const RE2 kTest(R"((Test|Example|Fuzz)[\pL\pN_]*)");
    if (end.task != TestTask::list) {
      read_go_report(end.report, end.status, program);
      program.has_overlapped_tests = absl::StrContains(end.report, "\x16=== CONT");
      return take_exit_code(end.status, program);
    }
    for (const std::string& name : report_lines(end.report)) {
      if (RE2::FullMatch(name, kTest))
        program.tests.push_back({.id = name, .name = name, .selector = {name}});
    }
    program.is_complete = end.status == 0;
  }

  // The stack of the goroutine that has died comes first.
  void explain_crash(const std::string& output, TestEnding& crash) const override {
    static const RE2 kPanic(
        R"((?m)^((?:panic|fatal error): .*?)(?: \[recovered.*)?$(?s:.*?)^\t\S*?([^\s/]+_test\.go:\d+))");
    std::string reason;
    std::string place;
    if (RE2::PartialMatch(output, kPanic, &reason, &place))
      crash.text = absl::StrCat(place, ": ", reason, ". ", crash.text);
  }

  SummaryReader summary_reader(RunnerSummary& summary) const override { return GoSummaryReader(summary); }
};

}  // namespace

const Framework& go_framework() {
  static const GoTesting kFramework;
  return kFramework;
}

}  // namespace wt::harness::launch
