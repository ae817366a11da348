#include "sim/cluster/member_connections.h"

#include "sim/kafka/groups/classic/classic_group.h"

namespace wt::cluster {

std::shared_ptr<kafka::GroupShard> shard_with_group(const Cluster& cluster, const std::string& id) {
  for (const std::int32_t broker : cluster.broker_ids()) {
    const kafka::GroupCoordinator* const groups = cluster.group_coordinator(broker);
    kafka::ErrorCode unused = kafka::ErrorCode::kNone;
    auto shard = groups == nullptr ? nullptr : groups->shard_of(id, unused);
    if (shard != nullptr && shard->state() == kafka::GroupShard::State::ready && shard->find(id) != nullptr)
      return shard;
  }
  return nullptr;
}

bool is_member_connected(Cluster& cluster, const kafka::GroupShard& shard, const std::string& group,
                         const std::string& member_id) {
  const auto* const classic = shard.find_as<kafka::ClassicGroup>(group);
  // A member counts as a speaker only once its request has a response.
  if (const kafka::ClassicMember* const member =
          classic == nullptr ? nullptr : classic->members().find(member_id)) {
    if (const auto ticket = member->awaiting_join ? member->awaiting_join : member->awaiting_sync)
      return cluster.has_kafka_client(shard.connection_of(*ticket));
  }
  const auto& speakers = cluster.controls().speakers.members;
  const auto speaker = speakers.find({group, member_id});
  return speaker != speakers.end() && cluster.has_kafka_client(speaker->second);
}

}  // namespace wt::cluster
