// What the judge needs to know about a cluster with replicated logs. With the shared log, nothing here has
// any effect.
#pragma once

#include <optional>
#include <vector>

#include "harness/scenario/stage.h"
#include "sim/clients/history_check.h"

namespace wt::harness::scenario {

// Gives every disk its default capacity again.
void heal_disks(Stage& stage);
// Whether every replica is in its ISR and has its leader's offsets.
bool replicas_have_caught_up(const cluster::Cluster& cluster);
// Adds the losses so far to the audit. Returns whether committed records are among them.
bool note_losses(const cluster::Cluster& cluster, clients::Audit& audit);
// Reports "diverged" if two disks have different committed records at an offset.
std::optional<clients::Anomaly> compare_replicas(const cluster::Cluster& cluster);
// Reports "lost" for the first loss of acknowledged records, although Kafka permits it.
void forbid_losses(const cluster::Cluster& cluster, std::vector<clients::Anomaly>& anomalies);

}  // namespace wt::harness::scenario
