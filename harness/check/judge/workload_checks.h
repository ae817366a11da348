// The part of the judgement that belongs to one kind of workload. A check finds its clients in the history,
// so it applies to a shrunk or handwritten scenario as it does to a generated one.
#pragma once

#include <set>
#include <string>

#include "harness/check/judge/ending.h"

namespace wt::harness::scenario {

struct WorkloadCheck {
  // Lets the workload's clients finish, and notes in the audit what they must have seen. False: they are
  // stuck.
  bool (*drain)(Ending&) = nullptr;
  const char* subject = "";  // Stuck clients fail the check "liveness.SUBJECT".
  const char* stuck = "";
};

WorkloadCheck consumer_group_check();
WorkloadCheck share_group_check();
WorkloadCheck subscription_check();

// Returns false if the leaders keep changing.
bool let_coordinators_load(Ending& ending);

// Gives a new consumer to each subscription of these topics whose consumers have all ended.
// Returns the names of those that have a backlog and cannot have one.
std::set<std::string> replace_ended_consumers(Ending& ending, const std::set<std::string>& topics);

}  // namespace wt::harness::scenario
