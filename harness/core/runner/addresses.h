// The addresses of a cluster's listeners, in the forms that clients take.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/core/journal/entry.h"
#include "harness/core/simulation/simulated_cluster.h"
#include "sim/cluster/json_fields.h"

namespace wt::harness {

inline constexpr const char* kPulsarIsClosed =
    "Pulsar's ports are closed with --log-kind replicated, because a truncation would give two messages "
    "one id.";

// Each address is "host:port", or empty if the broker has no such port.
struct BrokerAddress {
  std::int32_t broker = -1;
  std::string address;  // for Kafka clients
  std::string pulsar;
  std::string admin;
};

// Each text is empty if the cluster has no such port.
struct ClientAddresses {
  std::vector<BrokerAddress> brokers;
  std::string bootstrap;     // "host:port,host:port,…"
  std::string pulsar_url;    // "pulsar://host:port,host:port,…"
  std::string admin_url;     // "http://host:port" of the first broker
  std::string registry_url;  // "http://host:port"
};

// `listeners` is Runner::addresses(). These two read only what is fixed when the cluster is constructed.
ClientAddresses client_addresses(const SimulatedCluster& simulated, const cluster::ClusterOptions& options,
                                 const std::vector<ListenerAddress>& listeners);
// Returns the fields of the ready line that say where clients connect. None of them is a secret.
cluster::json::object describe_addresses(const SimulatedCluster& simulated,
                                         const cluster::ClusterOptions& options,
                                         const std::vector<ListenerAddress>& listeners);

}  // namespace wt::harness
