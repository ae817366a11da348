// Tenants, and the clusters that they may use.
#include "sim/formats/json/json_reader.h"
#include "sim/formats/json/json_writer.h"
#include "sim/pulsar/admin/admin.h"
#include "sim/pulsar/topics/addresses.h"
#include "sim/pulsar/topics/names.h"

namespace wt::pulsar {
namespace {

using controller::AlterPolicies;
using controller::cluster_resource;
using controller::tenant_resource;
using Action = AlterPolicies::Action;
using Outcome = AlterPolicies::Outcome;

Task<http::Response> list_tenants(Admin& admin, const Call&) {
  co_return json_reply(json_list(controller::policy_resources(admin.image(), tenant_resource(""))));
}

Task<http::Response> get_tenant(Admin& admin, const Call& call) {
  const controller::ConfigMap* found = controller::find_policies(admin.image(), tenant_resource(call["t"]));
  if (found == nullptr) co_return refuse(404, "Tenant does not exist");
  JsonWriter out;
  out.begin_object();
  for (const auto& [key, value] : *found) {
    // The tenants that exist from the start name the cluster by its default name.
    const bool is_renamed =
        key == "allowedClusters" && value == R"(["standalone"])" && !admin.knows_cluster("standalone");
    if (!key.empty()) out.name(key).raw(is_renamed ? json_list({admin.cluster_name()}) : value);
  }
  out.end_object();
  co_return json_reply(out.take());
}

// What is wrong with the clusters that a tenant may use, or nothing.
std::optional<std::string_view> fault_of_clusters(Admin& admin, const std::vector<std::string>& clusters) {
  if (clusters.empty()) return "Clusters cannot be empty or blank";
  for (const std::string& cluster : clusters) {
    if (!admin.knows_cluster(cluster)) return "Clusters do not exist";
  }
  return std::nullopt;
}

Task<http::Response> write_tenant(Admin& admin, const Call& call, Action action) {
  if (!is_valid_name(call["t"])) co_return refuse(412, "Tenant name is not valid");
  if (call.request.body.empty()) co_return refuse(412, "TenantInfo is null");
  const std::optional<json_text::Object> info = json_text::read_object(call.request.body);
  if (!info) co_return unreadable();
  AlterPolicies request;
  request.resource = tenant_resource(call["t"]);
  request.action = action == Action::create ? admin.creation_of(request.resource) : action;
  std::vector<std::string> clusters;
  for (const std::string_view key : {"adminRoles", "allowedClusters"}) {
    const auto given = info->find(key);
    if (given == info->end()) continue;
    const std::optional<std::vector<std::string>> list = json_text::read_list(given->second);
    if (!list) co_return unreadable();
    if (key == "allowedClusters") clusters = *list;
    request.changes[std::string(key)] = json_list(*list);
  }
  const std::int64_t most = admin.topics().settings().number("maxTenants");
  if (action == Action::create && most > 0 &&
      std::ssize(controller::policy_resources(admin.image(), tenant_resource(""))) >= most) {
    co_return refuse(412, "Exceed the maximum number of tenants");
  }
  if (const auto fault = fault_of_clusters(admin, clusters)) co_return refuse(412, *fault);
  const std::optional<AlterPolicies::Response> answer = co_await admin.change(request);
  if (!answer) co_return no_controller();
  if (answer->outcome == Outcome::exists) co_return refuse(409, "Tenant already exist");
  if (answer->outcome == Outcome::absent)
    co_return refuse(404, "Tenant " + std::string(call["t"]) + " not found");
  if (answer->outcome == Outcome::too_many) co_return refuse(412, "Exceed the maximum number of tenants");
  co_return done();
}

Task<http::Response> create_tenant(Admin& admin, const Call& call) {
  return write_tenant(admin, call, Action::create);
}
Task<http::Response> update_tenant(Admin& admin, const Call& call) {
  return write_tenant(admin, call, Action::change);
}

Task<http::Response> delete_tenant(Admin& admin, const Call& call) {
  if (call.flag("force")) {
    if (!admin.topics().settings().flag("forceDeleteTenantAllowed"))
      co_return refuse(405, "Broker doesn't allow forced deletion of tenants");
    const std::string prefix = controller::namespace_resource(std::string(call["t"]) + "/");
    const std::vector<std::string> names = controller::policy_resources(admin.image(), prefix);
    // As on a real broker, this needs `forceDeleteNamespaceAllowed` too.
    for (const std::string& name : names) {
      http::Request deletion = call.request;
      deletion.path = {"admin", "v2", "namespaces", std::string(call["t"]), name};
      http::Response response = co_await admin.ask_broker(admin.broker().id(), deletion);
      if (response.status >= 300) co_return response;
    }
  }
  AlterPolicies request;
  request.action = Action::remove;
  request.resource = tenant_resource(call["t"]);
  const std::optional<AlterPolicies::Response> answer = co_await admin.change(request);
  if (!answer) co_return no_controller();
  if (answer->outcome == Outcome::absent) co_return refuse(404, "Tenant doesn't exist");
  if (answer->outcome == Outcome::not_empty) co_return refuse(409, "The tenant still has active namespaces");
  co_return done();
}

// --- clusters: this one, and others that are written down and never reached ---

Task<http::Response> list_clusters(Admin& admin, const Call&) {
  std::vector<std::string> names = controller::policy_resources(admin.image(), cluster_resource(""));
  names.insert(names.begin(), admin.cluster_name());
  co_return json_reply(json_list(names));
}

Task<http::Response> get_cluster(Admin& admin, const Call& call) {
  JsonWriter out;
  out.begin_object();
  const controller::ConfigMap* found = controller::find_policies(admin.image(), cluster_resource(call["c"]));
  if (call["c"] == admin.cluster_name()) {
    const bool tls = admin.options().tls;
    out.member("serviceUrl", *http_url(admin.topics(), admin.broker().id(), tls));
    out.member("brokerServiceUrl", *pulsar_url(admin.topics(), admin.broker().id(), tls));
    if (const auto url = http_url(admin.topics(), admin.broker().id(), true))
      out.member("serviceUrlTls", *url);
    if (const auto url = pulsar_url(admin.topics(), admin.broker().id(), true))
      out.member("brokerServiceUrlTls", *url);
    out.member("brokerClientTlsEnabled", tls);
  } else if (found == nullptr) {
    co_return refuse(404, "Cluster does not exist");
  } else {
    for (const auto& [key, value] : *found) {
      if (!key.empty()) out.member(key, value);
    }
  }
  out.end_object();
  co_return json_reply(out.take());
}

Task<http::Response> write_cluster(Admin& admin, const Call& call, Action action) {
  if (!is_valid_name(call["c"])) co_return refuse(412, "Cluster name is not valid");
  AlterPolicies request;
  request.action = action;
  request.resource = cluster_resource(call["c"]);
  if (action != Action::remove) {
    const std::optional<json_text::Object> data = json_text::read_object(call.request.body);
    if (!data) co_return unreadable();
    for (const std::string_view key :
         {"serviceUrl", "serviceUrlTls", "brokerServiceUrl", "brokerServiceUrlTls", "proxyServiceUrl"}) {
      const auto given = data->find(key);
      if (given != data->end()) request.changes[std::string(key)] = given->second;
    }
  }
  const std::optional<AlterPolicies::Response> answer = co_await admin.change(request);
  if (!answer) co_return no_controller();
  if (answer->outcome == Outcome::exists) co_return refuse(409, "Cluster already exists");
  if (answer->outcome == Outcome::absent) co_return refuse(404, "Cluster does not exist");
  if (action == Action::remove) co_return done();
  co_return http::Response();
}

Task<http::Response> create_cluster(Admin& admin, const Call& call) {
  return write_cluster(admin, call, Action::create);
}
Task<http::Response> update_cluster(Admin& admin, const Call& call) {
  return write_cluster(admin, call, Action::change);
}
Task<http::Response> delete_cluster(Admin& admin, const Call& call) {
  return write_cluster(admin, call, Action::remove);
}

Task<http::Response> list_domains(Admin&, const Call&) {
  co_return json_reply("{}");
}

constexpr Route kTenantRoutes[] = {
    {"GET", "admin/v2/tenants", &list_tenants},
    {"GET", "admin/v2/tenants/*t", &get_tenant},
    {"PUT", "admin/v2/tenants/*t", &create_tenant},
    {"POST", "admin/v2/tenants/*t", &update_tenant},
    {"DELETE", "admin/v2/tenants/*t", &delete_tenant},
    {"GET", "admin/v2/clusters", &list_clusters, Partitions::itself, {}, Audience::everybody},
    {"GET", "admin/v2/clusters/*c", &get_cluster},
    {"PUT", "admin/v2/clusters/*c", &create_cluster},
    {"POST", "admin/v2/clusters/*c", &update_cluster},
    {"DELETE", "admin/v2/clusters/*c", &delete_cluster},
    {"GET", "admin/v2/clusters/*c/failureDomains", &list_domains},
};

}  // namespace

std::span<const Route> tenant_routes() {
  return kTenantRoutes;
}

}  // namespace wt::pulsar
