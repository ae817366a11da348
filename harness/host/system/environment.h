// The environment variables of this process, in UTF-8.
#pragma once

#include <string>
#include <vector>

namespace wt::harness {

// Returns an empty text if the variable is not set.
std::string environment_variable(const char* name);
// Returns all variables as NAME=VALUE. The given ones replace those of the same name.
std::vector<std::string> environment_with(const std::vector<std::string>& variables);

}  // namespace wt::harness
