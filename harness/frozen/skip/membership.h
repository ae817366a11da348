// Finds out whether a process follows a shared clock.
#pragma once

#include <cstdint>
#include <string>

namespace wt::harness::skip {

// Returns an empty string if the process of this thread follows the clock whose page has this file name.
// Otherwise it returns the reason, as a clause such as "is a Go program".
std::string why_not_on_clock(int tid, const std::string& page_name);

// Maven keeps the connections of its downloads, and only waits while Surefire's JVM runs the tests. A
// parallel build may download at any time, and so counts as `other`.
enum class BuildRole : std::uint8_t { other, maven, surefire };
BuildRole build_role_of(int tid);

}  // namespace wt::harness::skip
