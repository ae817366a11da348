#include "sim/cluster/traffic_facts.h"

#include "sim/cluster/leader_memory.h"
#include "sim/cluster/member_connections.h"
#include "sim/kernel/refusals.h"

namespace wt::cluster {

traffic::ClusterFacts traffic_facts(Cluster& cluster) {
  const auto of_group = [&cluster](const std::string& id) {
    traffic::GroupFacts facts;
    const std::optional<GroupView> group = cluster.group(id);
    facts.is_known = group.has_value();
    if (!group) return facts;
    const auto shard = shard_with_group(cluster, id);
    for (const kafka::MemberView& member : group->members) {
      const bool is_connected =
          shard != nullptr && is_member_connected(cluster, *shard, id, member.member_id);
      for (const auto& one : member.partitions)
        facts.held[{subject_key(one.topic, one.partition), hash_text(member.client_id)}] |= is_connected;
    }
    for (const GroupView::Offset& one : group->offsets)
      facts.commits[subject_key(one.topic, one.partition)] = one.offset;
    return facts;
  };
  return {of_group, [&cluster](std::string_view topic, std::int32_t partition) {
            return leader_log(cluster, topic, partition);
          }};
}

}  // namespace wt::cluster
