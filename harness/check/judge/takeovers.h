// Finds the commands whose effect had to outlast a takeover, so that the fuzzer can count what its seeds
// reach.
#pragma once

#include <set>
#include <string>

#include "harness/check/history/history_check.h"

namespace wt::harness::scenario {

// Each pair names a confirmed command or an expiry, and then "leader" or "client". That is a later leader of
// the partition with its effect, or a later client with the same group, subscription or transactional id.
std::set<std::string> find_takeovers(const clients::History& history, const clients::Audit& audit);

}  // namespace wt::harness::scenario
