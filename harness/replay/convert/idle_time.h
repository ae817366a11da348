// Takes the heartbeats and fetches out of the times in which clients do nothing else.
#pragma once

#include "harness/replay/convert/wire.h"

namespace wt::harness::convert {

// Returns the wire with a jump over each such time, so that no session ends in it. Of the repeats there, only
// the last of each connection and API is left for raw steps. Returns nothing if the run has no such time.
std::optional<Wire> without_idle_time(const Wire& wire, const Transcript& transcript);

}  // namespace wt::harness::convert
