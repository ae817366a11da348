// The part of history_check.h that is about share groups.
#pragma once

#include <vector>

#include "harness/check/history/history_check.h"

namespace wt::clients {

// Judges the groups of `audit.share_groups`.
void check_share_groups(const History& history, const Audit& audit, Findings& findings);

}  // namespace wt::clients
