// A rule as a line of code for the user's test.
#pragma once

#include <string>
#include <vector>

#include "harness/process/faults/names.h"
#include "harness/search/names.h"

namespace wt::harness::search {

// Returns "python", "java", "node" or "go" for the first command line that reveals one, and otherwise "http".
std::string language_of(const std::vector<std::vector<std::string>>& command_lines);

// `rule` is the body for POST /v1/rules. The language may also be "cpp".
std::string rule_text(const json::value& rule, const std::string& language);
// Returns the C++ call that injects the faults of a test into the cluster `tank`.
std::string injection_text(const std::vector<faults::Fault>& chosen);

}  // namespace wt::harness::search
