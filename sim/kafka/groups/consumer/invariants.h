// Invariants of a consumer group, checked before it writes a record.
//
// They constrain the step and never the state that it starts from, because clients control that state. The
// leader of a classic group may give one partition to two members before an upgrade, and a client may write
// to
// __consumer_offsets. The coordinator must never create such a conflict itself.
#pragma once

#include <cstdint>
#include <string>

#include "sim/kafka/groups/consumer/assignor.h"
#include "sim/kafka/groups/consumer/reconcile.h"

namespace wt::kafka {

// Checks that the group epoch grows by exactly one.
void check_group_epoch(const std::string& group, std::int32_t now, std::int32_t next);

// Checks that no partition is in the targets of two members, unless the previous targets overlapped already.
void check_target_assignment(const std::string& group, const AssignorInput& input,
                             const TargetAssignment& result);

// Checks that a partition never gets a second owner. A member gains only free partitions of its target, loses
// only those that it no longer claims, and moves only to the target epoch, with nothing left to revoke.
void check_reconciliation(const std::string& group, const ConsumerMember& now, const ConsumerMember& next,
                          const ReconcileInput& input);

}  // namespace wt::kafka
