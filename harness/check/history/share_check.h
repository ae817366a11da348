// The part of history_check.h that is about share groups.
#pragma once

#include <vector>

#include "harness/check/history/history_check.h"

namespace wt::clients {

// Judges the groups of `audit.share_groups`, and returns at most one anomaly of each kind. A client whose
// share group has no name has sent raw requests that may have changed any group, and then none is judged.
std::vector<Anomaly> check_share_groups(const History& history, const Audit& audit);

}  // namespace wt::clients
