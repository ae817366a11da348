// The one timeline of a run: what its processes have done, together with their traffic at the brokers. The
// report, the log and the page show it, and the classes follow it.
#pragma once

#include "harness/search/names.h"

namespace wt::harness::search {

using RunTimeline = std::vector<RunEvent>;

RunTimeline timeline_of_run(const History& history, const oracle::Roles& roles);

// Whether the event is a part of a service's work, and no poll, output or fault.
bool is_work_step(const RunEvent& event);
// "postgres 2: INSERT INTO payments (…) VALUES (7)"
std::string action_text(const RunEvent& event, bool is_brief);
// "1 row, committed"
std::string result_text(const RunEvent& event);
// Returns the runs of letters, digits, hyphens and underscores.
std::set<std::string> words_in(std::string_view text);

}  // namespace wt::harness::search
