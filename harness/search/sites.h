// The faults at the requests of a service, as its runs without faults show them.
#pragma once

#include "harness/search/loop.h"

namespace wt::harness::search {

// Adds the steps to the state's catalogue, and what limits them to its summary.
void add_request_steps(const Baseline& baseline, const Settings& settings, SearchState& state);

// Returns the faults at the requests of a further run, with their occurrences in that run.
Catalogue requests_of_run(const History& run, const Baseline& baseline, const Settings& settings);

// Says in the summary which kinds of fault the complete catalogue lacks, and what no fault can show.
void describe_gaps(const Settings& settings, SearchState& state);

}  // namespace wt::harness::search
