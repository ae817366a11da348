#include "harness/test_command/delays/test_events.h"

#include <absl/strings/ascii.h>
#include <re2/re2.h>

#include "harness/core/report/run_report.h"
#include "harness/core/text/text.h"
#include "harness/search/run_folder.h"
#include "harness/search/timeline_views.h"
#include "harness/test_command/delays/whole_run.h"

namespace wt::harness::launch {
namespace {

using Lines = std::vector<TestEvents::Line>;

constexpr std::size_t kShownDifferences = 3;

struct Span {
  TimeNs begin_ns = 0;
  TimeNs end_ns = kNever_ns;
};

Span span_of(const SuiteTest& test, const process::PauseLog& log) {
  const auto is_own = [&test](const process::PauseLog::Section& one) {
    return is_section_of(one.name, test);
  };
  const auto first = std::ranges::find_if(log.sections, is_own);
  if (test.reported == nullptr || first == log.sections.end()) return {};
  const auto next = std::find_if(log.sections.rbegin(), log.sections.rend(), is_own).base();
  return {first->began_ns, next == log.sections.end() ? kNever_ns : next->began_ns};
}

// They are the last few that have started during the test, or else the last one before it.
std::vector<std::string> recordings_in(const std::filesystem::path& files, Span span) {
  constexpr std::size_t kMaxClusters = 4;
  std::vector<std::string> paths;
  bool has_earlier = false;
  for (std::size_t number = 0; search::file_exists(search::cluster_folder(files, number)); ++number) {
    const std::string path = search::cluster_folder(files, number) + "/run.wtj";
    const StatusOr<JournalReader> journal = JournalReader::open_file(path);
    if (!journal.ok() || journal->head().epoch_ns >= span.end_ns) continue;
    if (has_earlier || paths.size() == kMaxClusters) paths.erase(paths.begin());
    has_earlier = journal->head().epoch_ns < span.begin_ns - kMillisecond_ns;
    paths.push_back(path);
  }
  return paths;
}

std::string key_of(const TimelineEvent& event) {
  static const RE2 kDrawn(R"((broker|leader|replicas|node) [\d, ]+|[0-9a-fA-F-]{8,})");
  std::string key = event.who + "\n" + event.what + "\n" + event.result;
  RE2::GlobalReplace(&key, kDrawn, "");
  return key;
}

// How often a client polls says little.
Lines lines_only_in(const Lines& one, const Lines& other) {
  std::map<std::string, std::int64_t> left;
  for (const TestEvents::Line& line : other) left[line.key] += line.is_routine ? std::ssize(one) : 1;
  Lines only;
  for (const TestEvents::Line& line : one) {
    if (--left[line.key] == -1 && only.size() < kShownDifferences) only.push_back(line);
  }
  return only;
}

void add_lines(std::string label, const Lines& lines, std::vector<std::string>& out) {
  for (const TestEvents::Line& line : lines) {
    out.push_back(shortened(label + line.text, search::kReportColumns + search::kReportColumns / 4));
    label.assign(label.size(), ' ');
  }
}

}  // namespace

TestEvents TestEvents::of(const SuiteTest& test, const AloneRun& run) {
  TestEvents out;
  const Span span = span_of(test, run.pauses);
  for (const std::string& path : recordings_in(run.files, span)) {
    const StatusOr<JournalReader> journal = JournalReader::open_file(path);
    const StatusOr<RunReport> recorded =
        journal.ok() ? report_run(path, ReportOptions::Form::events) : journal.status();
    if (!recorded.ok()) continue;
    out.recording = path;
    for (const TimelineEvent& event : recorded->listed) {
      const bool is_outside = event.time_ns < span.begin_ns - kMillisecond_ns || event.time_ns >= span.end_ns;
      if (is_outside && journal->head().clock == ClockMode::flow) continue;
      std::string text = to_text(event, journal->head().epoch_ns);
      absl::RemoveExtraAsciiWhitespace(&text);
      out.lines.push_back({std::move(text), key_of(event), event.routine});
    }
  }
  return out;
}

std::vector<std::string> first_differences(const TestEvents& failing, const TestEvents& passing) {
  std::array sides = {lines_only_in(failing.lines, passing.lines),
                      lines_only_in(passing.lines, failing.lines)};
  if (sides[0].empty() && sides[1].empty()) {
    // The same events have come in another order.
    sides = {failing.lines, passing.lines};
    for (Lines& side : sides)
      std::erase_if(side, [](const TestEvents::Line& line) { return line.is_routine; });
    const auto key = &TestEvents::Line::key;
    const std::ptrdiff_t equal =
        std::ranges::mismatch(sides[0], sides[1], {}, key, key).in1 - sides[0].begin();
    for (Lines& side : sides) {
      side.erase(side.begin(), side.begin() + equal);
      side.resize(std::min(side.size(), kShownDifferences));
    }
  }
  std::vector<std::string> lines;
  add_lines("Failing:  ", sides[0], lines);
  add_lines("Passing:  ", sides[1], lines);
  return lines;
}

}  // namespace wt::harness::launch
