// The harm that the brokers see without any fault, which a comparison would take for the right result.
#pragma once

#include "harness/check/oracle/baseline.h"

namespace wt::harness::oracle {

// Adds a doubt for each, unless a promise allows it. Only the idle run in virtual time has waited long
// enough.
void add_standing_harm(Baseline& baseline);

}  // namespace wt::harness::oracle
