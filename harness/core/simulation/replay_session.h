// Replaying a recording of a session: the cluster is made from the options in the recording's head.
#pragma once

#include "harness/core/journal/replay.h"
#include "harness/core/simulation/simulated_cluster.h"

namespace wt::harness {

// InvalidArgument with a sentence when the head does not describe a cluster. A recording does not say whether
// it was made with fast paths (cluster/options.h); it replays either way.
StatusOr<ReplayResult> replay_session(JournalReader journal, bool fast_paths = true);

// The same in two steps, for callers that observe the cluster. It must be new, and made from these options.
StatusOr<cluster::ClusterOptions> recorded_options(const JournalHead& head);
ReplayResult replay_on(SimulatedCluster& simulated, JournalReader journal, ReplayOptions options = {});

}  // namespace wt::harness
