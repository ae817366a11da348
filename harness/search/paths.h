// Tells the occurrences of a fault apart by what the service was doing.
#pragma once

#include "harness/search/catalogue.h"
#include "harness/search/run_timeline.h"

namespace wt::harness::search {

// Gives each occurrence of the catalogue its step's number, what that step has done, and its path. The
// timeline is that of the run which has listed the occurrences.
// `inputs` is the number of its records or calls.
void follow_paths(const RunTimeline& timeline, std::size_t inputs, Catalogue& catalogue);

}  // namespace wt::harness::search
