// The notes with which a recording says that time was skipped. They are recorded as calls.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace wt::harness {

// A shared clock has skipped idle time. Only the timeline reads this.
std::string skipped_time_note(std::int64_t skipped_ms);
// Returns nothing for any other call.
std::optional<std::int64_t> skipped_ms_in(std::string_view request);

// The cluster has skipped a part of a failover, and the clocks of real clients have not.
std::string clock_lead_note(std::int64_t gained_ms);
// Returns nothing for any other call.
std::optional<std::int64_t> gained_ms_in(std::string_view request);

}  // namespace wt::harness
