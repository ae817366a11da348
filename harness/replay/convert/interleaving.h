// Steps run one after the other, whereas a broker interleaves the work of the connections that it reads at
// once.
#pragma once

#include <map>
#include <string_view>
#include <vector>

#include "harness/replay/convert/wire.h"

namespace wt::harness::convert {

// A `pause_broker` whose name begins so takes no time and is no fault. It gathers simultaneous commands.
inline constexpr std::string_view kGatheringStep = "gather";

// Returns each set of Pulsar commands that one broker has read at once from several connections. Their
// interleaving decides which Shared consumer gets a message.
std::vector<std::vector<std::size_t>> simultaneous_commands(const Wire& wire);
// Returns the exchanges that must be sent later so that the logs get the recorded order, each with that
// moment.
std::map<std::size_t, Moment> postponed_exchanges(const Wire& wire);

}  // namespace wt::harness::convert
