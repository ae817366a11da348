// Runs the command of --check outside the simulation.
#pragma once

#include <string>
#include <vector>

#include "harness/search/names.h"

namespace wt::harness::launch {

// Runs it beside `wavetank serve` with these options. It may make files in the folder. The process must have
// a SignalScope.
search::CheckOutput run_check(const std::string& command, const std::string& folder,
                              const std::vector<std::string>& serve_options,
                              const std::vector<std::string>& variables);

}  // namespace wt::harness::launch
