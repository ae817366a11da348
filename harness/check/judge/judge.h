// The end of a run: all troubles are over, everybody gets what they wait for, and what clients saw must be
// right.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/check/history/history_check.h"
#include "harness/check/judge/gaps.h"
#include "harness/check/judge/minority.h"
#include "harness/check/judge/stage.h"
#include "harness/check/judge/witness.h"

namespace wt::harness::scenario {

struct Judgement {
  std::string check;  // what did not come to its end, such as "liveness.group"
  std::string stuck;  // who still waits for whom; empty: all is done
  std::vector<clients::Anomaly> anomalies;
  std::optional<clients::Anomaly> of_storage;  // log_model.h
  std::vector<std::string>
      left_out;  // Each sentence names something that a permitted loss kept from a check.
  std::set<std::string>
      notes;  // Sentences on waived anomalies and unjudged schemas. `left_out` has them too.
  std::set<Gap> gaps;
  bool has_excused = false;  // One of the gaps has hidden an anomaly or a stall.
};

struct JudgeOptions {
  DurationNs patience_ns = 0;
  bool allows_zombie = false;         // Whether the anomaly of zombie_check.h is accepted.
  std::optional<Minority> keep_down;  // With a value, progress_check.h applies before these servers return.
  DurationNs longest_delay_ns = 0;    // The longest delay of any rule so far.
  bool ends_run = false;              // No step follows, whose timing further reads could change.
  bool subscribes = false;            // Whether a new Pulsar subscription reads each topic that has records.
  bool wants_exactly_once = false;    // No setting and no fault excuses a loss, a duplicate or another order.
  // With a value, these waivers and those of the run apply to every check. Otherwise the run's apply only to
  // models.h, because a scenario may forge a response in order to show what its clients then suffer.
  std::optional<std::vector<Waiver>> waivers;
};

// Says why a partition does not serve all of its records to committed readers, or returns nothing.
std::string partition_obstacle(cluster::Cluster& cluster, const std::string& topic, std::int32_t number,
                               bool may_hang = false);

// Lets time pass, at most `patience_ns` for each thing that it waits for. `history` is that of the clients
// inside the simulation; the witness has what else is known of the run.
Judgement judge(Stage& stage, const clients::History& history, Witness& witness, const JudgeOptions& options);

}  // namespace wt::harness::scenario
