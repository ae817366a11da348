#include "sim/config/warnings.h"

#include <vector>

#include "sim/config/broker_checks.h"
#include "sim/config/catalog.h"
#include "sim/config/listener_prefix.h"
#include "sim/config/rows.h"
#include "sim/config/values.h"

namespace wt::config {
namespace {

std::string described(ResourceType type, std::string_view name) {
  const char* kind = "broker";
  if (type == ResourceType::topic) kind = "topic";
  if (type == ResourceType::group) kind = "group";
  return std::string("The ") + kind + " config '" + std::string(name) + "'";
}

// A part of a value can be without effect, such as the class of a plug-in.
std::optional<std::string> ignored_value_warning(std::string_view name, std::string_view value) {
  std::vector<std::string> ignored = assignors_of(name, value).others;
  const char* why = ", because Wavetank loads no classes.";
  if (name == broker::kMaxConnectionsPerIpOverrides.name) {
    why = ", because Wavetank resolves no host names and serves only IPv4.";
    for (const auto& [host, limit] : connection_overrides(value)) {
      if (host.find_first_not_of("0123456789.") != std::string::npos) ignored.push_back(host);
    }
  }
  if (ignored.empty()) return std::nullopt;
  return described(ResourceType::broker, name) + " has no effect for " + ignored.front() + why;
}

// A replication rate is a dynamic config only, and a broker stores any text as its value.
std::optional<std::string> ignored_rate_warning(std::string_view name, std::string_view value, SetAt when) {
  const std::string config = described(ResourceType::broker, name);
  if (when == SetAt::start) return config + " has an effect only when it is set at run time.";
  if (parse_whole(value)) return std::nullopt;
  return config + " has no effect, because '" + std::string(value) + "' is no number of bytes per second.";
}

}  // namespace

std::optional<std::string> warning_about(ResourceType type, std::string_view name, std::string_view value,
                                         SetAt when, bool replicated) {
  if (type == ResourceType::broker && is_listener_limit(name)) return std::nullopt;
  switch (effect_of(type, name)) {
    case Effect::always:
      break;
    case Effect::at_start:
      if (when == SetAt::start) break;
      return described(type, name) + " has an effect only when it is set at the start.";
    case Effect::replicated_log:
      if (replicated) break;
      return described(type, name) + " has an effect only with --log-kind replicated.";
    case Effect::none:
      return described(type, name) + " has no effect." + nearest_name_hint(type, name);
    case Effect::removed:
      return described(type, name) + " belongs to an older release of Kafka and has no effect.";
  }
  if (name == broker::kLeaderReplicationThrottledRate.name ||
      name == broker::kFollowerReplicationThrottledRate.name)
    return ignored_rate_warning(name, value, when);
  return ignored_value_warning(name, value);
}

std::string unknown_listener_warning(std::string_view key) {
  return described(ResourceType::broker, key) +
         " has no effect, because no listener for clients has that name.";
}

}  // namespace wt::config
