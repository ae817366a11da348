#include "harness/test_command/frameworks/shared_steps.h"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_split.h>
#include <re2/re2.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "harness/check/traffic/json_access.h"
#include "harness/search/test_folder.h"

namespace wt::harness::launch {
namespace {

using namespace traffic;

std::optional<TestEnding> ending_in_event(const json::value& event) {
  constexpr std::array<std::pair<std::string_view, How>, 8> kEndings = {{{"absent", How::absent},
                                                                         {"unfinished", How::unfinished},
                                                                         {"skipped", How::skipped},
                                                                         {"passed", How::passed},
                                                                         {"assertion", How::assertion},
                                                                         {"exception", How::exception},
                                                                         {"crash", How::crash},
                                                                         {"hang", How::hang}}};
  const std::string name = text_at(event, "ending");
  const auto* const row = std::ranges::find(kEndings, name, [](const auto& one) { return one.first; });
  if (row == kEndings.end()) return std::nullopt;
  return TestEnding{.how = row->second,
                    .file = text_at(event, "file"),
                    .line = number_at(event, "line"),
                    .text = text_at(event, "text"),
                    .moment = json_access::optional_number<std::size_t>(member(event, "moment"))};
}

void update_test(const json::value& event, const TestEnding& ending, ReportedTest& test) {
  test.may_have_requests = member(event, "requests") != false;
  if (test.began_ns == 0) test.began_ns = number_at(event, "began_ns");
  if (!test.ending.has_failed() && ending.how > test.ending.how) test.ending = ending;
  if (const json::value& subtests = member(event, "subtests"); subtests.is_object())
    test.ending.subtests = TestCounts{number_at(subtests, "passed"), number_at(subtests, "skipped")};
}

}  // namespace

std::string take_options(Words& arguments, const std::string& names) {
  const RE2 pattern(names);
  std::string value;
  bool is_value = false;
  for (std::string& word : std::exchange(arguments, {})) {
    const std::size_t sign = word.find('=');
    if (std::exchange(is_value, false)) {
      value = word;
    } else if (RE2::FullMatch(word.substr(0, sign), pattern)) {
      is_value = sign == std::string::npos;
      value = word.substr(sign + 1);
    } else {
      arguments.push_back(std::move(word));
    }
  }
  return value;
}

bool has_word(const Words& words, const std::string& pattern) {
  const RE2 compiled(pattern);
  return std::ranges::any_of(words, [&](const std::string& word) { return RE2::FullMatch(word, compiled); });
}

Words interpreter_options(const Words& command, const std::string& with_value, const std::string& last) {
  const RE2 takes_value(with_value);
  const RE2 is_last(last);
  Words options;
  for (std::size_t at = 1;
       at < command.size() && (command[at].starts_with('-') || command[at].starts_with('@')); ++at) {
    const std::string& option = command[at];
    options.push_back(option);
    if (at + 1 < command.size() && RE2::FullMatch(option, takes_value)) options.push_back(command[++at]);
    if (RE2::FullMatch(option, is_last)) break;
  }
  return options;
}

void start_shell(ProgramStart& start, const std::string& script, const Words& arguments) {
  start.program.arguments = {"sh", "-c", script, start.report,
                             absl::StrContains(start.name, '/') ? start.name : "./" + start.name};
  std::ranges::copy(arguments, back_inserter(start.program.arguments));
  // Dash drops the variables whose names have a dot or a dash.
  start.program.path = ::access("/bin/bash", X_OK) == 0 ? "/bin/bash" : "/bin/sh";
}

void run_below_shell(ProgramStart& start, const Words& arguments, const std::string& redirection,
                     const std::string& then) {
  start.variables[kProbedVariable] = "1";
  start_shell(
      start,
      absl::StrCat(R"("$@")", redirection, R"(; code=$?; echo $code >"$0.status"; )", then, "exit $code"),
      arguments);
}

void take_exit_code(int status, TestProgram& program) {
  constexpr int kFirstSignalCode = 128;
  if (status < 0) return;
  program.exit_code = status;
  const auto has_failed = [](const ReportedTest& test) { return test.ending.has_failed(); };
  const auto is_unfinished = [](const ReportedTest& test) { return test.ending.how == How::unfinished; };
  program.is_complete = status < kFirstSignalCode && std::ranges::none_of(program.tests, is_unfinished);
  if (program.is_complete && status != 0 && !program.outside.has_failed() &&
      std::ranges::none_of(program.tests, has_failed))
    program.outside = {
        .how = How::assertion,
        .text = absl::StrCat("No test has failed, but the exit code of its program is ", status, ".")};
}

void set_probe_variables(ProgramStart& start) {
  start.variables["WAVETANK_PROBE_REPORT"] = start.report;
  if (start.times_exceptions)
    start.variables["WAVETANK_PROBE_MOMENTS"] = search::kTestFolder + search::kMomentsFile;
}

void read_probe_report(const std::string& report, TestProgram& program) {
  std::map<std::string, std::size_t> places;
  for (const std::string& line : report_lines(report)) {
    const json::value event = parse_or_null(line);
    program.is_complete = program.is_complete || flag_at(event, "done");
    if (member(event, "options").is_array()) program.options = texts_at(event, "options");
    if (member(event, "count").is_number()) program.count = number_at(event, "count");
    if (member(event, "exit_code").is_number()) program.exit_code = number_at<int>(event, "exit_code");
    const std::optional<TestEnding> ending = ending_in_event(event);
    if (!ending) continue;
    if (member(event, "id").is_null()) {
      if (!program.outside.has_failed()) program.outside = *ending;
      continue;
    }
    const auto [place, is_new] = places.try_emplace(text_at(event, "id"), program.tests.size());
    if (is_new)
      program.tests.push_back({.id = place->first,
                               .name = text_at(event, "name"),
                               .qualifier = text_at(event, "qualifier"),
                               .selector = texts_at(event, "selector"),
                               .cases = number_at(event, "cases", 1)});
    update_test(event, *ending, program.tests[place->second]);
  }
}

void count_selected(TestProgram& program, const std::function<std::string(const ReportedTest&)>& key_of) {
  std::map<std::string, std::int64_t> counts;
  for (const ReportedTest& test : program.tests) ++counts[key_of(test)];
  for (ReportedTest& test : program.tests) test.selected = counts[key_of(test)];
}

Words report_lines(const std::string& text) {
  return absl::StrSplit(text, '\n');
}

Words source_lines(const std::string& folder, const std::string& file) {
  const std::filesystem::path path = std::filesystem::path(folder) / file;
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(path, ignored)) return {};
  Words lines = report_lines(read_file(path));
  for (std::string& line : lines) absl::StripAsciiWhitespace(&line);
  return lines;
}

}  // namespace wt::harness::launch
