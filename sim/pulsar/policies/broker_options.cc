#include "sim/pulsar/policies/broker_options.h"

#include <algorithm>
#include "absl/strings/str_cat.h"
#include "sim/config/values.h"

namespace wt::pulsar {

bool has_certificate_provider(const std::map<std::string, std::string>& file) {
  const auto enabled = file.find("authenticationEnabled");
  const auto providers = file.find("authenticationProviders");
  return enabled != file.end() && enabled->second == "true" && providers != file.end() &&
         std::ranges::count(config::split_list(providers->second), kCertificateProvider) > 0;
}

void apply_broker_settings(const std::map<std::string, std::string>& file, broker::BrokerOptions& options) {
  const auto given = [&file](const char* name, const std::string& otherwise) {
    const auto found = file.find(name);
    return found == file.end() ? otherwise : found->second;
  };
  if (file.contains("defaultRetentionTimeInMinutes") || file.contains("defaultRetentionSizeInMB")) {
    options.pulsar_retention =
        absl::StrCat(R"({"retentionTimeInMinutes":)", given("defaultRetentionTimeInMinutes", "0"),
                     R"(,"retentionSizeInMB":)", given("defaultRetentionSizeInMB", "0"), "}");
  }
  broker::Access& access = options.access;
  // A key from the cluster's own options always comes with authorization.
  if (access.is_open() && given("authenticationEnabled", "") == "true") {
    access.key = given("tokenSecretKey", given("tokenPublicKey", ""));
    access.authorizes = given("authorizationEnabled", "") == "true";
  }
  access.takes_certificates = has_certificate_provider(file);
  if (access.is_open()) return;
  if (access.anonymous_role.empty()) access.anonymous_role = given("anonymousUserRole", "");
  access.super_roles = given("superUserRoles", "");
  access.has_wildcards = given("authorizationAllowWildcardsMatching", "") == "true";
  access.role_claim = given("tokenAuthClaim", access.role_claim);
  access.audience_claim = given("tokenAudienceClaim", "");
  access.audience = given("tokenAudience", "");
}

}  // namespace wt::pulsar
