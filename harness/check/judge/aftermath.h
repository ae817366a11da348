// Tries what the faults of a run have left behind, and what no client of it may still need.
#pragma once

#include <vector>

#include "harness/check/judge/ending.h"
#include "harness/check/witness/settings_watch.h"

namespace wt::harness::scenario {

// Gives a head start to the brokers that a partition without a leader must not elect. If all came back
// together, a race would decide whether the controller gets the chance to elect one of them.
void start_ineligible_brokers(Ending& ending, Stage& stage, const check::SettingsWatch& settings);

// Lets a new producer begin a transaction in each partition that has had some and has lost committed records.
// Returns whether there is one.
bool write_behind_losses(Ending& ending);

// Returns false if a transaction stays between its decision and its completion, which blocks its id.
bool let_transactions_complete(Ending& ending, const std::vector<clients::Excuse>& excuses);

}  // namespace wt::harness::scenario
