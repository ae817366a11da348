// Finds out whether a process follows a shared clock.
#pragma once

#include <string>

namespace wt::harness::skip {

// Returns an empty string if the process of this thread follows the clock whose page has this file name.
// Otherwise it returns the reason, as a clause such as "is a Go program".
std::string why_not_on_clock(int tid, const std::string& page_name);

}  // namespace wt::harness::skip
