// The three views of a run's timeline: the excerpt in a report, the log, and the data of the page.
#pragma once

#include "harness/search/deviation.h"

namespace wt::harness::search {

inline constexpr std::size_t kReportColumns = 120;

// The few lines that explain most: the fault, the affected record's steps, the first difference and the
// output.
std::vector<std::string> excerpt_of(const Deviation& deviation, std::size_t most_lines);
std::string log_of(const RunTimeline& timeline);
// report/pages/finding.js reads it.
json::object page_data_of(const Deviation& deviation);

// Breaks a text at spaces. The last line ends in an ellipsis if the text needs more.
std::vector<std::string> wrapped_lines(std::string text, std::size_t columns, std::size_t most_lines);

}  // namespace wt::harness::search
