// A member of a streams group, and the steps by which it moves towards its target assignment.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "sim/kafka/groups/membership/group.h"
#include "sim/kafka/groups/streams/records.h"
#include "sim/kafka/groups/streams/tasks.h"

namespace wt::kafka {

enum class StreamsMemberState : std::int8_t {
  stable = 1,
  unrevoked_tasks = 2,   // The member has to give up tasks before it gets the next epoch.
  unreleased_tasks = 3,  // The member waits for tasks that others still have.
};

struct CurrentTasks {
  std::int32_t epoch = 0;
  std::int32_t previous_epoch = 0;
  StreamsMemberState state = StreamsMemberState::stable;
  StreamsTasks assigned;
  StreamsTasks revoking;
  // It has the epoch at which each active task of the two sets above was assigned.
  std::map<StreamsTask, std::int32_t> assigned_at;

  bool reconciled_to(std::int32_t target_epoch) const noexcept {
    return state == StreamsMemberState::stable && epoch == target_epoch;
  }
  friend bool operator==(const CurrentTasks&, const CurrentTasks&) = default;
};

struct StreamsMember {
  StreamsGroupMemberMetadataValue metadata;
  CurrentTasks current;

  Membership membership() const noexcept {
    return {current.epoch, current.previous_epoch, current.state == StreamsMemberState::unrevoked_tasks,
            metadata.rebalance_timeout_ms};
  }
};
using StreamsMembers = std::map<std::string, StreamsMember>;

CurrentTasks from_record(const StreamsGroupCurrentMemberAssignmentValue& value);
StreamsGroupCurrentMemberAssignmentValue to_record(const CurrentTasks& current);

// Returns the member's next state. A member first revokes what it is to lose, and is given a task only when
// no other member has it active and no member of its own process has it at all. `owned` is what the member's
// heartbeat reports, if anything.
CurrentTasks reconcile_tasks(const StreamsMember& member, std::int32_t target_epoch,
                             const StreamsTasks& target, const std::optional<StreamsTasks>& owned,
                             const StreamsMembers& group);

}  // namespace wt::kafka
