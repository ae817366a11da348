// A rule as a line of code for the user's test.
#pragma once

#include <string>
#include <vector>

#include "harness/search/names.h"

namespace wt::harness::search {

// Returns "python", "java", "node" or "go" for the first command line that reveals one, and otherwise "http".
std::string language_of(const std::vector<std::vector<std::string>>& command_lines);

// `rule` is the body for POST /v1/rules. The language may also be "cpp", whose cluster has the given name.
std::string rule_text(const json::value& rule, const std::string& language, const char* cpp_name = "cluster");

}  // namespace wt::harness::search
