#include "sim/kafka/groups/coordinator.h"

#include <algorithm>
#include <cstdlib>
#include <limits>
#include <utility>

#include "sim/kafka/groups/hash_order.h"
#include "sim/kafka/groups/offsets.h"
#include "sim/kernel/kernel.h"

namespace wt::kafka {
namespace {

controller::CreateTopics::Topic offsets_topic(const GroupCoordinatorOptions& options) {
  controller::CreateTopics::Topic topic;
  topic.name = kOffsetsTopic;
  topic.partitions = options.partitions;
  topic.replication_factor = options.replication_factor;
  topic.configs.push_back({"cleanup.policy", "compact"});
  topic.configs.push_back({"compression.type", "producer"});
  topic.configs.push_back({"segment.bytes", std::to_string(options.segment_bytes)});
  return topic;
}

}  // namespace

std::int32_t group_partition(std::string_view group, std::int32_t partitions) {
  const auto hash = static_cast<std::int32_t>(java_hash(group));
  return hash == std::numeric_limits<std::int32_t>::min() ? 0 : std::abs(hash) % partitions;
}

GroupCoordinator::GroupCoordinator(Process& process, broker::Broker& broker,
                                   const GroupCoordinatorOptions& options)
    : process_(process), broker_(broker), options_(options), topic_(process, broker, offsets_topic(options)) {
  options_.modules.insert(options_.modules.begin(), &offsets_module());
  for (const GroupModule* module : options_.modules) {
    for (const RecordType& type : module->types) codec_.add(type);
  }
  broker_.follower().add_listener(*this);
}

GroupCoordinator::~GroupCoordinator() = default;

std::shared_ptr<GroupShard> GroupCoordinator::shard_of(std::string_view group, ErrorCode& code) const {
  code = ErrorCode::kNotCoordinator;
  const auto found = shards_.find(group_partition(group, partition_count()));
  if (found == shards_.end() || found->second->stopped()) return nullptr;
  code = ErrorCode::kNone;
  return found->second;
}

std::vector<std::shared_ptr<GroupShard>> GroupCoordinator::listed_shards() const {
  std::vector<std::int32_t> numbers;
  for (const auto& [number, shard] : shards_) {
    if (!shard->stopped()) numbers.push_back(number);
  }
  sort_as_concurrent_map(kOffsetsTopic, most_shards_, numbers);
  std::vector<std::shared_ptr<GroupShard>> listed;
  listed.reserve(numbers.size());
  for (const std::int32_t number : numbers) listed.push_back(shards_.at(number));
  return listed;
}

Task<GroupAnswer> GroupCoordinator::run(const GroupCall& call, const GroupOperation& operation) {
  GroupAnswer answer;
  const std::shared_ptr<GroupShard> shard = shard_of(call.group, answer.code);
  if (shard == nullptr) co_return answer;
  answer = co_await shard->run(call, operation);
  co_return answer;
}

// --- following the metadata ---

void GroupCoordinator::on_metadata(const controller::ImagePtr& before, const controller::ImagePtr& now) {
  DeletedTopics deleted;
  bool own_topic_changed = false;
  controller::MetadataImage::for_each_changed_topic(
      *before, *now, [&](const controller::TopicState* old, const controller::TopicState* topic) {
        if (topic == nullptr) deleted.push_back({old->name, old->topic_id});
        own_topic_changed = own_topic_changed || (topic == nullptr ? old : topic)->name == kOffsetsTopic;
      });
  if (!deleted.empty()) {
    const auto shared = std::make_shared<DeletedTopics>(std::move(deleted));
    for (const auto& [number, shard] : shards_) shard->on_topics_deleted(shared);
  }
  if (own_topic_changed) update_shards();
}

// The broker was told before this and has its partitions in the state that the metadata says.
void GroupCoordinator::update_shards() {
  topic_.update(shards_, [this](const std::shared_ptr<broker::Partition>& partition) {
    return std::make_shared<GroupShard>(process_, broker_, options_, codec_, partition);
  });
  most_shards_ = std::max(most_shards_, shards_.size());
}

}  // namespace wt::kafka
