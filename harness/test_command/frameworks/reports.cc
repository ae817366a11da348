#include "harness/test_command/frameworks/reports.h"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_replace.h>
#include <absl/strings/str_split.h>
#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <map>

#include "harness/check/traffic/json_access.h"
#include "sim/formats/text/utf8.h"

namespace wt::harness::launch {
namespace {

using namespace traffic;

std::vector<std::string> report_lines(const std::string& text) {
  return absl::StrSplit(text, '\n');
}

// A probe may report one test several times. Its first failure counts.
void read_probe_report(const std::string& report, TestProgram& program) {
  constexpr std::array<std::string_view, 8> kEndings = {"absent",    "unfinished", "skipped", "passed",
                                                        "assertion", "exception",  "crash",   "hang"};
  std::map<std::string, std::size_t> places;
  for (const std::string& line : report_lines(report)) {
    const json::value event = parse_or_null(line);
    program.is_complete = program.is_complete || flag_at(event, "done");
    if (member(event, "options").is_array()) program.options = texts_at(event, "options");
    const auto how = std::ranges::find(kEndings, text_at(event, "ending")) - kEndings.begin();
    if (how == std::ssize(kEndings)) continue;
    const auto [place, is_new] = places.try_emplace(text_at(event, "name"), program.tests.size());
    if (is_new) program.tests.push_back({place->first, texts_at(event, "selector")});
    ReportedTest& test = program.tests[place->second];
    test.may_have_requests = member(event, "requests") != false;
    if (!test.ending.has_failed() && static_cast<How>(how) > test.ending.how)
      test.ending = {static_cast<How>(how), text_at(event, "file"), number_at(event, "line"),
                     text_at(event, "text")};
    if (const json::value& subtests = member(event, "subtests"); subtests.is_object())
      test.ending.subtests = TestCounts{number_at(subtests, "passed"), number_at(subtests, "skipped")};
  }
}

// GoogleTest gives an exception no file. Nor does its mock give one to a call without any expectation.
TestEnding ending_in_google_test(const json::value& test) {
  static const RE2 kFailure(R"((?s)([^\n]*):(\d+)\n(.*))");
  static const RE2 kException(R"((?s)unknown file\n((?:Unknown )?C\+\+ exception.*))");
  const json::array& failures = items(member(test, "failures"));
  if (failures.empty()) return {text_at(test, "result") == "COMPLETED" ? How::passed : How::skipped};
  const std::string failure = text_at(failures.front(), "failure");
  TestEnding ending{.how = How::assertion, .text = failure};
  if (RE2::FullMatch(failure, kException, &ending.text)) ending.how = How::exception;
  RE2::FullMatch(failure, kFailure, &ending.file, &ending.line, &ending.text);
  return ending;
}

void read_google_test_report(const std::string& report, TestProgram& program) {
  const json::value all = parse_or_null(report);
  for (const json::value& suite : items(member(all, "testsuites"))) {
    for (const json::value& test : items(member(suite, "testsuite")))
      program.tests.push_back(
          {text_at(suite, "name") + "." + text_at(test, "name"), {}, ending_in_google_test(test)});
  }
}

// A crash cuts the report off, so a parser of XML would refuse it.
TestEnding ending_in_catch2(const std::string& test) {
  static const RE2 kFailure(
      R"re((?s)<(Expression success="false" type="\w*"|Failure|Exception|FatalErrorCondition) filename="([^"]*)" line="(\d+)"/?>(.*?)(?:</(?:Expression|Failure|Exception|FatalErrorCondition)>|<OverallResult))re");
  static const RE2 kExpansion(R"(\s*</Original>\s*<Expanded>\s*)");
  static const RE2 kTag(R"(\s*<[^>]*>\s*)");
  if (absl::StrContains(test, R"(<OverallResult success="true")"))
    return {absl::StrContains(test, "<Skip") &&
                    !RE2::PartialMatch(test, R"re(<OverallResults [^>]*skipped="false")re")
                ? How::skipped
                : How::passed};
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

void read_catch2_report(const std::string& report, TestProgram& program) {
  const std::vector<std::string> parts = absl::StrSplit(report, "<TestCase name=\"");
  for (std::size_t i = 1; i < parts.size(); ++i)
    program.tests.push_back(
        {without_entities(parts[i].substr(0, parts[i].find('"'))), {}, ending_in_catch2(parts[i])});
}

// Go prints t.Log and t.Error alike, so the source tells which message to show. That decides no verdict.
TestEnding failure_among(const std::vector<TestEnding>& messages, const std::string& folder) {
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

// `results` has the event that has ended each subtest, by its path.
TestCounts count_innermost(const std::map<std::string, std::string>& results) {
  TestCounts counts;
  for (const auto& [path, event] : results) {
    const auto child = results.lower_bound(path + "/");
    if (child == results.end() || !child->first.starts_with(path + "/"))
      ++(event == "PASS" ? counts.passed : counts.skipped);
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
      program.tests.push_back({name});
    } else if (event == "FAIL") {
      endings[name] = failure_among(messages[name], program.folder);
    } else if (!path.empty() && (event == "PASS" || event == "SKIP")) {
      subtests[name][path] = event;
    } else if ((event == "PASS" || event == "SKIP") && !endings[name].has_failed()) {
      endings[name] = event == "SKIP" ? TestEnding{How::skipped} : go_pass(subtests[name], filter_matches);
    }
  }
  if (status > 1 && endings[name].has_failed()) endings[name] = {How::crash};
  for (ReportedTest& test : program.tests) test.ending = endings[test.name];
}

}  // namespace

std::string without_entities(const std::string& text) {
  return absl::StrReplaceAll(
      text, {{"&lt;", "<"}, {"&gt;", ">"}, {"&quot;", "\""}, {"&apos;", "'"}, {"&amp;", "&"}});
}

const char* language_of(Framework framework) {
  constexpr std::array kLanguages = {"http", "cpp", "cpp", "cpp", "go", "python", "node", "java"};
  return kLanguages.at(static_cast<std::size_t>(framework));
}

void read_report(const std::string& report, int status, TestProgram& program) {
  constexpr int kAllSkippedInCatch2 = 4;
  const std::string text = as_utf8(report);
  if (!is_compiled(program.framework)) return read_probe_report(text, program);
  if (program.framework == Framework::google_test) {
    read_google_test_report(text, program);
  } else if (program.framework == Framework::go) {
    read_go_report(text, status, program);
  } else {
    read_catch2_report(text, program);
  }
  const auto has_failed = [](const ReportedTest& test) { return test.ending.has_failed(); };
  program.is_complete = status == 0 ||
                        (status > 0 && status < 128 && std::ranges::any_of(program.tests, has_failed)) ||
                        (program.framework == Framework::catch2_v3 && status == kAllSkippedInCatch2);
}

void read_test_list(const std::string& list, int status, TestProgram& program) {
  static const RE2 kGoTest(R"((Test|Example|Fuzz)[\pL\pN_]*)");
  if (program.framework == Framework::google_test) read_google_test_report(as_utf8(list), program);
  for (std::string name : report_lines(program.framework == Framework::google_test ? "" : list)) {
    if (name.starts_with("\"#") && name.ends_with('"')) name = name.substr(1, name.size() - 2);
    if (program.framework == Framework::go ? RE2::FullMatch(name, kGoTest) : !name.empty())
      program.tests.push_back({name});
  }
  for (ReportedTest& test : program.tests) test.ending = {};
  program.is_complete = status == 0;
  if (program.framework != Framework::catch2_v2 || status < 0 || status > std::ssize(program.tests)) return;
  // The exit code counts the names, before which the program may have printed other lines.
  constexpr int kLargestExitCode = 255;
  program.is_complete = true;
  if (std::ssize(program.tests) < kLargestExitCode)
    program.tests.erase(program.tests.begin(), program.tests.end() - status);
}

std::vector<std::string> source_lines(const std::string& folder, const std::string& file) {
  const std::filesystem::path path = std::filesystem::path(folder) / file;
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(path, ignored)) return {};
  std::vector<std::string> lines = report_lines(read_file(path));
  for (std::string& line : lines) absl::StripAsciiWhitespace(&line);
  return lines;
}

}  // namespace wt::harness::launch
