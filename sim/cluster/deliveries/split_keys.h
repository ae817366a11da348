// Finds keys that have gone to several consumers or partitions. Records are unpacked only when somebody asks.
#pragma once

#include <vector>

#include "sim/cluster/deliveries/account.h"

namespace wt::cluster::deliveries {

// Returns at most one example for each reader and topic. It looks at the latest deliveries, as far as the
// leaders have their records in memory.
std::vector<SplitKey> find_split_keys(Cluster& cluster, const Tracks& tracks, const Filter& filter);

}  // namespace wt::cluster::deliveries
