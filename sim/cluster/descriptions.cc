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

namespace {

// A group that subscribes reads its topics whole, also while no member has a partition. One whose consumers
// assign partitions themselves may be meant to read only some.
std::vector<kafka::MemberView::Partition> uncommitted_partitions(const Cluster& cluster,
                                                                 const GroupView& view) {
  std::set<std::pair<std::string_view, std::int32_t>> known;
  std::set<std::string_view> topics;
  for (const GroupView::Offset& offset : view.offsets) {
    known.emplace(offset.topic, offset.partition);
    topics.insert(offset.topic);
  }
  std::vector<kafka::MemberView::Partition> out;
  for (const kafka::MemberView& member : view.members) {
    for (const kafka::MemberView::Partition& owned : member.partitions) {
      if (known.emplace(owned.topic, owned.partition).second) out.push_back(owned);
      topics.insert(owned.topic);
    }
  }
  const controller::ImagePtr image = cluster.image();
  if (view.protocol_type.empty() || image == nullptr) return out;
  for (const std::string_view name : topics) {
    const controller::TopicState* const topic = image->topic(name);
    for (std::int32_t number = 0; topic != nullptr && number < topic->partition_count(); ++number) {
      if (!known.contains({name, number})) out.push_back({std::string(name), number});
    }
  }
  return out;
}

}  // namespace

std::vector<kafka::MemberView::Partition> uncommitted_of(const Cluster& cluster, const GroupView& view) {
  std::vector<kafka::MemberView::Partition> out = uncommitted_partitions(cluster, view);
  std::erase_if(out, [&cluster](const kafka::MemberView::Partition& one) {
    const auto partition = cluster.partition(one.topic, one.partition);
    return !partition || partition->hw <= partition->log_start;
  });
  return out;
}

bool is_lag_complete(const Cluster& cluster, const GroupView& view) {
  // The partitions of a deleted topic have no records left to read.
  const auto lacks_leader = [&cluster](const auto& place) {
    const auto partition = cluster.partition(place.topic, place.partition);
    return partition && partition->hw < 0;
  };
  const std::vector<kafka::MemberView::Partition> uncommitted = uncommitted_partitions(cluster, view);
  return (!view.offsets.empty() || !uncommitted.empty()) && std::ranges::none_of(uncommitted, lacks_leader) &&
         std::ranges::none_of(view.offsets, lacks_leader) && !lacks_share_partitions(cluster, view);
}

}  // namespace wt::cluster
