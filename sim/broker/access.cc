#include "sim/broker/access.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "sim/controller/early_grants.h"
#include "sim/controller/names.h"
#include "sim/controller/policies.h"
#include "sim/formats/token/token.h"

namespace wt::broker {
namespace {

// In a list of names as JSON text, such as ["produce","consume"].
bool lists(const std::string* names, std::string_view name) {
  return names != nullptr && names->find("\"" + std::string(name) + "\"") != std::string::npos;
}

// The keys of grants are `prefix` and a role, such as "team-*" or "*.example.com".
template <class Grants>
bool is_granted_by_wildcard(const Grants& grants, std::string_view prefix, std::string_view role,
                            std::string_view action) {
  return std::ranges::any_of(grants, [&](const auto& grant) {
    if (!grant.first.starts_with(prefix) || !lists(&grant.second, action)) return false;
    const std::string_view pattern = std::string_view(grant.first).substr(prefix.size());
    return (pattern.ends_with('*') && role.starts_with(pattern.substr(0, pattern.size() - 1))) ||
           (pattern.starts_with('*') && role.ends_with(pattern.substr(1)));
  });
}

bool is_granted(const controller::MetadataImage& image, const controller::TopicName& name,
                std::string_view role, std::string_view action, bool has_wildcards) {
  const std::string key = std::string(controller::kRolePolicy) + std::string(role);
  const std::string resource = controller::namespace_resource(name.tenant + "/" + name.name_space);
  if (lists(controller::find_policy(image, resource, key), action)) return true;
  const std::string kafka_name = name.kafka();
  const controller::TopicState* known = image.topic(kafka_name);
  const auto split = controller::split_partition_name(kafka_name);
  if (known == nullptr && split) known = image.topic(split->topic);
  if (known != nullptr && lists(controller::own_policy(*known, key), action)) return true;
  const auto early = known == nullptr ? controller::early_grants_of(kafka_name) : std::nullopt;
  if (early && lists(controller::find_policy(image, resource, early->prefix + std::string(role)), action))
    return true;
  if (!has_wildcards) return false;
  const controller::ConfigMap* general = controller::find_policies(image, resource);
  if (early && general != nullptr && is_granted_by_wildcard(*general, early->prefix, role, action))
    return true;
  const std::string own = std::string(controller::kPolicyProperty).append(controller::kRolePolicy);
  return (general != nullptr && is_granted_by_wildcard(*general, controller::kRolePolicy, role, action)) ||
         (known != nullptr && is_granted_by_wildcard(known->properties, own, role, action));
}

}  // namespace

StatusOr<std::string> Access::role_of(std::string_view token, TimeNs now_ns) const {
  if (is_open()) return std::string();
  if (key.empty()) return make_status(StatusCode::kUnauthenticated, "Authentication required");
  if (token.starts_with(kTokenPrefix)) token.remove_prefix(kTokenPrefix.size());
  return role_of_token(token, key, now_ns / kSecond_ns, {role_claim, audience_claim, audience});
}

bool Access::is_superuser(const controller::MetadataImage& image, std::string_view role) const {
  if (is_open() || !authorizes || users.contains(role)) return true;
  const std::string* changed = controller::find_policy(image, controller::kBrokersResource, "superUserRoles");
  const std::string& roles = changed != nullptr ? *changed : super_roles;
  for (const absl::string_view listed : absl::StrSplit(roles, ',', absl::SkipWhitespace())) {
    if (std::string(absl::StripAsciiWhitespace(listed)) == role) return true;
  }
  return false;
}

StatusOr<std::string> Access::role_of_user(std::string_view name_and_password) const {
  if (is_open()) return std::string();
  const std::size_t colon = name_and_password.find(':');
  const auto user = users.find(name_and_password.substr(0, colon));
  const bool holds = colon != std::string_view::npos && user != users.end() &&
                     user->second == name_and_password.substr(colon + 1);
  if (holds) return user->first;
  return make_status(StatusCode::kUnauthenticated, "Unknown user or invalid password");
}

StatusOr<std::string> Access::role_of_certificate(std::string_view subject) {
  constexpr std::string_view kCommonName = "CN=";
  std::size_t begin = 0;
  for (std::size_t at = 0; at <= subject.size(); ++at) {
    if (at == subject.size() || subject[at] == ',') {
      const std::string_view part = subject.substr(begin, at - begin);
      if (part.starts_with(kCommonName) && part != kCommonName)
        return std::string(part.substr(kCommonName.size()));
      begin = at + 1;
    } else if (subject[at] == '\\') {
      ++at;
    }
  }
  return make_status(StatusCode::kUnauthenticated, "Client unable to authenticate with TLS certificate");
}

bool Access::allows(const controller::MetadataImage& image, std::string_view topic, std::string_view role,
                    std::string_view action) const {
  if (is_superuser(image, role)) return true;
  const auto name = controller::parse_topic_name(topic);
  return name &&
         (administrates(image, name->tenant, role) || is_granted(image, *name, role, action, has_wildcards));
}

bool Access::administrates(const controller::MetadataImage& image, std::string_view tenant,
                           std::string_view role) const {
  return is_superuser(image, role) ||
         lists(controller::find_policy(image, controller::tenant_resource(tenant), "adminRoles"), role);
}

}  // namespace wt::broker
