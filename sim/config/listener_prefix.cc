#include "sim/config/listener_prefix.h"

#include "sim/config/rows.h"

namespace wt::config {

PrefixedName split_listener_prefix(std::string_view key) {
  if (!key.starts_with(kListenerPrefix)) return {{}, {}, key};
  const std::string_view rest = key.substr(kListenerPrefix.size());
  const std::size_t dot = rest.find('.');
  if (dot == 0 || dot == std::string_view::npos) return {{}, {}, key};
  const PrefixedName parts{rest.substr(0, dot), {}, rest.substr(dot + 1)};
  const std::size_t next = parts.name.find('.');
  if (next == std::string_view::npos) return parts;
  const std::string_view last = parts.name.substr(next + 1);
  if (!last.starts_with("sasl.") && last != broker::kConnectionsMaxReauthMs.name) return parts;
  return {parts.listener, parts.name.substr(0, next), last};
}

bool is_listener_limit(std::string_view key) {
  const PrefixedName parts = split_listener_prefix(key);
  return !parts.listener.empty() && (parts.name == broker::kMaxConnections.name ||
                                     parts.name == broker::kMaxConnectionCreationRate.name);
}

}  // namespace wt::config
