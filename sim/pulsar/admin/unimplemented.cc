#include "sim/pulsar/admin/unimplemented.h"

#include <string>
#include <vector>

#include "sim/formats/http/path_pattern.h"
#include "sim/kernel/warnings.h"
#include "sim/pulsar/admin/route.h"

namespace wt::pulsar {
namespace {

// In a path, "*" matches one segment, "0x*" the name of a bundle and "**" the rest. A path with "**" gives
// way to every route.
struct Missing {
  std::string_view path;
  std::string_view subject;
};

constexpr Missing kMissing[] = {
    {"admin/v2/bookies/**", "bookies"},
    {"admin/v2/broker-stats/**", "broker statistics"},
    {"admin/v2/brokers/backlog-quota-check", "backlog quota checks on request"},
    {"admin/v2/brokers/internal-configuration", "the internal configuration"},
    {"admin/v2/brokers/shutdown", "shutting a broker down through the admin API"},
    {"admin/v2/brokers/*/*/ownedNamespaces", "bundle ownership"},
    {"admin/v2/clusters/*/failureDomains/*", "failure domains"},
    {"admin/v2/clusters/*/migrate", "cluster migration"},
    {"admin/v2/clusters/*/namespaceIsolationPolicies/**", "namespace isolation"},
    {"admin/v2/clusters/*/peers", "peer clusters"},
    {"admin/v2/metadata/**", "metadata migration"},
    {"admin/v2/namespaces/grantPermissionsOnTopics", "permissions in bulk"},
    {"admin/v2/namespaces/revokePermissionsOnTopics", "permissions in bulk"},
    {"admin/v2/namespaces/*/antiAffinity/*", "anti-affinity groups"},
    {"admin/v2/namespaces/*/*/allowedClusters", "geo-replication"},
    {"admin/v2/namespaces/*/*/allowedTopicPropertyKeysForMetrics", "custom metric labels"},
    {"admin/v2/namespaces/*/*/dispatcherPauseOnAckStatePersistent", "pausing the dispatcher"},
    {"admin/v2/namespaces/*/*/migration", "cluster migration"},
    {"admin/v2/namespaces/*/*/resourcegroup/*", "resource groups"},
    {"admin/v2/namespaces/*/*/scanOffloadedLedgers", "tiered storage"},
    {"admin/v2/namespaces/*/*/0x*", "operations on bundles"},
    {"admin/v2/namespaces/*/*/*/clearBacklog/**", "operations on bundles"},
    {"admin/v2/namespaces/*/*/*/split/**", "operations on bundles"},
    {"admin/v2/namespaces/*/*/*/topicHashPositions/**", "operations on bundles"},
    {"admin/v2/namespaces/*/*/*/unsubscribe/**", "operations on bundles"},
    {"admin/v2/persistent/*/*/*/backlog", "the backlog of an unloaded topic"},
    {"admin/v2/persistent/*/*/*/dispatcherPauseOnAckStatePersistent", "pausing the dispatcher"},
    {"admin/v2/persistent/*/*/*/getMessageIdByIndex", "broker entry metadata"},
    {"admin/v2/persistent/*/*/*/internal-info", "managed ledger metadata"},
    {"admin/v2/persistent/*/*/*/offload", "tiered storage"},
    {"admin/v2/persistent/*/*/*/shadowTopics", "shadow topics"},
    {"admin/v2/persistent/*/*/*/subscription/*/replicatedSubscriptionStatus", "geo-replication"},
    {"admin/v2/resource-quotas/**", "resource quotas"},
    {"admin/v2/resourcegroups/**", "resource groups"},
    {"admin/v2/worker/**", "Pulsar Functions"},
    {"admin/v2/worker-stats/**", "Pulsar Functions"},
    {"admin/v3/functions/**", "Pulsar Functions"},
    {"admin/v3/packages/**", "package management"},
    {"admin/v3/sinks/**", "connectors"},
    {"admin/v3/sources/**", "connectors"},
    {"admin/v3/transactions/**", "this route of the transaction API"},
    {"lookup/v2/topic/*/*/*/*/bundle", "operations on bundles"},
    {"topics/**", "producing over REST"},
    {"ws/**", "the WebSocket API"},
};

bool matches(std::string_view pattern, const std::vector<std::string>& path) {
  http::PathCaptures captures;
  return http::match_path(pattern, path, captures, {"persistent", "non-persistent"});
}

}  // namespace

std::string unimplemented_reason(std::string_view subject, const http::Request& request) {
  return "Wavetank does not implement " + std::string(subject) + " (" + request.method + " " +
         request.target.substr(0, request.target.find('?')) + ").";
}

http::Response refuse_unlike_pulsar(Kernel& kernel, std::string_view subject, const http::Request& request) {
  const std::string reason = unimplemented_reason(subject, request);
  warn(kernel, WarningKind::unimplemented, "Pulsar admin API: " + std::string(subject), reason);
  return refuse(501, reason);
}

std::string_view unimplemented_subject(const http::Request& request, bool is_routed) {
  const bool lists_bundle =
      request.method == "GET" && matches("admin/v2/non-persistent/*/*/0x*", request.path);
  if (lists_bundle || (is_routed && !request.parameter("bundle").empty())) return "operations on bundles";
  for (const Missing& missing : kMissing) {
    if (!(is_routed && missing.path.ends_with("**")) && matches(missing.path, request.path))
      return missing.subject;
  }
  return {};
}

}  // namespace wt::pulsar
