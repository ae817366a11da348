// The broker configs of listeners, the authorizer, OAUTHBEARER and quotas, and the settings that they result
// in.
#include <algorithm>

#include "absl/strings/ascii.h"
#include "sim/cluster/security.h"
#include "sim/cluster/security_listeners.h"
#include "sim/config/listener_prefix.h"
#include "sim/config/resolver.h"
#include "sim/config/rows.h"
#include "sim/config/values.h"
#include "sim/kafka/server/service.h"

namespace wt::cluster {
namespace {

constexpr const config::Def* kSecurityConfigs[] = {
    &config::broker::kListeners,
    &config::broker::kAdvertisedListeners,
    &config::broker::kListenerSecurityProtocolMap,
    &config::broker::kControllerListenerNames,
    &config::broker::kControllerPort,
    &config::broker::kAuthorizerClassName,
    &config::broker::kSuperUsers,
    &config::broker::kAllowEveryoneIfNoAclFound,
    &config::broker::kSaslOauthbearerSubClaimName,
    &config::broker::kSaslOauthbearerExpectedAudience,
    &config::broker::kSaslOauthbearerExpectedIssuer,
    &config::broker::kQuotaWindowNum,
    &config::broker::kQuotaWindowSizeSeconds,
    &config::broker::kControllerQuotaWindowNum,
    &config::broker::kControllerQuotaWindowSizeSeconds,
};
constexpr std::string_view kStandardAuthorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
// It is the authorizer of Kafka 3 with ZooKeeper, and follows the same rules.
constexpr std::string_view kAclAuthorizer = "kafka.security.authorizer.AclAuthorizer";

// Returns what the value has to be, or an empty text if it is valid.
std::string requirement(const config::Def& def, const std::string& value) {
  const std::optional<std::int64_t> number = config::parse_number(def, value);
  const auto has_type = [](const std::string& principal) { return principal.find(':') != std::string::npos; };
  if (def.type == config::Type::boolean && !number) return "true or false";
  if (def.type == config::Type::integer && (!number || *number < def.own_low || *number > def.own_high))
    return "a whole number between " + std::to_string(def.own_low) + " and " + std::to_string(def.own_high);
  if (&def == &config::broker::kAuthorizerClassName && !value.empty() && value != kStandardAuthorizer &&
      value != kAclAuthorizer)
    return std::string(kStandardAuthorizer) + " or empty";
  if (&def == &config::broker::kSuperUsers && !std::ranges::all_of(split_config(value, ';'), has_type))
    return "a list such as User:admin;User:ops";
  return "";
}

kafka::QuotaWindows windows_of(std::int64_t count, std::int64_t length_s) {
  return {count, length_s * 1000};
}

}  // namespace

std::vector<std::string> split_config(std::string_view value, char separator) {
  std::vector<std::string> items;
  while (!value.empty()) {
    const std::size_t end = std::min(value.find(separator), value.size());
    std::string item(value.substr(0, end));
    absl::StripAsciiWhitespace(&item);
    if (!item.empty()) items.push_back(std::move(item));
    value.remove_prefix(std::min(end + 1, value.size()));
  }
  return items;
}

bool SecurityOptions::sasl() const {
  if (uses_sasl(protocol) || configs.empty()) return uses_sasl(protocol);
  const StatusOr<std::vector<ListenerConfig>> listeners = listeners_of(*this);
  return listeners.ok() && std::ranges::any_of(*listeners, uses_sasl, &ListenerConfig::protocol);
}

StatusOr<bool> take_security_config(SecurityOptions& options, const std::string& key,
                                    const std::string& value) {
  const config::PrefixedName parts = config::split_listener_prefix(key);
  if (!parts.listener.empty() && parts.mechanism.empty() &&
      parts.name == config::broker::kSaslEnabledMechanisms.name) {
    options.configs[key] = value;
    return true;
  }
  for (const config::Def* const def : kSecurityConfigs) {
    if (def->name != key) continue;
    std::string kept = def->type == config::Type::boolean ? absl::AsciiStrToLower(value) : value;
    const std::string wanted = requirement(*def, kept);
    if (!wanted.empty())
      return make_status(StatusCode::kInvalidArgument,
                         "'" + key + "' is " + wanted + ", not '" + value + "'.");
    options.configs[key] = std::move(kept);
    return true;
  }
  return false;
}

void apply_security(const SecurityOptions& options, kafka::ServiceOptions& service) {
  service.listeners.clear();
  const StatusOr<std::vector<ListenerConfig>> listeners = listeners_of(options);
  for (const ListenerConfig& listener : listeners.value()) {
    service.listeners.push_back({listener.name, std::string(protocol_name(listener.protocol)), std::nullopt});
    if (uses_sasl(listener.protocol)) service.listeners.back().sasl = sasl_settings(options, listener.name);
  }
  const config::Resolver configs(options.configs);
  service.byte_quota_windows = windows_of(configs.get(config::broker::kQuotaWindowNum),
                                          configs.get(config::broker::kQuotaWindowSizeSeconds));
  service.mutation_quota_windows = windows_of(configs.get(config::broker::kControllerQuotaWindowNum),
                                              configs.get(config::broker::kControllerQuotaWindowSizeSeconds));
  if (configs.get(config::broker::kAuthorizerClassName).empty()) return;
  kafka::AuthorizerSettings& authorizer = service.authorizer.emplace();
  for (std::string& principal : split_config(configs.get(config::broker::kSuperUsers), ';'))
    authorizer.super_users.insert(std::move(principal));
  authorizer.allow_without_acls = configs.get(config::broker::kAllowEveryoneIfNoAclFound);
}

}  // namespace wt::cluster
