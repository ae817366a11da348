#include "harness/process/supervisor/addresses.h"

#include "harness/core/runner/addresses.h"
#include "harness/process/supervisor/problem.h"

namespace wt::harness::process {
namespace {

// A cluster without sockets advertises the first three, each for its first broker.
constexpr int kKafkaPort = 9092;
constexpr int kPulsarPort = 6650;
constexpr int kAdvertisedAdminPort = 8080;
// Many services listen on 8080 and 8081 themselves.
constexpr int kAdminPort = 28080;
constexpr int kRegistryPort = 18081;

}  // namespace

std::string objection_to(const ChosenPorts& chosen, int brokers) {
  std::map<int, int> usual_ports;  // The usual port stands for the protocol.
  std::string objection;
  const auto take = [&](std::vector<std::uint16_t> first_ports, std::uint16_t usual_port, int count) {
    first_ports.push_back(usual_port);
    for (const int first : first_ports) {
      if (first + count - 1 > UINT16_MAX)
        objection = "There are not enough ports from " + std::to_string(first) + " on for all brokers.";
      for (int port = first; port < first + count; ++port) {
        if (usual_ports.emplace(port, usual_port).first->second != usual_port)
          objection = "The cluster cannot have two protocols at port " + std::to_string(port) + ".";
      }
    }
  };
  take(chosen.kafka, kKafkaPort, brokers);
  take(chosen.pulsar, kPulsarPort, brokers);
  take({}, kAdminPort, brokers);
  take(chosen.registry, kRegistryPort, 1);
  return objection;
}

Addresses addresses_of(SimulatedCluster& simulated, const ChosenPorts& chosen) {
  const cluster::ClusterOptions& options = simulated.cluster().options();
  if (options.security.tls()) {
    throw Problem{
        "process.start",
        "cannot reach the cluster, because a campaign has no TLS. Use plaintext or sasl_plaintext."};
  }
  Addresses out;
  std::vector<ListenerAddress> listeners;
  const auto add = [&](int first_port, int count, Wire wire) {
    for (int i = 0; i < count; ++i) {
      out.ports[first_port + i] = {listeners.size(), wire, false, first_port == kRegistryPort};
      if (first_port == kAdminPort) out.ports[kAdvertisedAdminPort + i] = {listeners.size(), wire, true};
      listeners.push_back({"", "127.0.0.1", static_cast<std::uint16_t>(first_port + i)});
    }
  };
  add(kKafkaPort, options.brokers, Wire::kafka);
  add(kPulsarPort, options.pulsar ? options.brokers : 0, Wire::pulsar);
  add(kAdminPort, options.pulsar ? options.brokers : 0, Wire::http);
  add(kRegistryPort, options.registry ? 1 : 0, Wire::http);
  // The brokers go on advertising their usual ports, which therefore keep their meaning.
  const auto add_chosen = [&](const std::vector<std::uint16_t>& first_ports, int usual_port, int count) {
    for (const int first_port : first_ports) {
      for (int i = 0; i < count; ++i) {
        const ClusterPort target = out.ports.at(usual_port + i);
        ClusterPort& port = out.ports.try_emplace(first_port + i, target).first->second;
        if (port.is_alias) port = target;
        if (first_port == first_ports.front())
          listeners[target.listener].port = static_cast<std::uint16_t>(first_port + i);
      }
    }
  };
  add_chosen(chosen.kafka, kKafkaPort, options.brokers);
  add_chosen(chosen.pulsar, kPulsarPort, options.pulsar ? options.brokers : 0);
  add_chosen(chosen.registry, kRegistryPort, options.registry ? 1 : 0);
  const ClientAddresses addresses = client_addresses(simulated, options, listeners);
  out.variables = {{"KAFKA_BOOTSTRAP_SERVERS", addresses.bootstrap},
                   {"SPRING_KAFKA_BOOTSTRAP_SERVERS", addresses.bootstrap},
                   {"PULSAR_SERVICE_URL", addresses.pulsar_url},
                   {"PULSAR_ADMIN_URL", addresses.admin_url},
                   {"SCHEMA_REGISTRY_URL", addresses.registry_url}};
  return out;
}

}  // namespace wt::harness::process
