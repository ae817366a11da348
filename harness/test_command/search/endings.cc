#include "harness/test_command/search/endings.h"

#include <absl/strings/ascii.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_replace.h>
#include <re2/re2.h>

#include <algorithm>
#include <array>

#include "harness/core/report/run_report.h"
#include "harness/core/text/text.h"
#include "harness/host/system/kept_recordings.h"
#include "harness/search/command_output.h"
#include "harness/search/timeline_views.h"
#include "harness/test_command/frameworks/shared_steps.h"

namespace wt::harness::launch {
namespace {

const char* verb_of(How how) {
  constexpr std::array kVerbs = {"does not run", "does not end", "skips",   "passes",
                                 "fails",        "throws",       "crashes", "hangs"};
  return kVerbs.at(static_cast<std::size_t>(how));
}

}  // namespace

std::string ending_sentence(const SuiteTest& test, const TestEnding& ending) {
  constexpr std::size_t kMaxText_bytes = 240;
  std::string sentence = test.subject() + " " + verb_of(ending.how);
  if (ending.line > 0)
    absl::StrAppend(&sentence, " at ", std::filesystem::path(ending.file).filename().string(), ":",
                    ending.line);
  std::string text = absl::StrReplaceAll(ending.text, {{"\n", " "}, {"\t", " "}});
  absl::RemoveExtraAsciiWhitespace(&text);
  return sentence + (text.empty() ? "." : ": " + shortened(text, kMaxText_bytes));
}

std::string place_of(const TestEnding& ending) {
  if (ending.line <= 0) return "";
  return absl::StrCat(std::filesystem::path(ending.file).filename().string(), ":", ending.line);
}

std::string ending_cause(const SuiteTest& test, const TestEnding& ending) {
  if (ending.line <= 0 || test.program == nullptr) return verb_of(ending.how);
  const std::string start = absl::StrCat(verb_of(ending.how), " in ",
                                         std::filesystem::path(ending.file).filename().string(), " at ");
  const std::vector<std::string> lines = source_lines(test.program->folder, ending.file);
  if (ending.line > std::ssize(lines)) return absl::StrCat(start, ending.line);
  const auto end = lines.begin() + ending.line;
  return absl::StrCat(start, end[-1], " #", std::count(lines.begin(), end, end[-1]));
}

std::vector<std::string> telling_output(const AloneRun& run) {
  constexpr std::size_t kLines = 6;
  if (run.ending.line > 0 && run.ending.how != How::crash) return {};
  std::string output = absl::StrReplaceAll(run.output, {{"\t", "  "}});
  RE2::GlobalReplace(&output, R"((?m)^wavetank: .*\n|^.*/wavetank/\.search/.*\n)", "");
  // Go and Python print all their stacks behind the reason.
  RE2::Replace(&output, R"((?m)(^(?:panic: |fatal error: |Fatal Python error: )(?:.*\n){1,4})(?s:.*))",
               R"(\1)");
  return search::last_lines(output, kLines);
}

void add_diagnosis(search::Outcome& outcome) {
  constexpr std::size_t kDiagnosisLines = 8;
  if (outcome.recording.empty()) return;
  const StatusOr<RunReport> report = report_run(outcome.recording, ReportOptions::Form::text);
  std::string diagnosis = report.ok() ? absl::StrReplaceAll(report->diagnosis, {{"\n", " "}}) : "";
  absl::RemoveExtraAsciiWhitespace(&diagnosis);
  if (!diagnosis.empty())
    std::ranges::copy(search::wrapped_lines(diagnosis, search::kReportColumns - 4, kDiagnosisLines),
                      back_inserter(outcome.timeline));
  const std::string& test = outcome.verdict.test;
  outcome.recording =
      save_recording(search::read_file(outcome.recording), test.empty() ? "command" : test).value_or("");
}

std::string failure_alone(const SuiteTest& test, const AloneRun& run) {
  if (!run.problem.empty()) return test.subject() + " cannot run alone. " + run.problem;
  const bool is_missing =
      run.ending.how == How::absent && !test.program->framework->traits.lists_excluded_tests;
  if (!run.ending.has_failed() && !is_missing) return "";
  std::string text = "Alone and without faults, " + ending_sentence(test, run.ending);
  for (const std::string& line : telling_output(run)) text += "\n    | " + line;
  return text;
}

}  // namespace wt::harness::launch
