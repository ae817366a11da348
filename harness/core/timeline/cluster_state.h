// The present state of a cluster as text, which follows the timeline below a failed test.
#pragma once

#include <string>

#include "sim/cluster/cluster.h"
#include "sim/cluster/json_fields.h"

namespace wt::harness {

// A line for each rule, partition, group and subscription.
std::string state_text(cluster::Cluster& cluster);

// The line of the group, partition, subscription or transaction that a query names, or nothing if it does not
// exist.
std::string queried_state_text(cluster::Cluster& cluster, const cluster::json::object& query);

}  // namespace wt::harness
