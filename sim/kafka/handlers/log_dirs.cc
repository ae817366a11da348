// AlterReplicaLogDirs (34) and DescribeLogDirs (35).
//
// A broker has one log directory, which only is a name. The data of a partition is there once, in the shared
// storage; its bytes are counted at the leader, and the other replicas say that they hold none. With
// replicated logs, each replica counts its own copy.
#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "sim/broker/broker.h"
#include "sim/broker/replicas.h"
#include "sim/controller/names.h"
#include "sim/kafka/handlers/handlers.h"
#include "sim/kafka/handlers/log_dir.h"
#include "sim/kafka/wire/messages/cluster.h"
#include "sim/kafka/wire/messages/replica_moves.h"

namespace wt::kafka {
namespace {

using Result = DescribeLogDirsResponse::DescribeLogDirsResult;

// A terabyte: no option sets it, and nothing runs into it.
constexpr std::int64_t kDisk_bytes = std::int64_t{1} << 40;
constexpr std::size_t kLongestName_bytes = 255;
constexpr std::size_t kMoveSuffix_bytes = 1 + 32 + 7;  // ".", a UUID in hexadecimal, "-future"

// What a request asks for.
class WantedPartitions {
 public:
  explicit WantedPartitions(const DescribeLogDirsRequest& request) {
    if (!request.topics) return;
    partitions_.emplace();
    for (const auto& topic : *request.topics)
      (*partitions_)[topic.topic].insert(topic.partitions.begin(), topic.partitions.end());
  }
  bool has(const broker::PartitionIdentity& identity) const {
    if (!partitions_) return true;
    const auto topic = partitions_->find(identity.topic);
    return topic != partitions_->end() && topic->second.contains(identity.index);
  }

 private:
  std::optional<std::map<std::string, std::set<std::int32_t>>> partitions_;  // nothing: all
};

std::int64_t held_bytes(const broker::Partition& partition) {
  const bool has_copy = partition.role() == broker::Role::leader || partition.replicas() != nullptr;
  return has_copy ? partition.size_bytes() : 0;
}

// The partitions of a topic come one after the other.
void add(const broker::Partition& partition, Result& result) {
  const broker::PartitionIdentity& identity = partition.identity();
  if (result.topics.empty() || result.topics.back().name != identity.topic)
    result.topics.emplace_back().name = identity.topic;
  auto& answer = result.topics.back().partitions.emplace_back();
  answer.partition_index = identity.index;
  answer.partition_size = held_bytes(partition);
}

// The order of the checks is Kafka's: the name, the directory, the replica.
ErrorCode check_move(const broker::Broker& broker, const std::string& path, const std::string& topic,
                     std::int32_t partition) {
  // A copy that is being moved has a folder of its own, and so a longer name.
  if (topic.size() + 1 + std::to_string(partition).size() + kMoveSuffix_bytes > kLongestName_bytes)
    return ErrorCode::kInvalidTopicException;
  if (path != log_dir_of(broker)) return ErrorCode::kLogDirNotFound;
  const broker::Found found = broker.find(topic, partition);
  return found.lookup == broker::Lookup::found ? ErrorCode::kNone : ErrorCode::kReplicaNotAvailable;
}

}  // namespace

Task<Reply> handle_alter_replica_log_dirs(RequestContext& context) {
  AlterReplicaLogDirsResponse response;
  for (const auto& dir : context.body<AlterReplicaLogDirsRequest>().dirs) {
    for (const auto& topic : dir.topics) {
      auto& results = response.results.emplace_back();
      results.topic_name = topic.name;
      for (const std::int32_t partition : topic.partitions) {
        auto& result = results.partitions.emplace_back();
        result.partition_index = partition;
        result.error_code = check_move(context.broker, dir.path, topic.name, partition);
      }
    }
  }
  co_return answer_with(std::move(response));
}

Task<Reply> handle_describe_log_dirs(RequestContext& context) {
  const auto& request = context.body<DescribeLogDirsRequest>();
  DescribeLogDirsResponse response;
  Result& result = response.results.emplace_back();
  result.log_dir = log_dir_of(context.broker);
  const broker::LogStore* const disk = context.broker.log_store();
  result.total_bytes = disk == nullptr ? kDisk_bytes : disk->capacity_bytes();
  result.usable_bytes = result.total_bytes;
  const WantedPartitions wanted(request);
  for (const auto& [key, partition] : context.broker.partitions()) {
    result.usable_bytes -= std::min(result.usable_bytes, held_bytes(*partition));
    if (wanted.has(partition->identity())) add(*partition, result);
  }
  co_return answer_with(std::move(response));
}

}  // namespace wt::kafka
