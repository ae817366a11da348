// What a person needs to see why nothing happens.
#pragma once

#include <string>

#include "sim/cluster/cluster.h"

namespace wt::harness {

// Who waits for whom, and when something would happen next. Between two steps of the simulation.
std::string waiting_report(cluster::Cluster& cluster);

}  // namespace wt::harness
