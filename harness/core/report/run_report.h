// A recorded run as a page of its own (`wavetank report`) or as text (`wavetank inspect --story`). The
// recording is replayed while a timeline observes it.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/core/journal/reader.h"
#include "harness/core/simulation/simulated_cluster.h"
#include "harness/core/timeline/event.h"

namespace wt::harness {

struct ReportOptions {
  enum class Form : std::uint8_t { page, text };
  Form form = Form::page;
  std::string name{};  // of the run, for the page's title
  // The newest events are kept. With their requests and responses so many take about 200 MB.
  std::size_t most_events = 250'000;
  bool folds_routine = false;  // The text leaves out what FoldedRequests takes.
  // Returns the bytes of a recording of the same program without faults, or nothing. The diagnosis leaves out
  // what holds there too. It is called only if there is a trouble.
  std::function<std::string()> usual_run{};
};

struct RunReport {
  std::string text;          // the page or the timeline
  std::uint64_t events = 0;  // in it
  std::string problem;       // why it does not reach the end of the run, or empty
  // What else a reader must know: that another release made the recording, or that events are left out.
  std::vector<std::string> notices;
  std::string folded;                   // the line that stands for the folded requests, or empty
  std::string diagnosis;                // the paragraph on the troubles at the end of the run, or empty
  std::vector<std::string> deliveries;  // the lines of the account at that time
};

// Fails if the file is no recording of a cluster. A recording of this release that comes out differently is
// shown as far as it is the same; one of another release is shown to its end.
StatusOr<RunReport> report_run(const std::string& path, ReportOptions::Form form = ReportOptions::Form::page);
// The page has the file's name instead of that of the options.
StatusOr<RunReport> report_run(const std::string& path, ReportOptions options);
// The same on a given cluster, which must be new and made from the recording's options.
RunReport report_run(SimulatedCluster& simulated, const JournalReader& journal, const ReportOptions& options);
// The same as events, in the order of a listing.
struct RecordedEvents {
  TimeNs epoch_ns = 0;
  std::vector<TimelineEvent> events;
};
StatusOr<RecordedEvents> events_of_recording(const JournalReader& journal);
// Makes a page open at the finding of a search, which pages/finding.js describes.
std::string with_finding(std::string page, const std::string& json);

}  // namespace wt::harness
