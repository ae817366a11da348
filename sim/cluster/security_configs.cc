// The broker configs of listeners, the authorizer, OAUTHBEARER and quotas, and the settings that they result
// in.
#include <algorithm>
#include <charconv>

#include "absl/strings/ascii.h"
#include "sim/cluster/security.h"
#include "sim/cluster/security_listeners.h"
#include "sim/kafka/server/service.h"

namespace wt::cluster {
namespace {

enum class Type : std::uint8_t { text, flag, count, seconds, authorizer, principals };

constexpr std::pair<std::string_view, Type> kConfigs[] = {
    {"listeners", Type::text},
    {"advertised.listeners", Type::text},
    {"listener.security.protocol.map", Type::text},
    {"controller.listener.names", Type::text},
    {"authorizer.class.name", Type::authorizer},
    {"super.users", Type::principals},
    {"allow.everyone.if.no.acl.found", Type::flag},
    {"sasl.oauthbearer.sub.claim.name", Type::text},
    {"sasl.oauthbearer.expected.audience", Type::text},
    {"sasl.oauthbearer.expected.issuer", Type::text},
    {"quota.window.num", Type::count},
    {"quota.window.size.seconds", Type::seconds},
    {"controller.quota.window.num", Type::count},
    {"controller.quota.window.size.seconds", Type::seconds},
};
constexpr std::string_view kStandardAuthorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";

// Returns 0 for a text that is no number.
std::int64_t number_of(std::string_view text) {
  std::int64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc() && end == text.data() + text.size() ? number : 0;
}

// Returns what the value has to be, or an empty text if it is valid.
std::string requirement(Type type, const std::string& value) {
  const std::int64_t number = number_of(value);
  const auto has_type = [](const std::string& principal) { return principal.find(':') != std::string::npos; };
  switch (type) {
    case Type::text:
      break;
    case Type::flag:
      return value == "true" || value == "false" ? "" : "true or false";
    case Type::count:
      return number >= 1 && number <= 1000 ? "" : "a whole number between 1 and 1000";
    case Type::seconds:
      return number >= 1 && number <= 3600 ? "" : "a whole number between 1 and 3600";
    case Type::authorizer:
      return value.empty() || value == kStandardAuthorizer ? ""
                                                           : std::string(kStandardAuthorizer) + " or empty";
    case Type::principals:
      return std::ranges::all_of(split_config(value, ';'), has_type) ? ""
                                                                     : "a list such as User:admin;User:ops";
  }
  return "";
}

kafka::QuotaWindows windows_of(const SecurityOptions& options, const std::string& prefix) {
  return {number_of(options.config(prefix + "quota.window.num", "11")),
          number_of(options.config(prefix + "quota.window.size.seconds", "1")) * 1000};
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

std::string SecurityOptions::config(const std::string& key, std::string_view fallback) const {
  const auto found = configs.find(key);
  return found == configs.end() ? std::string(fallback) : found->second;
}

bool SecurityOptions::sasl() const {
  if (uses_sasl(protocol) || configs.empty()) return uses_sasl(protocol);
  const StatusOr<std::vector<ListenerConfig>> listeners = listeners_of(*this);
  return listeners.ok() && std::ranges::any_of(*listeners, uses_sasl, &ListenerConfig::protocol);
}

StatusOr<bool> take_security_config(SecurityOptions& options, const std::string& key,
                                    const std::string& value) {
  for (const auto& [name, type] : kConfigs) {
    if (name != key) continue;
    std::string kept = type == Type::flag ? absl::AsciiStrToLower(value) : value;
    const std::string wanted = requirement(type, kept);
    if (!wanted.empty())
      return make_status(StatusCode::kInvalidArgument,
                         "'" + key + "' is " + wanted + ", not '" + value + "'.");
    options.configs[key] = std::move(kept);
    return true;
  }
  return false;
}

void apply_security(const SecurityOptions& options, kafka::ServiceOptions& service) {
  if (options.sasl()) service.sasl = sasl_settings(options);
  service.listeners.clear();
  const StatusOr<std::vector<ListenerConfig>> listeners = listeners_of(options);
  for (const ListenerConfig& listener : listeners.value())
    service.listeners.push_back(
        {listener.name, std::string(protocol_name(listener.protocol)), uses_sasl(listener.protocol)});
  service.byte_quota_windows = windows_of(options, "");
  service.mutation_quota_windows = windows_of(options, "controller.");
  if (options.config("authorizer.class.name", "").empty()) return;
  kafka::AuthorizerSettings& authorizer = service.authorizer.emplace();
  for (std::string& principal : split_config(options.config("super.users", ""), ';'))
    authorizer.super_users.insert(std::move(principal));
  authorizer.allow_without_acls = options.config("allow.everyone.if.no.acl.found", "false") == "true";
}

}  // namespace wt::cluster
