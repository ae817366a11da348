// How far consumer groups are behind, as queries and reports show it.
#pragma once

#include "sim/cluster/cluster.h"
#include "sim/cluster/json_fields.h"
#include "sim/cluster/subscriptions.h"
#include "sim/cluster/transactions.h"

namespace wt::cluster {

// How far a group is behind in a partition; -1: nobody leads it.
std::int64_t lag_of(const Cluster& cluster, const GroupView::Offset& committed);
// Partitions with records that a member reads while the group has committed nothing there.
std::vector<kafka::MemberView::Partition> uncommitted_of(const Cluster& cluster, const GroupView& view);
// Returns whether lag_of() and uncommitted_of() account for every record that the group has yet to read. They
// do not while it reads nothing, a partition has no leader, or a share coordinator is down.
bool is_lag_complete(const Cluster& cluster, const GroupView& view);

}  // namespace wt::cluster
