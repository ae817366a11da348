#include "harness/test_command/search/endings.h"

#include <absl/strings/ascii.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_replace.h>
#include <absl/strings/str_split.h>
#include <re2/re2.h>

#include <algorithm>
#include <array>

#include "harness/core/diagnosis/trouble.h"
#include "harness/core/journal/recorder.h"
#include "harness/core/report/run_report.h"
#include "harness/core/simulation/replay_session.h"
#include "harness/core/text/text.h"
#include "harness/host/system/kept_recordings.h"
#include "harness/host/system/memory_sink.h"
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

// Sentences are left out whole, because each has its reason at its end.
std::vector<std::string> diagnosis_lines(const std::string& paragraph) {
  constexpr std::size_t kMaxSentences = 4;
  std::vector<std::string> sentences = absl::StrSplit(paragraph, '\n', absl::SkipEmpty());
  if (sentences.empty()) return {};
  std::string text = sentences.front();
  sentences.erase(sentences.begin());
  for (std::size_t i = 0; i < std::min(sentences.size(), kMaxSentences); ++i) text += sentences[i];
  if (sentences.size() > kMaxSentences)
    absl::StrAppend(&text, " The report has ", sentences.size() - kMaxSentences, " more.");
  absl::RemoveExtraAsciiWhitespace(&text);
  return search::wrapped_lines(text, search::kReportColumns - 4, SIZE_MAX);
}

std::vector<std::string> wrapped_deliveries(const std::vector<std::string>& account) {
  if (account.empty()) return {};
  std::vector<std::string> lines{"deliveries:"};
  for (const std::string& reader : account) {
    const char* indent = "  ";
    for (const std::string& line : search::wrapped_lines(reader, search::kReportColumns - 8, SIZE_MAX))
      lines.push_back(std::exchange(indent, "    ") + line);
  }
  return lines;
}

// A test that hangs or crashes is killed before its cluster can end the recording, and `report` and `replay`
// would call that one partial. It has the whole run, so its replay is recorded instead.
std::string with_end(const std::string& recording) {
  const StatusOr<JournalReader> journal = JournalReader::open(Slice::copy_of(recording));
  if (!journal.ok()) return recording;
  JournalReader reader = *journal;
  bool has_overflowed = false;
  for (Entry entry; reader.next(entry);) has_overflowed = entry.kind == EntryKind::overflow;
  const StatusOr<cluster::ClusterOptions> options = recorded_options(journal->head());
  if (reader.complete() || reader.is_damaged() || has_overflowed || !options.ok() ||
      is_of_another_release(journal->head()))
    return recording;
  SimulatedCluster simulated(*options);
  const auto copy = std::make_shared<MemorySink::Buffer>();
  Recorder recorder(std::make_unique<MemorySink>(copy), {});
  recorder.start(simulated.kernel(), journal->head());
  ReplayOptions replay_options;
  replay_options.recorder = &recorder;
  if (!replay_on(simulated, *journal, replay_options).exact) return recording;
  recorder.finish();
  return recorder.intact() ? std::string(copy->copy().text()) : recording;
}

// Returns the error and its first stack. The end of a report is only a legend.
std::vector<std::string> sanitizer_report(const std::string& output) {
  static const LazyRE2 kStart = {
      R"((?m)((?:(?:ERROR|WARNING): \w+Sanitizer: |^.*: runtime error: ).*\n(?:(?:.*\n){0,4}?(?: +#\d+ .*\n){1,12})?))"};
  std::string start;
  if (!RE2::PartialMatch(output, *kStart, &start)) return {};
  RE2::GlobalReplace(&start, R"((#\d+) 0x[0-9a-f]+ in | \(BuildId: \w+\))", R"(\1 )");
  return search::last_lines(start, SIZE_MAX);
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
  return sentence + (text.empty() ? "." : ": " + diagnosis::shortened_in_middle(text, kMaxText_bytes));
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
  if (std::vector<std::string> report = sanitizer_report(run.output); !report.empty()) return report;
  if (run.ending.line > 0 && run.ending.how != How::crash) return {};
  std::string output = absl::StrReplaceAll(run.output, {{"\t", "  "}});
  RE2::GlobalReplace(&output, R"((?m)^wavetank: .*\n|^.*/wavetank/\.search/.*\n)", "");
  // Go and Python print all their stacks behind the reason.
  RE2::Replace(&output, R"((?m)(^(?:panic: |fatal error: |Fatal Python error: )(?:.*\n){1,4})(?s:.*))",
               R"(\1)");
  return search::last_lines(output, kLines);
}

void add_diagnosis(search::Outcome& outcome, const std::function<std::string()>& passing_run) {
  if (outcome.recording.empty()) return;
  const auto usual_run = [&passing_run] {
    const std::string path = passing_run();
    return path.empty() ? path : search::read_file(path);
  };
  const StatusOr<RunReport> report =
      report_run(outcome.recording, {.form = ReportOptions::Form::text, .usual_run = usual_run});
  if (report.ok()) {
    std::ranges::copy(diagnosis_lines(report->diagnosis), back_inserter(outcome.timeline));
    std::ranges::copy(wrapped_deliveries(report->deliveries), back_inserter(outcome.timeline));
  }
  const std::string& test = outcome.verdict.test;
  outcome.recording =
      save_recording(with_end(search::read_file(outcome.recording)), test.empty() ? "command" : test)
          .value_or("");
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
