// The diagnosis: a few plain sentences on what is wrong with a cluster.
#pragma once

#include <vector>

#include "harness/core/timeline/client_troubles.h"
#include "harness/core/timeline/trouble_history.h"
#include "sim/cluster/cluster.h"

namespace wt::harness {

// Returns nothing for a healthy cluster. It leaves no mark in the cluster, and only adds what it has seen to
// the two histories.
std::vector<Trouble> diagnose(cluster::Cluster& cluster, TroubleHistory& history, ClientTroubles& clients,
                              const Patience& patience);

}  // namespace wt::harness
