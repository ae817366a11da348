// The broker configs whose effect depends on the listeners: those of SASL and TLS, and any with a listener's
// prefix.
#pragma once

#include <map>
#include <string>
#include <string_view>

namespace wt::harness {

struct SessionOptions;

bool depends_on_listeners(std::string_view key);
// Returns whether the line names the users of the mechanism PLAIN.
bool holds_plain_users(std::string_view key);
// Returns the passwords in the options user_NAME="PASSWORD" of JAAS login modules.
std::map<std::string, std::string> plain_users(std::string_view jaas);

// Gives each such line of the static configs its effect or a warning. The lines come in any order, so this is
// called again whenever one of them or the listeners may have changed.
void take_listener_configs(SessionOptions& options);

}  // namespace wt::harness
