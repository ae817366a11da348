// The end of a run: all troubles are over, everybody gets what they wait for, and what clients saw must be
// right.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/check/history/gaps.h"
#include "harness/check/history/history_check.h"
#include "harness/check/judge/minority.h"
#include "harness/check/judge/stage.h"
#include "harness/check/witness/witness.h"

namespace wt::harness::scenario {

using clients::Gap;

struct Judgement {
  std::string check;     // what did not come to its end, such as "liveness.group"
  std::string obstacle;  // The start of `stuck`, without the state of the cluster.
  std::string stuck;     // who still waits for whom; empty: all is done
  std::vector<clients::Anomaly> anomalies;
  std::optional<clients::Anomaly> of_storage;  // log_model.h
  std::vector<clients::Omission> left_out;     // Everything that was excused or not judged.
  bool has_excused = false;                    // One of them has hidden an anomaly or a stall.
};

struct JudgeOptions {
  DurationNs patience_ns = 0;
  bool allows_zombie = false;         // Whether the anomaly of zombie_check.h is accepted.
  std::optional<Minority> keep_down;  // With a value, progress_check.h applies before these servers return.
  DurationNs longest_delay_ns = 0;    // The longest delay of any rule so far.
  bool ends_run = false;              // No step follows, whose timing further reads could change.
  bool takes_over = false;  // Whether a new consumer reads the backlog that ended consumers have left.
  bool subscribes = false;  // Whether a new Pulsar subscription reads each topic that has records.
  bool wants_exactly_once = false;  // No setting and no fault excuses a loss, a duplicate or another order.
  // A scenario may forge a response, send a raw request or do damage in order to show what its clients then
  // suffer. Without this flag, such an event excuses only the anomalies of models.h.
  bool excuses_own_doing = false;
  bool can_read = true;  // Whether the judge's clients can log in.
};

// Says why a partition does not serve all of its records to committed readers, or returns nothing.
std::string partition_obstacle(cluster::Cluster& cluster, const std::string& topic, std::int32_t number,
                               bool may_hang = false);

// Lets time pass, at most `patience_ns` for each thing that it waits for. `history` is that of the clients
// inside the simulation; the witness has what else is known of the run.
Judgement judge(Stage& stage, const clients::History& history, check::Witness& witness,
                const JudgeOptions& options);

}  // namespace wt::harness::scenario
