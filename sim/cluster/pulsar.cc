// The Pulsar side of a broker process.
#include "sim/cluster/cluster.h"
#include "sim/pulsar/admin/admin.h"
#include "sim/pulsar/handlers/server.h"
#include "sim/pulsar/schemas/store.h"
#include "sim/pulsar/transactions/transactions.h"

namespace wt::cluster {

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
  topics.objects = topics.metadata;
  topics.objects.to = objects_node_;
  pulsar::ServerOptions server;
  server.max_connections = options_.max_connections;
  server.watcher = &pulsar_watcher_;
  server.max_message_bytes = options_.max_pulsar_message_bytes;
  server.keep_alive_ns = options_.pulsar_keep_alive_ns;
  server.tls = options_.security.tls();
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
  auto& listener = process.emplace<pulsar::PulsarServer>(process, loaded, schemas, server);
  streams_.listen(slot.node, process, listener, Service::pulsar);
  pulsar::AdminOptions admin;
  admin.tls = server.tls;
  auto& handler = process.emplace<pulsar::Admin>(process, loaded, schemas, *slot.peers, admin);
  HttpHandler& routes = with_registry_routes(slot, process, handler);
  HttpServerOptions http;
  if (const std::int64_t most = loaded.settings().number("maxHttpServerConnections"); most > 0)
    http.max_connections = static_cast<std::size_t>(most);
  auto& web = process.emplace<HttpServer>(process, streams_, routes, http);
  streams_.listen(slot.node, process, web, kHttpService);
}

}  // namespace wt::cluster
