// Hides the secrets in a command that is printed, as in a Repeat line.
#pragma once

#include <string>
#include <vector>

namespace wt::harness::secrets {

// Each word may be a script for a shell. A URL loses its password, and any other secret becomes "***".
std::vector<std::string> in_command_line(std::vector<std::string> words);
std::string in_shell_text(const std::string& text);

}  // namespace wt::harness::secrets
