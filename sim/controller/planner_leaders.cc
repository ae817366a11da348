// Leaders and in-sync replicas.
#include <algorithm>

#include "sim/controller/elections.h"
#include "sim/controller/plans.h"

namespace wt::controller {
namespace {

bool contains(const std::vector<BrokerId>& list, BrokerId broker) {
  return std::find(list.begin(), list.end(), broker) != list.end();
}

// The leader that a partition has with this ISR.
BrokerId leader_with(const PartitionState& partition, const std::vector<BrokerId>& isr) {
  if (contains(isr, partition.leader)) return partition.leader;
  for (const BrokerId replica : partition.replicas) {
    if (contains(isr, replica)) return replica;
  }
  return kNoBroker;
}

void change_leader(Planner& planner, const Uuid& topic_id, std::int32_t number, BrokerId leader) {
  const PartitionState& partition = *planner.image().partition(topic_id, number);
  PartitionChangeRecord change;
  change.topic_id = topic_id;
  change.partition = number;
  change.leader = leader;
  change.leader_epoch = partition.leader_epoch + 1;
  change.partition_epoch = partition.partition_epoch + 1;
  planner.emit(std::move(change));
}

}  // namespace

void change_partition(Planner& planner, const Uuid& topic_id, std::int32_t number,
                      std::vector<BrokerId> isr) {
  const PartitionState& partition = *planner.image().partition(topic_id, number);
  if (planner.options().replicated) {
    PartitionState wanted = partition;
    wanted.isr = std::move(isr);
    return change_replicated(planner, topic_id, number, std::move(wanted));
  }
  const BrokerId leader = leader_with(partition, isr);
  if (isr == partition.isr && leader == partition.leader) return;
  PartitionChangeRecord change;
  change.topic_id = topic_id;
  change.partition = number;
  change.leader_epoch = partition.leader_epoch;
  change.partition_epoch = partition.partition_epoch + 1;
  if (leader != partition.leader) {
    change.leader = leader;
    ++change.leader_epoch;
  }
  if (isr != partition.isr) change.isr = std::move(isr);
  planner.emit(std::move(change));
}

void leave_isrs(Planner& planner, BrokerId broker) {
  const MetadataImage before = planner.image();
  before.for_each_topic_by_id([&](const TopicState& topic) {
    for (std::int32_t number = 0; number < topic.partition_count(); ++number) {
      const PartitionState& partition = *topic.partition(number);
      if (!partition.in_isr(broker)) continue;
      std::vector<BrokerId> isr = partition.isr;
      std::erase(isr, broker);
      change_partition(planner, topic.topic_id, number, std::move(isr));
    }
  });
}

void join_isrs(Planner& planner, BrokerId broker) {
  const MetadataImage before = planner.image();
  before.for_each_topic_by_id([&](const TopicState& topic) {
    for (std::int32_t number = 0; number < topic.partition_count(); ++number) {
      const PartitionState& partition = *topic.partition(number);
      if (!partition.has_replica(broker) || partition.in_isr(broker)) continue;
      std::vector<BrokerId> isr = partition.isr;
      isr.push_back(broker);
      change_partition(planner, topic.topic_id, number, std::move(isr));
      finish_reassignment(planner, topic.topic_id, number);
    }
  });
}

namespace {

Error elect(Planner& planner, const TopicState& topic, std::int32_t number, ElectionType type) {
  const PartitionState& partition = *topic.partition(number);
  const BrokerId preferred = partition.preferred_leader();
  const bool done =
      type == ElectionType::preferred ? partition.leader == preferred : partition.leader != kNoBroker;
  ErrorCode refusal = ErrorCode::kNone;
  if (done) {
    refusal = ErrorCode::kElectionNotNeeded;
  } else if (type == ElectionType::unclean && planner.options().replicated) {
    const Uuid topic_id = topic.topic_id;  // What is emitted may replace the topic's state.
    change_replicated(planner, topic_id, number, partition, Unclean::allowed);
    if (planner.image().partition(topic_id, number)->leader != kNoBroker) return {};
    refusal = ErrorCode::kEligibleLeadersNotAvailable;
  } else if (type == ElectionType::unclean) {
    // There is one data copy: every replica that is alive is in the ISR, and then there is a leader.
    refusal = ErrorCode::kEligibleLeadersNotAvailable;
  } else if (!partition.in_isr(preferred) || partition.leader == kNoBroker) {
    refusal = ErrorCode::kPreferredLeaderNotAvailable;
  }
  if (refusal != ErrorCode::kNone) return Error(refusal, std::string(general_message(refusal)));
  change_leader(planner, topic.topic_id, number, preferred);
  return {};
}

}  // namespace

ElectLeaders::Response plan(Planner& planner, const ElectLeaders& request) {
  ElectLeaders::Response response;
  const auto add = [&response](const std::string& topic, std::int32_t partition, Error error) {
    response.results.push_back(ElectLeaders::Result{topic, partition, std::move(error)});
  };
  if (request.type != ElectionType::preferred && request.type != ElectionType::unclean) {
    response.error = Error(ErrorCode::kInvalidRequest,
                           "Unknown election type " + std::to_string(static_cast<int>(request.type)));
    if (request.partitions) {
      for (const auto& [name, number] : *request.partitions) add(name, number, response.error);
    }
  } else if (request.partitions) {
    for (const auto& [name, number] : *request.partitions) {
      const TopicState* topic = planner.image().topic(name);
      if (topic == nullptr) {
        add(name, number, Error(ErrorCode::kUnknownTopicOrPartition, "No such topic as " + name));
      } else if (topic->partition(number) == nullptr) {
        add(name, number,
            Error(ErrorCode::kUnknownTopicOrPartition,
                  "No such partition as " + name + "-" + std::to_string(number)));
      } else {
        add(name, number, elect(planner, *topic, number, request.type));
      }
    }
  } else {
    const MetadataImage before = planner.image();
    before.for_each_topic([&](const TopicState& topic) {
      for (std::int32_t number = 0; number < topic.partition_count(); ++number) {
        Error error = elect(planner, topic, number, request.type);
        if (error.code != ErrorCode::kElectionNotNeeded) add(topic.name, number, std::move(error));
      }
    });
  }
  response.end_offset = planner.image().end_offset();
  return response;
}

MoveLeader::Response plan(Planner& planner, const MoveLeader& request) {
  MoveLeader::Response response;
  response.end_offset = planner.image().end_offset();
  const auto refuse = [&response](ErrorCode code) {
    response.error = Error(code, std::string(general_message(code)));
    return response;
  };
  if (planner.image().topic(request.topic_id) == nullptr) return refuse(ErrorCode::kUnknownTopicId);
  if (request.partition == MoveLeader::kWholeTopic) {
    const std::int32_t partitions = planner.image().topic(request.topic_id)->partition_count();
    MoveLeader one = request;
    for (one.partition = 0; one.partition < partitions; ++one.partition)
      response.moved += plan(planner, one).moved;
    response.end_offset = planner.image().end_offset();
    return response;
  }
  const PartitionState* partition = planner.image().partition(request.topic_id, request.partition);
  if (partition == nullptr) {
    response.error = Error(ErrorCode::kUnknownTopicOrPartition,
                           "The topic has no partition " + std::to_string(request.partition) + ".");
    return response;
  }
  response.leader = partition->leader;
  response.leader_epoch = partition->leader_epoch;

  BrokerId to = request.to;
  if (to == kNoBroker) {
    // The next one after the leader in the order of the replicas.
    const auto& replicas = partition->replicas;
    const auto at = std::find(replicas.begin(), replicas.end(), partition->leader);
    const std::size_t start = at == replicas.end() ? 0 : static_cast<std::size_t>(at - replicas.begin()) + 1;
    for (std::size_t i = 0; i < replicas.size() && to == kNoBroker; ++i) {
      const BrokerId replica = replicas[(start + i) % replicas.size()];
      if (replica != partition->leader && partition->in_isr(replica)) to = replica;
    }
    if (to == kNoBroker && request.reopen) to = partition->leader;
    if (to == kNoBroker) return refuse(ErrorCode::kEligibleLeadersNotAvailable);
  } else if (!partition->has_replica(to)) {
    response.error = Error(ErrorCode::kInvalidReplicaAssignment,
                           "Broker " + std::to_string(to) + " is not a replica of the partition.");
    return response;
  }
  if (!partition->in_isr(to) || partition->leader == kNoBroker) {
    response.error =
        Error(ErrorCode::kPreferredLeaderNotAvailable,
              "Broker " + std::to_string(to) + " cannot lead, because it is down or not in the ISR.");
    return response;
  }
  if (to == partition->leader && !request.reopen) return refuse(ErrorCode::kElectionNotNeeded);
  change_leader(planner, request.topic_id, request.partition, to);
  response.moved = 1;
  partition = planner.image().partition(request.topic_id, request.partition);
  response.leader = partition->leader;
  response.leader_epoch = partition->leader_epoch;
  response.end_offset = planner.image().end_offset();
  return response;
}

void rebalance(Planner& planner) {
  struct Share {
    std::uint64_t preferred = 0;
    std::uint64_t missed = 0;
  };
  std::map<BrokerId, Share> shares;
  planner.image().for_each_topic([&](const TopicState& topic) {
    for (std::int32_t number = 0; number < topic.partition_count(); ++number) {
      const PartitionState& partition = *topic.partition(number);
      Share& share = shares[partition.preferred_leader()];
      ++share.preferred;
      if (partition.leader != partition.preferred_leader() && partition.in_isr(partition.preferred_leader()))
        ++share.missed;
    }
  });
  const auto imbalanced = [&](BrokerId broker) {
    const Share& share = shares[broker];
    return share.missed * kPpmAlways > share.preferred * planner.options().leader_imbalance_ppm;
  };
  const MetadataImage before = planner.image();
  before.for_each_topic([&](const TopicState& topic) {
    for (std::int32_t number = 0; number < topic.partition_count(); ++number) {
      if (imbalanced(topic.partition(number)->preferred_leader()))
        elect(planner, topic, number, ElectionType::preferred);
    }
  });
}

}  // namespace wt::controller
