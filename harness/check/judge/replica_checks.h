// What the judge needs to know about a cluster with replicated logs. With the shared log, nothing here has
// any effect.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "harness/check/history/history_check.h"
#include "harness/check/judge/stage.h"
#include "sim/formats/records/entry.h"
#include "sim/formats/uuid.h"

namespace wt::harness::scenario {

// Gives every disk its default capacity again.
void heal_disks(Stage& stage);
// Names a replica that is outside the ISR or behind its leader, or returns nothing.
std::string find_lagging_replica(const cluster::Cluster& cluster);
// Adds the losses so far to the audit.
void note_losses(const cluster::Cluster& cluster, clients::Audit& audit);

// The part of a log that has been neither trimmed nor compacted.
struct LeaderLog {
  std::int64_t start = 0;
  std::int64_t end = 0;
  std::vector<formats::Entry> entries;
};
// Returns nothing if the partition has no leader, or its leader's disk has no such log.
std::optional<LeaderLog> read_leader_log(const cluster::Cluster& cluster, const controller::TopicState& topic,
                                         std::int32_t partition);
// Reports "diverged" if two disks have different committed records at an offset. Otherwise it compares the
// history, without what the losses explain, with the leaders' disks as check_storage() does.
void check_disks(cluster::Cluster& cluster, clients::History history, clients::Audit audit,
                 std::map<clients::History::Place, std::int64_t> ends, clients::Findings& findings);
// Reports "lost" for the first loss of acknowledged records, although Kafka permits it.
void forbid_losses(const cluster::Cluster& cluster, std::vector<clients::Anomaly>& anomalies);

}  // namespace wt::harness::scenario
