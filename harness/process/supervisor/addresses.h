// The ports at which processes reach the cluster. They exist only inside the simulation.
#pragma once

#include <map>

#include "harness/core/simulation/simulated_cluster.h"
#include "harness/process/services/surroundings.h"
#include "harness/process/supervisor/program.h"

namespace wt::harness::process {

struct ClusterPort {
  std::size_t listener = 0;
  Wire wire = Wire::kafka;
  bool is_alias = false;  // A process may take this port for itself.
  bool is_registry = false;
};

struct Addresses {
  std::map<std::int64_t, ClusterPort> ports;
  Variables variables;
};

// Returns why the cluster cannot have these ports, or nothing.
std::string objection_to(const ChosenPorts& chosen, int brokers);
Addresses addresses_of(SimulatedCluster& simulated, const ChosenPorts& chosen);

}  // namespace wt::harness::process
