// The diagnosis: a few plain sentences on what is wrong with a cluster.
#pragma once

#include <vector>

#include "harness/timeline/trouble_history.h"
#include "sim/cluster/cluster.h"

namespace wt::harness {

// Returns nothing for a healthy cluster. Many troubles of one kind end in a sentence that counts the rest. It
// leaves no mark in the cluster, and changes only the standstills of the history.
std::vector<Trouble> diagnose(cluster::Cluster& cluster, TroubleHistory& history, const Patience& patience);

}  // namespace wt::harness
