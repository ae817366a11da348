// The names of the form listener.name.LISTENER[.MECHANISM].NAME, which set a broker config for one listener.
#pragma once

#include <string_view>

namespace wt::config {

inline constexpr std::string_view kListenerPrefix = "listener.name.";

// The parts point into the key. Those that it lacks are empty.
struct PrefixedName {
  std::string_view listener;
  std::string_view mechanism;
  std::string_view name;
};
PrefixedName split_listener_prefix(std::string_view key);

// Returns whether the key limits the connections of one listener, which a client may also do dynamically.
bool is_listener_limit(std::string_view key);

}  // namespace wt::config
