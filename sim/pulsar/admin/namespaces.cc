// Namespaces: which there are, what is in them, who may do what there.
#include "sim/controller/events.h"
#include "sim/controller/names.h"
#include "sim/formats/json/json_reader.h"
#include "sim/formats/json/json_writer.h"
#include "sim/pulsar/admin/admin.h"
#include "sim/pulsar/admin/policy_checks.h"
#include "sim/pulsar/policies/policies.h"
#include "sim/pulsar/topics/names.h"
#include "sim/pulsar/topics/topic_list.h"

namespace wt::pulsar {
namespace {

using controller::AlterPolicies;
using controller::namespace_resource;
using Action = AlterPolicies::Action;
using Outcome = AlterPolicies::Outcome;

constexpr std::string_view kBundles = "bundles";
constexpr std::int64_t kDefaultBundles = 4;
constexpr std::int64_t kMostBundles = 1'024;
constexpr std::string_view kAbsent = "Namespace does not exist";

Task<http::Response> list_namespaces(Admin& admin, const Call& call) {
  const std::string tenant(call["t"]);
  if (controller::find_policies(admin.image(), controller::tenant_resource(tenant)) == nullptr)
    co_return refuse(404, "Tenant not found");
  JsonWriter out;
  out.begin_list();
  for (const std::string& name :
       controller::policy_resources(admin.image(), namespace_resource(tenant + "/")))
    out.value(tenant + "/" + name);
  out.end_list();
  co_return json_reply(out.take());
}

// The ranges of hashes that a namespace is cut into. Here they mean nothing.
std::string describe_bundles(const controller::ConfigMap& policies) {
  const auto found = policies.find(kBundles);
  const std::int64_t count = found == policies.end()
                                 ? kDefaultBundles
                                 : json_text::to_number(found->second).value_or(kDefaultBundles);
  static constexpr char kDigits[] = "0123456789abcdef";
  JsonWriter out;
  out.begin_object().name("boundaries").begin_list();
  for (std::int64_t i = 0; i <= count; ++i) {
    const std::int64_t at = i == count ? 0xffffffff : i * 0x1'0000'0000 / count;
    std::string text = "0x";
    for (int shift = 28; shift >= 0; shift -= 4) text += kDigits[(at >> shift) & 15];
    out.value(text);
  }
  out.end_list().member("numBundles", count).end_object();
  return out.take();
}

// {"alice":["produce"]} of policies such as "role/alice".
std::string describe_roles(const controller::ConfigMap& policies, std::string_view prefix) {
  JsonWriter out;
  out.begin_object();
  for (const auto& [key, value] : policies) {
    if (key.starts_with(prefix)) out.name(std::string_view(key).substr(prefix.size())).raw(value);
  }
  out.end_object();
  return out.take();
}

Task<http::Response> get_namespace(Admin& admin, const Call& call) {
  const auto* policies = controller::find_policies(admin.image(), namespace_resource(call.name_space()));
  if (policies == nullptr) co_return refuse(404, kAbsent);
  JsonWriter out;
  out.begin_object().name("auth_policies").begin_object();
  out.name("namespace_auth").raw(describe_roles(*policies, controller::kRolePolicy));
  out.name("destination_auth").raw("{}");
  out.name("subscription_auth_roles").raw(describe_roles(*policies, kSubscriptionRolePolicy)).end_object();
  out.name("bundles").raw(describe_bundles(*policies));
  describe_policies(*policies, admin.cluster_name(), out);
  out.member("deleted", false).member("migrated", false).end_object();
  co_return json_reply(out.take());
}

Task<http::Response> create_namespace(Admin& admin, const Call& call) {
  if (!is_valid_name(call["n"])) co_return refuse(412, "Namespace name is not valid");
  AlterPolicies request;
  request.resource = namespace_resource(call.name_space());
  request.action = admin.creation_of(request.resource);
  const std::int64_t most = admin.topics().settings().number("maxNamespacesPerTenant");
  const std::string of_tenant = namespace_resource(std::string(call["t"]) + "/");
  if (most > 0 && std::ssize(controller::policy_resources(admin.image(), of_tenant)) >= most)
    co_return refuse(412, "Exceed the maximum number of namespace in tenant :" + std::string(call["t"]));
  const std::int64_t usual = admin.topics().settings().number("defaultNumberOfNamespaceBundles");
  if (usual != kDefaultBundles)
    request.changes[std::string(kBundles)] = std::to_string(std::clamp<std::int64_t>(usual, 1, kMostBundles));
  if (!call.request.body.empty() && call.request.body != "null") {
    const std::optional<json_text::Object> given = json_text::read_object(call.request.body);
    if (!given) co_return unreadable();
    if (const auto bundles = given->find(kBundles); bundles != given->end()) {
      const std::optional<json_text::Object> data = json_text::read_object(bundles->second);
      const auto count = data ? data->find("numBundles") : json_text::Object::const_iterator();
      const auto number = data && count != data->end() ? json_text::to_number(count->second) : std::nullopt;
      if (!number || *number < 1 || *number > kMostBundles)
        co_return refuse(412,
                         "Invalid number of bundles. Number of bundles has to be in the range of (0, 2^32].");
      request.changes[std::string(kBundles)] = std::to_string(*number);
    }
    if (auto refusal = take_description(admin, *given, request.changes)) co_return std::move(*refusal);
  }
  const std::optional<AlterPolicies::Response> answer = co_await admin.change(request);
  if (!answer) co_return no_controller();
  if (answer->outcome == Outcome::exists) co_return refuse(409, "Namespace already exists");
  if (answer->outcome == Outcome::no_tenant) co_return refuse(404, "Tenant does not exist");
  if (answer->outcome == Outcome::too_many)
    co_return refuse(412, "Exceed the maximum number of namespace in tenant");
  co_return done();
}

Task<http::Response> delete_namespace(Admin& admin, const Call& call) {
  if (call.flag("force")) {
    if (!admin.topics().settings().flag("forceDeleteNamespaceAllowed"))
      co_return refuse(405, "Broker doesn't allow forced deletion of namespaces");
    controller::DeleteTopics topics;
    admin.image().for_each_topic([&](const controller::TopicState& topic) {
      const auto name = controller::parse_topic_name(topic.name);
      if (name && name->tenant + "/" + name->name_space == call.name_space() &&
          !controller::is_internal_topic(topic.name))
        topics.topics.emplace_back().topic_id = topic.topic_id;
    });
    observe(admin.process().kernel(), events::TopicDeletion{topics});
    const auto deleted = co_await admin.change(topics);
    if (!deleted) co_return no_controller();
  }
  AlterPolicies request;
  request.action = Action::remove;
  request.resource = namespace_resource(call.name_space());
  const std::optional<AlterPolicies::Response> answer = co_await admin.change(request);
  if (!answer) co_return no_controller();
  if (answer->outcome == Outcome::absent)
    co_return refuse(404, "Namespace " + call.name_space() + " does not exist.");
  if (answer->outcome == Outcome::not_empty) co_return refuse(409, "Cannot delete non empty namespace");
  co_return done();
}

Task<http::Response> get_topics(Admin& admin, const Call& call) {
  if (controller::find_policies(admin.image(), namespace_resource(call.name_space())) == nullptr)
    co_return refuse(404, kAbsent);
  const std::string_view mode = call.request.parameter("mode");
  std::vector<std::string> names;
  if (mode != "NON_PERSISTENT") names = pulsar::list_topics(admin.image(), call.name_space(), nullptr);
  if (mode == "NON_PERSISTENT" || mode == "ALL") {
    // Of those that are in memory a broker knows its own.
    const std::vector<std::string> own = admin.topics().in_memory_topics(call.name_space());
    names.insert(names.end(), own.begin(), own.end());
  }
  co_return json_reply(json_list(names));
}

Task<http::Response> list_partitioned_topics(Admin& admin, const Call& call) {
  if (controller::find_policies(admin.image(), namespace_resource(call.name_space())) == nullptr)
    co_return refuse(404, kAbsent);
  co_return json_reply(json_list(partitioned_topics_of(admin.image(), call.name_space())));
}

Task<http::Response> list_partitioned_in_memory(Admin& admin, const Call& call) {
  const auto* policies = controller::find_policies(admin.image(), namespace_resource(call.name_space()));
  if (policies == nullptr) co_return refuse(404, kAbsent);
  std::vector<std::string> names;
  for (const auto& [key, count] : *policies) {
    if (key.starts_with(kInMemoryPolicy))
      names.push_back("non-persistent://" + call.name_space() + "/" + key.substr(kInMemoryPolicy.size()));
  }
  co_return json_reply(json_list(names));
}

// Each broker knows those that it serves.
Task<http::Response> list_in_memory(Admin& admin, const Call& call) {
  if (controller::find_policies(admin.image(), namespace_resource(call.name_space())) == nullptr)
    co_return refuse(404, kAbsent);
  std::vector<std::string> names = admin.topics().in_memory_topics(call.name_space());
  const std::vector<controller::BrokerId> brokers = admin.image().active_brokers();
  for (const controller::BrokerId broker : brokers) {
    if (call.from_broker || broker == admin.broker().id()) continue;
    const http::Response answer = co_await admin.ask_broker(broker, call.request);
    const auto more = json_text::read_list(answer.body);
    if (!more) co_return answer;
    names.insert(names.end(), more->begin(), more->end());
  }
  co_return json_reply(json_list(names));
}

Task<http::Response> get_bundles(Admin& admin, const Call& call) {
  const auto* policies = controller::find_policies(admin.image(), namespace_resource(call.name_space()));
  if (policies == nullptr) co_return refuse(404, kAbsent);
  co_return json_reply(describe_bundles(*policies));
}

// --- roles ---

Task<http::Response> list_roles(Admin& admin, const Call& call, std::string_view prefix) {
  const auto* policies = controller::find_policies(admin.image(), namespace_resource(call.name_space()));
  if (policies == nullptr) co_return refuse(404, kAbsent);
  co_return json_reply(describe_roles(*policies, prefix));
}
Task<http::Response> get_roles(Admin& admin, const Call& call) {
  return list_roles(admin, call, controller::kRolePolicy);
}
Task<http::Response> get_subscription_roles(Admin& admin, const Call& call) {
  return list_roles(admin, call, kSubscriptionRolePolicy);
}

Task<http::Response> write_policy(Admin& admin, const Call& call, std::string key,
                                  std::optional<std::string> value) {
  AlterPolicies request;
  request.resource = namespace_resource(call.name_space());
  request.changes[std::move(key)] = std::move(value);
  const std::optional<AlterPolicies::Response> answer = co_await admin.change(request);
  if (!answer) co_return no_controller();
  if (answer->outcome == Outcome::absent) co_return refuse(404, kAbsent);
  co_return done();
}

Task<http::Response> grant_role(Admin& admin, const Call& call) {
  const std::optional<std::vector<std::string>> actions = json_text::read_list(call.request.body);
  if (!actions) co_return unreadable();
  http::Response response = co_await write_policy(
      admin, call, std::string(controller::kRolePolicy) + std::string(call["r"]), json_list(*actions));
  co_return response;
}

Task<http::Response> revoke_role(Admin& admin, const Call& call) {
  return write_policy(admin, call, std::string(controller::kRolePolicy) + std::string(call["r"]),
                      std::nullopt);
}

Task<http::Response> grant_subscription(Admin& admin, const Call& call) {
  const std::optional<std::vector<std::string>> roles = json_text::read_list(call.request.body);
  if (!roles) co_return unreadable();
  http::Response response = co_await write_policy(
      admin, call, std::string(kSubscriptionRolePolicy) + std::string(call["s"]), json_list(*roles));
  co_return response;
}

Task<http::Response> revoke_subscription(Admin& admin, const Call& call) {
  const std::string key = std::string(kSubscriptionRolePolicy) + std::string(call["s"]);
  const std::string* now = controller::find_policy(admin.image(), namespace_resource(call.name_space()), key);
  std::vector<std::string> roles;
  if (now != nullptr) roles = json_text::read_list(*now).value_or(roles);
  std::erase(roles, call["r"]);
  http::Response response = co_await write_policy(admin, call, key, json_list(roles));
  co_return response;
}

// --- topics of a namespace, closed and opened again ---

Task<http::Response> unload_all(Admin& admin, const Call& call) {
  if (controller::find_policies(admin.image(), namespace_resource(call.name_space())) == nullptr)
    co_return refuse(404, kAbsent);
  const std::string_view bundle = call["b"];
  if (!bundle.empty() && (!bundle.starts_with("0x") || bundle.find("_0x") == std::string_view::npos))
    co_return refuse(412, "Invalid bundle range: " + std::string(bundle));
  std::vector<controller::MoveLeader> moves;
  admin.image().for_each_topic([&](const controller::TopicState& topic) {
    const auto name = controller::parse_topic_name(topic.name);
    if (!name || name->tenant + "/" + name->name_space != call.name_space()) return;
    if (controller::is_internal_topic(topic.name)) return;
    for (std::int32_t number = 0; number < topic.partition_count(); ++number) {
      controller::MoveLeader& move = moves.emplace_back();
      move.topic_id = topic.topic_id;
      move.partition = number;
      move.reopen = true;
    }
  });
  for (const controller::MoveLeader& move : moves) {
    const auto moved = co_await admin.change(move);
    if (!moved) co_return no_controller();
  }
  co_return done();
}

constexpr Route kNamespaceRoutes[] = {
    {"GET", "admin/v2/namespaces/*t", &list_namespaces},
    {"GET", "admin/v2/namespaces/*t/*n", &get_namespace},
    {"PUT", "admin/v2/namespaces/*t/*n", &create_namespace},
    {"DELETE", "admin/v2/namespaces/*t/*n", &delete_namespace},
    {"GET", "admin/v2/namespaces/*t/*n/topics", &get_topics, Partitions::itself, "", Audience::clients},
    {"GET", "admin/v2/namespaces/*t/*n/bundles", &get_bundles},
    {"GET", "admin/v2/namespaces/*t/*n/permissions", &get_roles},
    {"GET", "admin/v2/namespaces/*t/*n/permissions/subscription", &get_subscription_roles},
    {"POST", "admin/v2/namespaces/*t/*n/permissions/*r", &grant_role},
    {"DELETE", "admin/v2/namespaces/*t/*n/permissions/*r", &revoke_role},
    {"POST", "admin/v2/namespaces/*t/*n/permissions/subscription/*s", &grant_subscription},
    {"DELETE", "admin/v2/namespaces/*t/*n/permissions/*s/*r", &revoke_subscription},
    {"PUT", "admin/v2/namespaces/*t/*n/unload", &unload_all},
    {"PUT", "admin/v2/namespaces/*t/*n/*b/unload", &unload_all},
    {"GET", "admin/v2/persistent/*t/*n", &get_topics, Partitions::itself, "", Audience::clients},
    {"GET", "admin/v2/persistent/*t/*n/partitioned", &list_partitioned_topics, Partitions::itself, "",
     Audience::clients},
    {"GET", "admin/v2/non-persistent/*t/*n", &list_in_memory, Partitions::itself, "", Audience::clients},
    {"GET", "admin/v2/non-persistent/*t/*n/partitioned", &list_partitioned_in_memory, Partitions::itself, "",
     Audience::clients},
};

}  // namespace

std::span<const Route> namespace_routes() {
  return kNamespaceRoutes;
}

}  // namespace wt::pulsar
