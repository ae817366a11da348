// Whether a fault that has struck has also put the service to the test.
#pragma once

#include <string>

#include "harness/explore/plan.h"

namespace wt::harness::explore {

// Returns a sentence that says what was not tested, or nothing.
std::string absent_effect(const Trial& trial, const History& history);

}  // namespace wt::harness::explore
