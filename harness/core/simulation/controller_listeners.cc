#include "harness/core/simulation/controller_listeners.h"

#include "sim/cluster/controller_ports.h"
#include "sim/cluster/security_listeners.h"

namespace wt::harness {

// It is where the first broker would have one more Kafka listener.
std::size_t first_controller_listener(const SimulatedCluster& simulated) {
  return simulated.kafka_listener(cluster::listeners_of(simulated.cluster().options().security)->size(), 0);
}

std::optional<std::int32_t> controller_of(const SimulatedCluster& simulated, std::size_t listener) {
  if (!cluster::first_controller_port(simulated.cluster().options())) return std::nullopt;
  const std::size_t first = first_controller_listener(simulated);
  if (listener < first) return std::nullopt;
  return controller::kFirstControllerId + static_cast<std::int32_t>(listener - first);
}

}  // namespace wt::harness
