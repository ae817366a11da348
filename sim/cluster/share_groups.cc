#include "sim/cluster/share_groups.h"

#include <algorithm>
#include <map>
#include <utility>

#include "sim/kafka/groups/share/group.h"
#include "sim/kafka/server/service.h"
#include "sim/kafka/share/leader.h"

namespace wt::cluster {

std::vector<SharePartitionView> share_partitions(const Cluster& cluster, std::string_view group) {
  std::map<std::pair<std::string, std::int32_t>, SharePartitionView> found;
  const controller::ImagePtr image = cluster.image();
  const controller::TopicState* const states =
      image == nullptr ? nullptr : image->topic(kafka::kShareStateTopic);
  if (states == nullptr) return {};
  for (const std::int32_t broker : cluster.broker_ids()) {
    kafka::KafkaService* const service = cluster.kafka_service(broker);
    if (service == nullptr) continue;
    for (auto& [id, state] : service->shares().coordinator().states_of(group)) {
      const kafka::ShareStateKey key{std::string(group), id.first, id.second};
      const std::int32_t state_partition = kafka::group_partition(key.text(), states->partition_count());
      const controller::PartitionState* const partition = image->partition(id.first, id.second);
      // A replaced coordinator may not know it yet.
      if (partition == nullptr || states->partition(state_partition)->leader != broker) continue;
      kafka::KafkaService* const leader =
          cluster.has_broker(partition->leader) ? cluster.kafka_service(partition->leader) : nullptr;
      const kafka::SharePartition* const live = leader == nullptr ? nullptr : leader->shares().partition(key);
      const kafka::ShareWindow* const window = live == nullptr ? nullptr : live->window(state.state_epoch);
      const std::string& topic = image->topic(id.first)->name;
      SharePartitionView& view = found[{topic, id.second}];
      view = {topic, id.second, broker, state_partition, std::move(state), {}};
      view.window = window != nullptr ? *window : kafka::ShareWindow(view.stored);
    }
  }
  std::vector<SharePartitionView> views;
  views.reserve(found.size());
  for (auto& [place, view] : found) views.push_back(std::move(view));
  return views;
}

bool lacks_share_partitions(const Cluster& cluster, const GroupView& group) {
  kafka::ErrorCode code = kafka::ErrorCode::kNone;
  kafka::GroupCoordinator* const coordinator = cluster.group_coordinator(group.coordinator);
  const auto shard = coordinator == nullptr ? nullptr : coordinator->shard_of(group.group, code);
  const kafka::Group* const found = shard == nullptr ? nullptr : shard->find(group.group);
  const controller::ImagePtr image = cluster.image();
  if (found == nullptr || found->kind() != kafka::GroupKind::share || image == nullptr) return false;
  const std::vector<SharePartitionView> views = share_partitions(cluster, group.group);
  return std::ranges::any_of(static_cast<const kafka::ShareGroup*>(found)->topics(), [&](const auto& entry) {
    const controller::TopicState* const topic = image->topic(entry.first);
    return topic != nullptr &&
           std::ranges::count(views, topic->name, &SharePartitionView::topic) < entry.second;
  });
}

std::int32_t share_delivery_limit(const Cluster& cluster, const std::string& group) {
  for (const std::int32_t broker : cluster.broker_ids()) {
    if (kafka::KafkaService* const service = cluster.kafka_service(broker))
      return service->shares().settings(group).delivery_count_limit;
  }
  return 0;
}

}  // namespace wt::cluster
