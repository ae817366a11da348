// Appends a staged log to its partition, and gives it its start offset and its subscriptions.
#pragma once

#include "sim/cluster/cluster.h"
#include "sim/cluster/dump/parser.h"

namespace wt::cluster::dump {

// Returns why the log cannot be loaded, and changes nothing. `is_new` says that its topic is yet to be
// created.
Status check_log(Cluster& cluster, const PartitionName& name, const StagedLog& log, bool is_new);

// It runs in the process of the leader, and takes the records out of `log`.
Task<Status> load_log(Cluster& cluster, const PartitionName& name, StagedLog& log);

}  // namespace wt::cluster::dump
