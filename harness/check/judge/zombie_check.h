// The check for the zombies of harness/check/history/history_zombies.h and history_deposed.h, in scenarios
// and in history files.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/check/history/history_check.h"
#include "harness/check/history/history_deposed.h"

namespace wt::harness::scenario {

// Returns the anomaly "zombie" if one has returned and explains all that is wrong, of which `problem` is the
// first. In that case only, `is_sound` holds for the history in which its transactions are excused.
std::optional<clients::Anomaly> blame_zombies(const clients::History& history,
                                              const std::vector<clients::StaleConfirmation>& confirmations,
                                              const std::string& problem,
                                              const std::function<bool(const clients::History&)>& is_sound);

}  // namespace wt::harness::scenario
