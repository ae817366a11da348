// Brokers: which there are, whether they live, where they serve a topic, what they count.
#include "absl/strings/str_replace.h"
#include "sim/controller/names.h"
#include "sim/formats/json/json_writer.h"
#include "sim/pulsar/admin/admin.h"
#include "sim/pulsar/topics/addresses.h"

namespace wt::pulsar {
namespace {

using controller::AlterPolicies;

std::vector<std::string> active_addresses(Admin& admin) {
  std::vector<std::string> addresses;
  for (const controller::BrokerId id : admin.image().active_brokers()) {
    if (std::optional<std::string> address = http_address(admin.topics(), id))
      addresses.push_back(std::move(*address));
  }
  return addresses;
}

Task<http::Response> list_brokers(Admin& admin, const Call&) {
  co_return json_reply(json_list(active_addresses(admin)));
}

// The one that decides about loads; here it decides nothing.
Task<http::Response> get_leader(Admin& admin, const Call&) {
  const std::vector<controller::BrokerId> active = admin.image().active_brokers();
  const controller::BrokerId leader = active.empty() ? admin.broker().id() : active.front();
  JsonWriter out;
  out.begin_object();
  out.member("serviceUrl", http_url(admin.topics(), leader, admin.options().tls).value_or(""));
  out.member("brokerId", http_address(admin.topics(), leader).value_or("")).end_object();
  co_return json_reply(out.take());
}

Task<http::Response> get_version(Admin& admin, const Call&) {
  co_return json_reply(admin.options().version);
}

Task<http::Response> get_health(Admin&, const Call&) {
  co_return json_reply("ok");
}

// --- settings ---

Task<http::Response> list_settings(Admin&, const Call&) {
  JsonWriter out;
  out.begin_list();
  for (const SettingDef& def : setting_defs()) {
    if (def.is_dynamic()) out.value(def.name);
  }
  out.end_list();
  co_return json_reply(out.take());
}

// Only the settings with an effect have a value that holds.
Task<http::Response> get_runtime_settings(Admin& admin, const Call&) {
  const BrokerSettings settings = admin.topics().settings();
  JsonWriter out;
  out.begin_object();
  for (const SettingDef& def : setting_defs()) {
    if (def.name == "allowAutoTopicCreation" && settings.given(def.name) == nullptr) {
      out.member(def.name, admin.topics().options().auto_create_topics ? "true" : "false");
    } else if (def.name == "tokenSecretKey") {
      continue;
    } else if (def.has_effect() || settings.given(def.name) != nullptr) {
      out.member(def.name, settings.text(def.name));
    }
  }
  out.end_object();
  co_return json_reply(out.take());
}

Task<http::Response> get_settings(Admin& admin, const Call&) {
  JsonWriter out;
  out.begin_object();
  for (const auto& [key, value] : *controller::find_policies(admin.image(), controller::kBrokersResource)) {
    if (!key.empty()) out.member(key, value);
  }
  out.end_object();
  co_return json_reply(out.take());
}

Task<http::Response> write_setting(Admin& admin, const Call& call, std::optional<std::string> value) {
  const SettingDef* def = find_setting(call["k"]);
  if (def == nullptr || !def->is_dynamic()) {
    co_return refuse(412,
                     std::string("Can't ") + (value ? "update" : "delete") + " non-dynamic configuration");
  }
  std::optional<std::string> warning = value ? setting_warning(*def, *value) : std::nullopt;
  // A real broker stores a value of the wrong type as well.
  if (value && !warning) warning = setting_error(*def, *value);
  if (warning) {
    const Status status =
        warn_or_refuse(admin.process().kernel(), WarningKind::ignored_setting, def->name, *warning);
    if (!status.ok()) co_return refuse(412, message_of(status));
  }
  AlterPolicies request;
  request.resource = controller::kBrokersResource;
  request.changes[std::string(call["k"])] = std::move(value);
  const std::optional<AlterPolicies::Response> answer = co_await admin.change(request);
  if (!answer) co_return no_controller();
  co_return http::Response();
}

Task<http::Response> set_setting(Admin& admin, const Call& call) {
  return write_setting(admin, call, std::string(call["v"]));
}
Task<http::Response> remove_setting(Admin& admin, const Call& call) {
  return write_setting(admin, call, std::nullopt);
}

// --- where a topic is served ---

Task<http::Response> look_up(Admin& admin, const Call& call) {
  const std::string name_space = controller::namespace_resource(call.name_space());
  if (controller::find_policies(admin.image(), name_space) == nullptr)
    co_return refuse(404, "Namespace not found");
  const TopicPlace place = find_topic(admin.image(), call.topic());
  if (place.standing == TopicStanding::bad_name) co_return refuse(412, "Topic name is not valid");
  const auto is_known = [&admin](std::string_view name) {
    return !lookup_urls(admin.topics(), admin.broker().id(), name).empty();
  };
  std::string_view listener = call.request.parameter("listenerName");
  if (!listener.empty() && !is_known(listener))
    co_return refuse(500, "the broker do not have " + std::string(listener) + " listener");
  if (listener.empty() && is_known(call.request.port.listener)) listener = call.request.port.listener;
  // A topic that does not exist is made where somebody first uses it: here.
  std::int32_t owner = admin.broker().id();
  if (place.topic != nullptr && place.partition < place.topic->partition_count())
    owner = place.topic->partition(place.partition)->leader;
  if (place.standing == TopicStanding::in_memory) owner = owner_in_memory(admin.image(), call.topic());
  const BrokerUrls urls = lookup_urls(admin.topics(), owner, listener);
  if (urls.empty()) co_return refuse(503, "No broker serves " + call.topic() + " now");
  // Some clients read the addresses for TLS whether there are any or not.
  JsonWriter out;
  out.begin_object();
  out.member("brokerUrl", urls.plain.value_or(""));
  if (urls.tls) out.member("brokerUrlTls", *urls.tls);
  for (const bool tls : {false, true}) {
    if (const auto web = http_url(admin.topics(), owner, tls))
      out.member(tls ? "httpUrlTls" : "httpUrl", *web);
  }
  out.member("nativeUrl", urls.plain ? *urls.plain : *urls.tls);
  out.member("brokerUrlSsl", urls.tls.value_or("")).end_object();
  co_return json_reply(out.take());
}

// --- what is counted, for Prometheus ---

// Adds the series of the topics that Pulsar clients or administrators have used on this broker.
void add_topic_metrics(Admin& admin, std::string& body) {
  std::map<std::string, std::string> series;
  for (const auto& [key, partition] : admin.broker().partitions()) {
    const controller::TopicState* state = admin.image().topic(partition->identity().topic);
    const TopicPtr topic =
        state == nullptr ? nullptr : admin.topics().loaded(state->topic_id, partition->identity().index);
    const auto name = controller::parse_topic_name(partition->identity().topic);
    if (topic == nullptr || !topic->is_open() || !name) continue;
    const std::string labels = "cluster=\"" + admin.cluster_name() + "\",namespace=\"" + name->tenant + "/" +
                               name->name_space + "\",topic=\"" + topic->name() + "\"";
    const auto add = [&](const std::string& metric, const std::string& more, std::int64_t value) {
      series[metric] += metric + "{" + labels + more + "} " + std::to_string(value) + "\n";
    };
    const TopicStats stats = admin.stats_of(*topic);
    std::int64_t backlog = 0;
    std::int64_t consumers = 0;
    for (const auto& [subscription, its] : stats.subscriptions) {
      const std::string label =
          ",subscription=\"" +
          absl::StrReplaceAll(subscription, {{"\\", "\\\\"}, {"\"", "\\\""}, {"\n", "\\n"}}) + "\"";
      add("pulsar_subscription_back_log", label, its.backlog);
      add("pulsar_subscription_delayed", label, its.delayed);
      add("pulsar_subscription_unacked_messages", label, its.unacked);
      add("pulsar_out_messages_total", label, its.sent.total.messages);
      backlog += its.backlog;
      consumers += std::ssize(its.consumers);
    }
    add("pulsar_msg_backlog", "", backlog);
    add("pulsar_consumers_count", "", consumers);
    add("pulsar_producers_count", "", std::ssize(stats.producers));
    add("pulsar_subscriptions_count", "", std::ssize(stats.subscriptions));
    add("pulsar_storage_size", "", stats.storage_bytes);
    add("pulsar_in_messages_total", "", stats.in.total.messages);
  }
  for (const auto& [metric, lines] : series)
    body += "# TYPE " + metric + (metric.ends_with("_total") ? " counter\n" : " gauge\n") + lines;
}

Task<http::Response> get_metrics(Admin& admin, const Call&) {
  std::map<std::string, std::int64_t> led;
  for (const auto& [key, partition] : admin.broker().partitions()) {
    const auto name = controller::parse_topic_name(partition->identity().topic);
    if (name && partition->role() == broker::Role::leader) ++led[name->tenant + "/" + name->name_space];
  }
  http::Response response;
  response.content_type = "text/plain; version=0.0.4; charset=utf-8";
  response.body = "# TYPE pulsar_topics_count gauge\n";
  for (const auto& [name_space, count] : led) {
    response.body += "pulsar_topics_count{cluster=\"" + admin.cluster_name() + "\",namespace=\"" +
                     name_space + "\"} " + std::to_string(count) + "\n";
  }
  if (admin.topics().settings().flag("exposeTopicLevelMetricsInPrometheus"))
    add_topic_metrics(admin, response.body);
  co_return response;
}

constexpr Route kBrokerRoutes[] = {
    {"GET", "admin/v2/brokers", &list_brokers},
    {"GET", "admin/v2/brokers/leaderBroker", &get_leader},
    {"GET", "admin/v2/brokers/version", &get_version, Partitions::itself, {}, Audience::everybody},
    {"GET", "admin/v2/brokers/health", &get_health},
    {"GET", "admin/v2/brokers/ready", &get_health, Partitions::itself, {}, Audience::everybody},
    {"GET", "admin/v2/brokers/configuration", &list_settings},
    {"GET", "admin/v2/brokers/configuration/runtime", &get_runtime_settings},
    {"GET", "admin/v2/brokers/configuration/values", &get_settings},
    {"POST", "admin/v2/brokers/configuration/*k/*v", &set_setting},
    {"DELETE", "admin/v2/brokers/configuration/*k", &remove_setting},
    {"GET", "admin/v2/brokers/*c", &list_brokers},
    {"GET", "lookup/v2/topic/persistent/*t/*n/*x", &look_up, Partitions::itself, {}, Audience::clients},
    {"GET", "lookup/v2/destination/persistent/*t/*n/*x", &look_up, Partitions::itself, {}, Audience::clients},
    {"GET", "metrics", &get_metrics, Partitions::itself, {}, Audience::everybody},
};

}  // namespace

std::span<const Route> broker_routes() {
  return kBrokerRoutes;
}

}  // namespace wt::pulsar
