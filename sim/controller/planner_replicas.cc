// Reassignments: which brokers are replicas of a partition.
//
// As in Kafka one goes through two changes: the coming replicas join the list, and once they are in sync
// the leaving ones go. With one data copy a live broker is in sync at once, so that only a
// dead one makes a reassignment wait. With a replicated log it waits until the leader reports the new ISR.
#include <algorithm>

#include "sim/controller/elections.h"
#include "sim/controller/plans.h"

namespace wt::controller {
namespace {

using Brokers = std::vector<BrokerId>;

bool has_replica(const Brokers& list, BrokerId broker) {
  return std::find(list.begin(), list.end(), broker) != list.end();
}

// Those of `list` that are not in `others`, in their order.
Brokers without(const Brokers& list, const Brokers& others) {
  Brokers rest;
  std::copy_if(list.begin(), list.end(), std::back_inserter(rest),
               [&others](BrokerId broker) { return !has_replica(others, broker); });
  return rest;
}

bool has_all(const Brokers& list, const Brokers& wanted) {
  return std::all_of(wanted.begin(), wanted.end(),
                     [&list](BrokerId broker) { return has_replica(list, broker); });
}

struct ReplicaLists {
  Brokers replicas;
  Brokers isr;
  Brokers adding;
  Brokers removing;
};

Error unknown_partition(std::string what) {
  return Error(ErrorCode::kUnknownTopicOrPartition, std::move(what));
}

// One record with the new lists; the leader stays when it still is in sync, else the first replica that is.
void change_replicas(Planner& planner, const Uuid& topic_id, std::int32_t number, const ReplicaLists& lists) {
  const PartitionState& partition = *planner.image().partition(topic_id, number);
  if (planner.options().replicated) {
    PartitionState wanted = partition;
    wanted.replicas = lists.replicas;
    wanted.isr = lists.isr;
    wanted.adding = lists.adding;
    wanted.removing = lists.removing;
    return change_replicated(planner, topic_id, number, std::move(wanted));
  }
  PartitionChangeRecord change;
  change.topic_id = topic_id;
  change.partition = number;
  change.leader_epoch = partition.leader_epoch;
  change.partition_epoch = partition.partition_epoch + 1;
  BrokerId leader = partition.leader;
  if (!has_replica(lists.isr, leader)) {
    leader = kNoBroker;
    for (const BrokerId replica : lists.replicas) {
      if (leader == kNoBroker && has_replica(lists.isr, replica)) leader = replica;
    }
  }
  // A replica that goes must not be taken for one by whoever knows the old list.
  if (leader != partition.leader || !has_all(lists.replicas, partition.replicas)) ++change.leader_epoch;
  if (leader != partition.leader) change.leader = leader;
  if (lists.replicas != partition.replicas) change.replicas = lists.replicas;
  if (lists.isr != partition.isr) change.isr = lists.isr;
  if (lists.adding != partition.adding) change.adding = lists.adding;
  if (lists.removing != partition.removing) change.removing = lists.removing;
  planner.emit(std::move(change));
}

}  // namespace

void finish_reassignment(Planner& planner, const Uuid& topic_id, std::int32_t number) {
  const PartitionState& partition = *planner.image().partition(topic_id, number);
  if (!partition.is_reassigned()) return;
  ReplicaLists done;
  done.replicas = without(partition.replicas, partition.removing);
  done.isr = without(partition.isr, partition.removing);
  // A lower replication factor waits for all remaining replicas, or the ISR could shrink for no reason.
  const Brokers added = without(partition.adding, partition.removing);
  const bool shrinks = partition.adding.size() < partition.removing.size();
  if (done.isr.empty() || !has_all(done.isr, shrinks ? done.replicas : added)) return;
  change_replicas(planner, topic_id, number, done);
}

namespace {

Error start_reassignment(Planner& planner, const TopicState& topic, std::int32_t number,
                         const Assignment& target, bool allow_factor_change) {
  const PartitionState partition = *topic.partition(number);
  Error error = check_assignment(planner, target, 0);
  if (error.ok()) error = check_factor(planner, static_cast<std::int16_t>(target.size()));
  if (!error.ok()) return error;
  const std::size_t factor = without(partition.replicas, partition.adding).size();
  if (!allow_factor_change && target.size() != factor) {
    return Error(ErrorCode::kInvalidReplicationFactor, "The replication factor is changed from " +
                                                           std::to_string(factor) + " to " +
                                                           std::to_string(target.size()));
  }
  const Brokers leaving = without(partition.replicas, target);
  const Brokers coming = without(target, partition.replicas);
  ReplicaLists lists;
  lists.replicas = target;
  lists.replicas.insert(lists.replicas.end(), leaving.begin(), leaving.end());
  lists.isr = partition.isr;
  lists.adding = coming.empty() ? partition.adding : coming;
  lists.removing = leaving;
  std::stable_sort(lists.adding.begin(), lists.adding.end());
  std::stable_sort(lists.removing.begin(), lists.removing.end());
  const bool unchanged = lists.replicas == partition.replicas && lists.adding == partition.adding &&
                         lists.removing == partition.removing;
  if (unchanged) return {};
  // What needs nobody to catch up is one step.
  const bool in_one_step =
      lists.adding.empty() && has_all(without(lists.isr, leaving), target) && !target.empty();
  if (in_one_step) {
    lists.replicas = target;
    lists.isr = without(lists.isr, leaving);
    lists.removing.clear();
    change_replicas(planner, topic.topic_id, number, lists);
    return {};
  }
  change_replicas(planner, topic.topic_id, number, lists);
  Brokers isr = planner.image().partition(topic.topic_id, number)->isr;
  for (const BrokerId replica : lists.replicas) {
    if (planner.options().replicated) break;
    if (!has_replica(isr, replica) && planner.image().is_active(replica)) isr.push_back(replica);
  }
  change_partition(planner, topic.topic_id, number, std::move(isr));
  finish_reassignment(planner, topic.topic_id, number);
  return {};
}

Error cancel_reassignment(Planner& planner, const TopicState& topic, std::int32_t number) {
  const PartitionState& partition = *topic.partition(number);
  if (!partition.is_reassigned()) return Error(ErrorCode::kNoReassignmentInProgress);
  ReplicaLists before;
  before.replicas = without(partition.replicas, partition.adding);
  before.isr = without(partition.isr, partition.adding);
  if (before.isr.empty()) {
    return Error(ErrorCode::kInvalidReplicaAssignment,
                 "Unable to revert partition assignment for " + topic.name + ":" + std::to_string(number) +
                     " because it would require an unclean leader election.");
  }
  change_replicas(planner, topic.topic_id, number, before);
  return {};
}

Error reassign(Planner& planner, const AlterPartitionReassignments::Partition& wanted,
               bool allow_factor_change) {
  const TopicState* topic = planner.image().topic(wanted.topic);
  if (topic == nullptr) return unknown_partition("Unable to find a topic named " + wanted.topic + ".");
  if (topic->partition(wanted.partition) == nullptr) {
    return unknown_partition("Unable to find partition " + wanted.topic + ":" +
                             std::to_string(wanted.partition) + ".");
  }
  const TopicState before = *topic;
  if (!wanted.replicas) return cancel_reassignment(planner, before, wanted.partition);
  return start_reassignment(planner, before, wanted.partition, *wanted.replicas, allow_factor_change);
}

}  // namespace

AlterPartitionReassignments::Response plan(Planner& planner, const AlterPartitionReassignments& request) {
  AlterPartitionReassignments::Response response;
  for (const auto& partition : request.partitions)
    response.errors.push_back(reassign(planner, partition, request.allow_factor_change));
  response.end_offset = planner.image().end_offset();
  return response;
}

}  // namespace wt::controller
