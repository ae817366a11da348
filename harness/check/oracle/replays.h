// Tells a consumer that ignores its commits from one that restores its own checkpoint.
#pragma once

#include "harness/check/oracle/roles.h"

namespace wt::harness::oracle {

// A group member or a subscriber that has gone back to the start of a partition, although it could know of a
// commit.
struct Replay {
  RecordPosition committed;  // Its offset is 0 in Pulsar.
  TimeNs commit_ns = 0;
  TimeNs delivery_ns = 0;
  bool is_proved = true;  // Otherwise a checkpoint may have named the start.
};

// `usual` is a run of the baseline.
std::vector<Replay> find_replays(const History& history, const History& usual);

// Returns the kinds of write to files and peers that the service has made between its first input and that
// time. Only a history of virtual time has them.
std::set<std::string> state_writes(const History& history, const std::string& service,
                                   TimeNs until_ns = kNever_ns);

}  // namespace wt::harness::oracle
