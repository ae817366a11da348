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
  enum class Form : std::uint8_t { page, text, events };
  Form form = Form::page;
  std::string name{};  // of the run, for the page's title
  // The newest events are kept. With their requests and responses so many take about 200 MB.
  std::size_t most_events = 250'000;
  // Returns the bytes of a recording of the same program without faults, or nothing. The diagnosis leaves out
  // what holds there too. It is called only if there is a trouble.
  std::function<std::string()> usual_run{};
};

struct RunReport {
  std::string text;                   // the page or the timeline
  std::vector<TimelineEvent> listed;  // Form::events has these instead, in the order of a listing.
  std::uint64_t events = 0;           // in it
  std::uint64_t dropped = 0;          // So many earlier events are left out.
  std::string problem;                // why it does not reach the end of the run, or empty
  // What else a reader must know: that another release made the recording, or that events are left out.
  std::vector<std::string> notices;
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
// Returns the line that stands for the events that a report has dropped, or nothing.
std::string dropped_events_line(std::uint64_t dropped);
// Makes a page open at the finding of a search, which pages/finding.js describes.
std::string with_finding(std::string page, const std::string& json);

}  // namespace wt::harness
