// `wavetank test --faults`
#pragma once

#include "harness/search/summary.h"
#include "harness/test_command/test_run.h"

namespace wt::harness::launch {

// Adds the results to the summary. An error beside results, such as a test that fails without faults, has no
// message, because the summary has it. It needs a test session, and may throw a process::Problem.
std::optional<search::SearchError> search_faults(const TestRun& run, search::Settings settings,
                                                 search::Summary& summary);

}  // namespace wt::harness::launch
