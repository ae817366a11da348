#include "sim/cluster/descriptions.h"

#include <algorithm>
#include <set>
#include <utility>

#include "sim/cluster/share_groups.h"

namespace wt::cluster {

std::int64_t lag_of(const Cluster& cluster, const GroupView::Offset& committed) {
  const auto partition = cluster.partition(committed.topic, committed.partition);
  return !partition || partition->hw < 0 ? -1 : std::max<std::int64_t>(0, partition->hw - committed.offset);
}

std::vector<kafka::MemberView::Partition> uncommitted_of(const Cluster& cluster, const GroupView& view) {
  std::set<std::pair<std::string_view, std::int32_t>> committed;
  for (const GroupView::Offset& offset : view.offsets) committed.emplace(offset.topic, offset.partition);
  std::vector<kafka::MemberView::Partition> out;
  for (const kafka::MemberView& member : view.members) {
    for (const kafka::MemberView::Partition& owned : member.partitions) {
      if (committed.contains({owned.topic, owned.partition})) continue;
      const auto partition = cluster.partition(owned.topic, owned.partition);
      if (partition && partition->hw > partition->log_start) out.push_back(owned);
    }
  }
  return out;
}

bool is_lag_complete(const Cluster& cluster, const GroupView& view) {
  // The partitions of a deleted topic have no records left to read.
  const auto lacks_leader = [&cluster](const auto& place) {
    const auto partition = cluster.partition(place.topic, place.partition);
    return partition && partition->hw < 0;
  };
  bool reads = !view.offsets.empty();
  for (const kafka::MemberView& member : view.members) {
    if (std::ranges::any_of(member.partitions, lacks_leader)) return false;
    reads = reads || !member.partitions.empty();
  }
  return reads && std::ranges::none_of(view.offsets, lacks_leader) && !lacks_share_partitions(cluster, view);
}

}  // namespace wt::cluster
