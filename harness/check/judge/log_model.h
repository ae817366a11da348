// The second judge: it knows a log from the two stores alone, and asks no broker, index or cache.
//
// check_history() holds clients against each other, so a cluster that tells all of them the same untruth gets
// past it. This one holds them against what is stored.
//
// What was trimmed or compacted is left to the other judge.
#pragma once

#include <optional>

#include "harness/check/history/history_check.h"
#include "sim/cluster/cluster.h"

namespace wt::harness::scenario {

// `ends`: of the logs at a moment when no transaction was open, before the readers of `audit` began. Leaves
// no mark in the run.
void check_storage(cluster::Cluster& cluster, const clients::History& history, const clients::Audit& audit,
                   const std::map<clients::History::Place, std::int64_t>& ends, clients::Findings& findings);

// Adds to the history of one topic a reader of all records, who has seen those of its writes that are stored
// now. Returns false if a log with an acknowledged record cannot be read.
bool add_stored_records(cluster::Cluster& cluster, const controller::TopicState& topic,
                        clients::History& history, clients::Audit& audit);

}  // namespace wt::harness::scenario
