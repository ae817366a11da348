// GroupMember: the protocol of streams groups.
#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/numbers.h"
#include "sim/clients/group_member.h"
#include "sim/kafka/wire/messages/streams_groups.h"

namespace wt::clients {
namespace {

using StreamsRequest = kafka::StreamsGroupHeartbeatRequest;
using StreamsResponse = kafka::StreamsGroupHeartbeatResponse;

constexpr std::int16_t kStreamsGroupHeartbeat = 88;

// A subtopology is named by the index of its topic here. All members must agree on that order.
std::vector<std::string> source_topics(const MemberOptions& options) {
  const std::set<std::string> sorted(options.topics.begin(), options.topics.end());
  return {sorted.begin(), sorted.end()};
}

StreamsRequest::Topology topology_of(const std::vector<std::string>& topics) {
  StreamsRequest::Topology topology;
  for (std::size_t index = 0; index < topics.size(); ++index) {
    StreamsRequest::Subtopology& subtopology = topology.subtopologies.emplace_back();
    subtopology.subtopology_id = std::to_string(index);
    subtopology.source_topics.push_back(topics[index]);
  }
  return topology;
}

std::vector<StreamsRequest::TaskIds> tasks_of(const std::vector<TopicPartition>& partitions,
                                              const std::vector<std::string>& topics) {
  std::vector<StreamsRequest::TaskIds> tasks;
  for (const auto& [topic, partition] : partitions) {
    const std::string id = std::to_string(std::ranges::find(topics, topic) - topics.begin());
    if (tasks.empty() || tasks.back().subtopology_id != id) tasks.emplace_back().subtopology_id = id;
    tasks.back().partitions.push_back(partition);
  }
  return tasks;
}

std::vector<TopicPartition> partitions_of(const std::vector<StreamsResponse::TaskIds>& tasks,
                                          const std::vector<std::string>& topics) {
  std::vector<TopicPartition> partitions;
  for (const StreamsResponse::TaskIds& ids : tasks) {
    std::size_t index = 0;
    if (!absl::SimpleAtoi(ids.subtopology_id, &index) || index >= topics.size()) continue;
    for (const std::int32_t partition : ids.partitions) partitions.emplace_back(topics[index], partition);
  }
  return partitions;
}

}  // namespace

Task<bool> GroupMember::report_tasks() {
  choose_id();
  const std::vector<std::string> topics = source_topics(options_);
  StreamsRequest request;
  request.group_id = options_.group;
  request.member_id = id_;
  request.member_epoch = generation_;
  if (!options_.instance_id.empty()) request.instance_id = options_.instance_id;
  request.active_tasks = tasks_of(partitions_, topics);
  request.standby_tasks.emplace();
  request.warmup_tasks.emplace();
  if (generation_ == 0) {
    request.rebalance_timeout_ms = options_.rebalance_timeout_ms;
    request.process_id = id_;
    request.topology = topology_of(topics);
  }
  const std::int32_t coordinator = co_await client_.coordinator(CoordinatorOf::group, options_.group);
  if (client_.denial() != ErrorCode::kNone) {
    take_refusal(client_.denial());
    co_return false;
  }
  const StatusOr<StreamsResponse> response =
      co_await client_.ask<StreamsResponse>(coordinator, kStreamsGroupHeartbeat, 0, request);
  if (!response.ok() || worth_a_retry(response->error_code)) {
    says_all_ = says_all_ || coordinator >= 0;
    client_.forget_coordinators();
    co_return generation_ > 0;
  }
  if (response->error_code != ErrorCode::kNone) {
    take_refusal(response->error_code);
    co_return false;
  }
  // A lost response may have had new tasks, and the coordinator repeats them only to a member that joins.
  if (std::exchange(says_all_, false) && !response->active_tasks) {
    take_refusal(ErrorCode::kFencedMemberEpoch);
    co_return false;
  }
  generation_ = response->member_epoch;
  interval_ns_ = from_ms(response->heartbeat_interval_ms);
  if (!response->active_tasks) co_return true;
  take_partitions(partitions_of(*response->active_tasks, topics));
  interval_ns_ = kRetryBackoff_ns;  // Other members wait for the tasks that it has given up.
  co_return true;
}

Task<void> GroupMember::leave_streams_group(KafkaClient& client) {
  StreamsRequest request;
  request.group_id = options_.group;
  request.member_id = id_;
  request.member_epoch = kLeavingEpoch;
  StreamsResponse response;
  co_await client.ask_coordinator<StreamsResponse>(
      CoordinatorOf::group, options_.group, kStreamsGroupHeartbeat, 0, request,
      +[](const StreamsResponse& told) { return told.error_code; }, response);
}

}  // namespace wt::clients
