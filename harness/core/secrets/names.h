// Knows secrets by the names of the configs, settings and flags that hold them, and replaces them in JSON and
// in command lines.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace wt::harness::secrets {

inline constexpr const char* kHidden = "(hidden)";

// Whether a Kafka config or a Pulsar setting holds a secret. The tables decide. For a name that they lack,
// such as that of a plug-in's config or of a variable, its last word does.
bool is_secret_name(std::string_view name);

// These three return their argument if it has no secret.
std::string in_command(std::string request);
std::string in_admin_target(std::string target);
std::string in_admin_body(std::string body);

// Each word may be a script for a shell. A URL loses its password, and any other secret becomes "***".
std::vector<std::string> in_command_line(std::vector<std::string> words);
std::string in_shell_text(std::string text);

}  // namespace wt::harness::secrets
