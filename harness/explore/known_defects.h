// The stalls of client libraries that no service can avoid. docs/client-defects.md describes them.
#pragma once

#include <string>

#include "harness/explore/plan.h"

namespace wt::harness::explore {

// Returns the defect that explains why the service has stalled after the last fault, or an empty string.
std::string known_defect(const Baseline& baseline, const Trial& trial, const History& history);

}  // namespace wt::harness::explore
