// Knows secrets by the names of the configs, settings and flags that hold them, and replaces them in JSON and
// in URLs.
#pragma once

#include <string>
#include <string_view>

namespace wt::harness::secrets {

inline constexpr const char* kHidden = "(hidden)";

// Whether a Kafka config or a Pulsar setting holds a secret. The tables decide. For a name that they lack,
// such as that of a plug-in's config or of a variable, its last word does.
bool is_secret_name(std::string_view name);

// These return their argument if it has no secret.
std::string in_urls(std::string text);
std::string in_config(std::string_view name, std::string value);
std::string in_command(std::string request);
std::string in_admin_target(std::string target);
std::string in_json_body(std::string_view target, std::string body);

}  // namespace wt::harness::secrets
