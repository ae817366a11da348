// The last stage of a search in virtual time: failures that last, input that keeps coming, and faults during
// the recovery from another. Their product would be too large, so each kind has the few places at which it
// has found the bugs of released software (tests/bench/real_bugs).
#pragma once

#include "harness/search/virtual_runner.h"

namespace wt::harness::search {

// Adds the stage's trials to the catalogue, and what they cannot reach to the summary. That takes a run with
// flowing input, and for each service one with a kill and one with an eviction, unless the settings need
// none.
void plan_outage_stage(Player& player, const Settings& settings, const VirtualBaseline& baseline,
                       SearchState& state);

}  // namespace wt::harness::search
