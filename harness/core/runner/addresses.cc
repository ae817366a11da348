#include "harness/core/runner/addresses.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "harness/core/simulation/controller_listeners.h"
#include "sim/cluster/controller_ports.h"
#include "sim/cluster/security_listeners.h"
#include "sim/cluster/security_tokens.h"

namespace wt::harness {
namespace {

std::string host_and_port(const std::vector<ListenerAddress>& listeners, std::size_t index) {
  return index < listeners.size() ? absl::StrCat(listeners[index].host, ":", listeners[index].port) : "";
}

void add_to_list(std::string& list, const std::string& address) {
  if (!address.empty()) absl::StrAppend(&list, list.empty() ? "" : ",", address);
}

std::string with_scheme(const char* scheme, const std::string& address) {
  return address.empty() ? "" : absl::StrCat(scheme, "://", address);
}

}  // namespace

ClientAddresses client_addresses(const SimulatedCluster& simulated, const cluster::ClusterOptions& options,
                                 const std::vector<ListenerAddress>& listeners) {
  const auto brokers = static_cast<std::size_t>(options.brokers);
  ClientAddresses out;
  std::string pulsar_servers;
  for (std::size_t i = 0; i < brokers; ++i) {
    BrokerAddress& broker = out.brokers.emplace_back();
    broker.broker = simulated.broker_of(i);
    broker.address = host_and_port(listeners, i);
    if (options.pulsar) {
      broker.pulsar = host_and_port(listeners, brokers + i);
      broker.admin = host_and_port(listeners, 2 * brokers + i);
    }
    add_to_list(out.bootstrap, broker.address);
    add_to_list(pulsar_servers, broker.pulsar);
  }
  const bool tls = options.security.tls();
  const char* const web = tls ? "https" : "http";
  out.pulsar_url = with_scheme(tls ? "pulsar+ssl" : "pulsar", pulsar_servers);
  if (brokers > 0) out.admin_url = with_scheme(web, out.brokers.front().admin);
  if (options.registry)
    out.registry_url = with_scheme(web, host_and_port(listeners, (options.pulsar ? 3 : 1) * brokers));
  return out;
}

cluster::json::object describe_addresses(const SimulatedCluster& simulated,
                                         const cluster::ClusterOptions& options,
                                         const std::vector<ListenerAddress>& listeners) {
  const ClientAddresses addresses = client_addresses(simulated, options, listeners);
  cluster::json::object out;
  out["kafka"] = addresses.bootstrap;
  out["pulsar"] = addresses.pulsar_url;
  out["admin"] = addresses.admin_url;
  if (options.replicated) out["pulsar_closed"] = kPulsarIsClosed;
  out["registry"] = addresses.registry_url;
  cluster::json::array brokers;
  for (const BrokerAddress& broker : addresses.brokers)
    brokers.emplace_back(cluster::json::object{{"id", broker.broker}, {"address", broker.address}});
  out["brokers"] = std::move(brokers);
  if (cluster::first_controller_port(options)) {
    std::string controllers;
    for (std::size_t i = first_controller_listener(simulated); i < listeners.size(); ++i)
      add_to_list(controllers, host_and_port(listeners, i));
    out["controllers"] = controllers;
  }

  const std::vector<cluster::ListenerConfig> configs = cluster::listeners_of(options.security).value();
  if (configs.front().protocol != cluster::SecurityProtocol::plaintext)
    out["security_protocol"] = std::string(cluster::protocol_name(configs.front().protocol));
  if (cluster::has_token_endpoint(options.security))
    out["oauth_token_url"] = addresses.registry_url + std::string(cluster::kTokenPath);
  if (listeners.empty()) return out;
  cluster::json::object of_pulsar;
  for (std::size_t number = 0; number < simulated.pulsar_listeners().size(); ++number) {
    const pulsar::Listener& listener = simulated.pulsar_listeners()[number];
    of_pulsar[listener.id()] = std::string(listener.scheme()) + "://" +
                               host_and_port(listeners, simulated.pulsar_listener(number, 0));
  }
  if (!of_pulsar.empty()) out["pulsar_listeners"] = std::move(of_pulsar);
  if (!options.security.configs.contains("listeners") && configs.size() == 1) return out;
  cluster::json::object by_name;
  for (std::size_t number = 0; number < configs.size(); ++number) {
    std::string servers;
    for (std::size_t broker = 0; broker < addresses.brokers.size(); ++broker)
      add_to_list(servers, host_and_port(listeners, simulated.kafka_listener(number, broker)));
    by_name[configs[number].name] = servers;
  }
  out["listeners"] = std::move(by_name);
  return out;
}

}  // namespace wt::harness
