// Tells the members of a group whose client has gone from those that are only silent.
#pragma once

#include <string>

#include "sim/cluster/cluster.h"

namespace wt::cluster {

// Returns null unless a coordinator has loaded the group.
std::shared_ptr<kafka::GroupShard> shard_with_group(const Cluster& cluster, const std::string& id);

bool is_member_connected(Cluster& cluster, const kafka::GroupShard& shard, const std::string& group,
                         const std::string& member_id);

}  // namespace wt::cluster
