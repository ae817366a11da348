// The note with which a recording says that a shared clock has skipped idle time.
//
// It is recorded as a call, changes nothing in the cluster, and is only read by the timeline.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace wt::harness {

std::string skipped_time_note(std::int64_t skipped_ms);
// Returns nothing for any other call.
std::optional<std::int64_t> skipped_ms_in(std::string_view request);

}  // namespace wt::harness
