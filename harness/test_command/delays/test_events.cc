#include "harness/test_command/delays/test_events.h"

#include <absl/strings/ascii.h>

#include <set>

#include "harness/core/report/run_report.h"
#include "harness/core/text/text.h"
#include "harness/search/run_folder.h"
#include "harness/search/timeline_views.h"
#include "harness/test_command/delays/whole_run.h"
#include "sim/kernel/hash.h"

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

// Adds to each key the names that the other run has too. The test may have drawn the rest.
Lines with_shared_names(Lines lines, const Lines& other) {
  std::set<std::uint64_t> shared;
  for (const TestEvents::Line& line : other) shared.insert(line.names.begin(), line.names.end());
  for (TestEvents::Line& line : lines) {
    for (const std::uint64_t name : line.names) line.key = fold64(line.key, shared.contains(name) ? name : 0);
  }
  return lines;
}

// How often a client polls says little.
Lines lines_only_in(const Lines& one, const Lines& other) {
  std::map<std::uint64_t, std::int64_t> left;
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

TestEvents::Line TestEvents::Line::of(const TimelineEvent& event, TimeNs start_ns) {
  Line line{.text = to_text(event, start_ns),
            .names = {hash_text(event.key.is_by_server ? "" : event.who), hash_text(event.topic),
                      event.key.subject},
            .is_routine = event.routine};
  absl::RemoveExtraAsciiWhitespace(&line.text);
  for (const std::uint64_t part : {static_cast<std::uint64_t>(event.kind), hash_text(event.api),
                                   static_cast<std::uint64_t>(event.partition), event.key.what,
                                   event.key.result.value_or(hash_text(event.result))})
    line.key = fold64(line.key, part);
  return line;
}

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
      out.lines.push_back(Line::of(event, journal->head().epoch_ns));
    }
  }
  return out;
}

std::vector<std::string> first_differences(const TestEvents& failing, const TestEvents& passing) {
  const std::array all = {with_shared_names(failing.lines, passing.lines),
                          with_shared_names(passing.lines, failing.lines)};
  std::array sides = {lines_only_in(all[0], all[1]), lines_only_in(all[1], all[0])};
  if (sides[0].empty() && sides[1].empty()) {
    // The same events have come in another order.
    sides = all;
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
