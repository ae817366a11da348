#include "sim/kafka/groups/streams/invariants.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "sim/kernel/finding.h"

namespace wt::kafka {
namespace {

std::string task_text(const StreamsTask& task) {
  return absl::StrCat("task ", task.subtopology, "_", task.partition);
}

bool runs_task(const CurrentTasks& current, const StreamsTask& task) {
  return current.assigned.active.contains(task) || current.revoking.active.contains(task);
}

}  // namespace

void check_task_assignment(const std::string& group, const std::map<std::string, StreamsCandidate>& members,
                           const std::map<std::string, SubtopologyTasks>& subtopologies,
                           const std::map<std::string, StreamsTasks>& targets) {
  StreamsTaskSet active;
  std::map<std::string, StreamsTaskSet> by_process;
  for (const auto& [member_id, target] : targets) {
    StreamsTaskSet& of_process = by_process[members.at(member_id).process_id];
    for (const StreamsTaskSet* tasks : {&target.active, &target.standby}) {
      for (const StreamsTask& task : *tasks) {
        const bool is_first =
            of_process.insert(task).second && (tasks != &target.active || active.insert(task).second);
        WT_INVARIANT(is_first, "group.streams.target",
                     absl::StrCat("group '", group, "' assigns ", task_text(task), " a second time, to '",
                                  member_id, "'"));
      }
    }
  }
  for (const auto& [subtopology, tasks] : subtopologies) {
    for (StreamsTask task{subtopology, 0}; task.partition < tasks.count; ++task.partition) {
      WT_INVARIANT(active.contains(task), "group.streams.unassigned",
                   absl::StrCat("group '", group, "' assigns ", task_text(task), " to nobody"));
    }
  }
}

void check_task_reconciliation(const std::string& member_id, const CurrentTasks& now,
                               const CurrentTasks& next, const TaskReconciliation& input) {
  const bool has_arrived = next.epoch == input.target_epoch && next.revoking == StreamsTasks();
  const bool still_revokes = next.state == StreamsMemberState::unrevoked_tasks && now.epoch < next.epoch &&
                             next.epoch <= input.target_epoch;
  WT_INVARIANT(next.epoch == now.epoch || has_arrived || still_revokes, "group.streams.member_epoch",
               absl::StrCat("member '", member_id, "' goes from epoch ", now.epoch, " to ", next.epoch,
                            " with target epoch ", input.target_epoch));
  for (const StreamsTask& task : next.assigned.active) {
    if (now.assigned.active.contains(task)) continue;
    const bool is_free = std::ranges::none_of(
        input.members, [&task](const auto& other) { return runs_task(other.second.current, task); });
    WT_INVARIANT(has_arrived && is_free && input.target.active.contains(task), "group.streams.single_owner",
                 absl::StrCat("member '", member_id, "' gets ", task_text(task),
                              ", which has an owner, is not in its target or comes before a revocation"));
  }
  for (const StreamsTask& task : now.assigned.active) {
    // A heartbeat without lists of tasks claims all that the member had.
    const bool is_claimed = !input.owned || input.owned->active.contains(task);
    WT_INVARIANT(
        runs_task(next, task) || !is_claimed, "group.streams.revocation",
        absl::StrCat("member '", member_id, "' loses ", task_text(task), " before it has revoked it"));
  }
}

}  // namespace wt::kafka
