// The Pulsar side of a broker process.
#include "sim/cluster/cluster.h"
#include "sim/cluster/pulsar_listeners.h"
#include "sim/kafka/security/authorizer.h"
#include "sim/network/http_client.h"
#include "sim/pulsar/admin/admin.h"
#include "sim/pulsar/border/kafka_clients.h"
#include "sim/pulsar/handlers/server.h"
#include "sim/pulsar/schemas/store.h"
#include "sim/pulsar/topics/hand_overs.h"
#include "sim/pulsar/transactions/transactions.h"

namespace wt::cluster {
namespace {

struct AdminRequest {
  HttpDestination destination;
  http::Request request;
  std::map<std::string, NodeId> nodes;  // by the part of a URL that names the port, such as ":8080/"
  std::function<void(StatusOr<http::Response>)> done;

  // Returns whether the response leads to another broker, which is then the destination.
  bool follow(const StatusOr<http::Response>& response) {
    if (!response.ok() || !response->headers.contains("Location")) return false;
    for (const auto& [port, node] : nodes) {
      if (response->headers.at("Location").find(port) == std::string::npos) continue;
      destination.to = node;
      return true;
    }
    return false;
  }
};

Task<void> send_admin_request(Process& process, Streams& streams, std::unique_ptr<AdminRequest> pending) {
  constexpr int kMostRedirects = 5;
  for (int redirects = 0;; ++redirects) {
    StatusOr<http::Response> response =
        co_await send_http_request(process, streams, pending->destination, pending->request);
    if (redirects < kMostRedirects && pending->follow(response)) continue;
    pending->done(std::move(response));
    co_return;
  }
}

class ExtraPulsarPort final : public ProcessPart, public Acceptor {
 public:
  ExtraPulsarPort(pulsar::PulsarServer& server, std::string listener)
      : server_(server), listener_(std::move(listener)) {}

  void on_accept(ByteStream stream) override { server_.accept(std::move(stream), listener_); }

 private:
  pulsar::PulsarServer& server_;
  std::string listener_;
};

}  // namespace

void Cluster::pulsar_admin_request(const std::string& method, const std::string& target,
                                   const std::string& body, DurationNs timeout_ns,
                                   std::function<void(StatusOr<http::Response>)> done) {
  Process* const sender = kernel_.process(operator_process_);
  WT_INVARIANT(sender != nullptr, "cluster.operator", "the cluster was not started");
  const auto first = std::ranges::find_if(
      brokers_, [this](const BrokerSlot& one) { return accepts(one.id) && !one.paused; });
  if (first == brokers_.end())
    return done(make_status(StatusCode::kUnavailable, "no broker accepts clients"));
  auto pending = std::make_unique<AdminRequest>();
  pending->destination = HttpDestination{operator_node_, first->node, kHttpService, timeout_ns};
  pending->request.method = method;
  pending->request.target = target;
  pending->request.headers["content-type"] = "application/json";
  pending->request.body = body;
  for (const BrokerSlot& one : brokers_) pending->nodes[":" + std::to_string(one.http_port) + "/"] = one.node;
  pending->done = std::move(done);
  sender->spawn(send_admin_request(*sender, streams_, std::move(pending)));
}

pulsar::Topics* Cluster::pulsar_topics(std::int32_t broker) const {
  const BrokerSlot* found = slot(broker);
  return found != nullptr && alive(*found) ? found->topics : nullptr;
}

void Cluster::start_pulsar(BrokerSlot& slot, Process& process) {
  pulsar::TopicsOptions topics;
  topics.auto_create_topics = options_.auto_create_topics;
  topics.settings.insert(options_.static_configs.begin(), options_.static_configs.end());
  topics.replication_factor = options_.single_replica ? 1 : std::min(3, options_.brokers);
  topics.metadata.from = slot.node;
  topics.metadata.to = metadata_node_;
  topics.metadata.timeout_ns = kSecond_ns;
  topics.metadata.broker = slot.id;
  topics.continuation = &continuation();
  topics.clock_lead_ns = &controls_.clock_lead_ns;
  topics.hand_overs = &process.emplace<pulsar::HandOvers>(process, *slot.broker, *slot.peers);
  topics.objects = topics.metadata;
  topics.objects.to = objects_node_;
  topics.is_main_tls = options_.security.tls();
  topics.certificate_subjects = &controls_.certificate_subjects;
  const std::vector<pulsar::Listener> extras = extra_pulsar_listeners(options_);
  for (std::size_t i = 0; i < extras.size(); ++i) {
    for (const BrokerSlot& other : brokers_) {
      const auto address = other.extra_listeners.find(pulsar::service_of(extras[i], i));
      if (address != other.extra_listeners.end())
        topics.extra_endpoints[{other.id, extras[i].id()}] = address->second;
    }
  }
  pulsar::ServerOptions server;
  server.max_connections = options_.max_connections;
  server.max_message_bytes = options_.max_pulsar_message_bytes;
  server.keep_alive_ns = options_.pulsar_keep_alive_ns;
  server.strict_entry_format = options_.strict_entry_format;
  // The engine Ursa knows no clients by topic.
  if (!options_.ursa) slot.broker->traffic().turn_on();
  auto& loaded = process.emplace<pulsar::Topics>(process, calls_, *slot.broker, topics);
  slot.topics = &loaded;
  process.emplace<pulsar::Transactions>(process, loaded, *slot.peers, options_.brokers);
  pulsar::SchemaPolicy policy;
  policy.strategy = pulsar::strategy_from_name(options_.schema_compatibility_strategy);
  policy.auto_update = options_.schema_auto_update;
  policy.validation_enforced = options_.schema_validation_enforced;
  if (options_.apache_schema_rules) policy.rules = pulsar::SchemaRules::apache;
  if (options_.documented_schema_rules) policy.rules = pulsar::SchemaRules::documented;
  auto& schemas =
      process.emplace<pulsar::SchemaStore>(process, calls_, topics.metadata, *slot.broker, policy);
  process.emplace<pulsar::KafkaClientRules>(loaded);
  pulsar::AdminOptions admin;
  admin.tls = topics.is_main_tls;
  auto& handler = process.emplace<pulsar::Admin>(process, loaded, schemas, *slot.peers, admin);
  auto& listener = process.emplace<pulsar::PulsarServer>(process, loaded, schemas, handler, server);
  streams_.listen(slot.node, process, listener, Service::pulsar);
  HttpHandler& routes = with_registry_routes(slot, process, handler);
  HttpServerOptions http;
  http.port.tls = topics.is_main_tls;
  http.own_name = slot.host;
  if (const std::int64_t most = loaded.settings().number("maxHttpServerConnections"); most > 0)
    http.max_connections = static_cast<std::size_t>(most);
  auto& web = process.emplace<HttpServer>(process, streams_, routes, http);
  streams_.listen(slot.node, process, web, kHttpService);
  for (std::size_t i = 0; i < extras.size(); ++i) {
    http.port = {extras[i].name, extras[i].tls};
    Acceptor& port =
        extras[i].is_web
            ? static_cast<Acceptor&>(process.emplace<HttpServer>(process, streams_, routes, http))
            : process.emplace<ExtraPulsarPort>(listener, extras[i].name);
    streams_.listen(slot.node, process, port, pulsar::service_of(extras[i], i));
  }
}

}  // namespace wt::cluster
