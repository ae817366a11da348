#include "sim/cluster/descriptions.h"

#include <algorithm>
#include <set>
#include <utility>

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

}  // namespace wt::cluster
