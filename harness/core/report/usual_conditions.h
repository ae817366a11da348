// The conditions that hold in a run without faults, and so cannot be the cause of a search's finding.
#pragma once

#include <string>

#include "harness/core/diagnosis/trouble.h"

namespace wt::harness {

// Returns those at the end of the recording and before each reset. Bytes that do not replay have none.
diagnosis::Conditions conditions_in(const std::string& recording);

}  // namespace wt::harness
