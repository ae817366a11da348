// Invariants of a streams group, checked before it writes a record.
//
// They constrain the step and never the state that it starts from, because a client may write to
// __consumer_offsets.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "sim/kafka/groups/streams/assignor.h"
#include "sim/kafka/groups/streams/member.h"

namespace wt::kafka {

// Checks that every task is active on exactly one member, and that no process has a task twice.
void check_task_assignment(const std::string& group, const std::map<std::string, StreamsCandidate>& members,
                           const std::map<std::string, SubtopologyTasks>& subtopologies,
                           const std::map<std::string, StreamsTasks>& targets);

// What a member's step depends on besides its own state.
struct TaskReconciliation {
  std::int32_t target_epoch;
  const StreamsTasks& target;
  const std::optional<StreamsTasks>& owned;
  const StreamsMembers& members;
};

// Checks that a task never gets a second owner. A member gains only free tasks of its target, loses only
// those that it no longer claims, and gains none before it has revoked what it must.
void check_task_reconciliation(const std::string& member_id, const CurrentTasks& now,
                               const CurrentTasks& next, const TaskReconciliation& input);

}  // namespace wt::kafka
