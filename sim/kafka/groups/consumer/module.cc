#include "sim/kafka/groups/consumer/module.h"

#include "sim/kafka/groups/consumer/consumer_group.h"
#include "sim/kafka/groups/membership/module.h"

namespace wt::kafka {
namespace {

GroupModule make_module() {
  GroupModule module;
  module.types = {
      group_record_type<ConsumerGroupMetadataKey, ConsumerGroupMetadataValue>(),
      group_record_type<ConsumerGroupPartitionMetadataKey, ConsumerGroupPartitionMetadataValue>(),
      group_record_type<ConsumerGroupMemberMetadataKey, ConsumerGroupMemberMetadataValue>(),
      group_record_type<ConsumerGroupTargetAssignmentMetadataKey,
                        ConsumerGroupTargetAssignmentMetadataValue>(),
      group_record_type<ConsumerGroupTargetAssignmentMemberKey, ConsumerGroupTargetAssignmentMemberValue>(),
      group_record_type<ConsumerGroupCurrentMemberAssignmentKey, ConsumerGroupCurrentMemberAssignmentValue>(),
      group_record_type<ConsumerGroupRegularExpressionKey, ConsumerGroupRegularExpressionValue>(),
  };
  module.replay = &replay_group_record<ConsumerGroup, ConsumerGroupMetadataKey>;
  module.loaded = &start_loaded_groups<ConsumerGroup>;
  return module;
}

ConsumerGroup* in_use(GroupShard& shard, const std::string& id) {
  auto* group = shard.find_as<ConsumerGroup>(id);
  return group == nullptr || group->is_empty() ? nullptr : group;
}

}  // namespace

bool join_consumer_group(GroupShard& shard, Ticket ticket, const Caller& caller,
                         const JoinGroupRequest& request, Outcome& outcome) {
  ConsumerGroup* group = in_use(shard, request.group_id);
  if (group != nullptr) group->join(ticket, caller, request, outcome);
  return group != nullptr;
}

bool sync_consumer_group(GroupShard& shard, Ticket ticket, const SyncGroupRequest& request,
                         Outcome& outcome) {
  ConsumerGroup* group = in_use(shard, request.group_id);
  if (group != nullptr) group->sync(ticket, request, outcome);
  return group != nullptr;
}

bool heartbeat_consumer_group(GroupShard& shard, Ticket ticket, const HeartbeatRequest& request,
                              Outcome& outcome) {
  ConsumerGroup* group = in_use(shard, request.group_id);
  if (group != nullptr) group->classic_heartbeat(ticket, request, outcome);
  return group != nullptr;
}

bool leave_consumer_group(GroupShard& shard, Ticket ticket, const LeaveGroupRequest& request,
                          Outcome& outcome) {
  ConsumerGroup* group = in_use(shard, request.group_id);
  if (group != nullptr) group->leave(ticket, request, outcome);
  return group != nullptr;
}

const GroupModule& consumer_group_module() {
  static const GroupModule module = make_module();
  return module;
}

}  // namespace wt::kafka
