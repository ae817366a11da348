// Checks a StreamsGroupHeartbeat before its group is looked up, in Kafka's order.
#include <algorithm>
#include <utility>

#include "sim/kafka/groups/streams/group.h"

namespace wt::kafka {
namespace {

using controller::Error;
using StreamsRequest = StreamsGroupHeartbeatRequest;

Error invalid(std::string message) {
  return Error(ErrorCode::kInvalidRequest, std::move(message));
}

Error check_features(const StreamsRequest& request, int release) {
  if (release < kReleaseWithStaticStreamsMembers) {
    if (request.instance_id) return invalid("Static membership is not yet supported.");
    if (request.task_offsets) return invalid("TaskOffsets are not supported yet.");
    if (request.task_end_offsets) return invalid("TaskEndOffsets are not supported yet.");
    if (request.warmup_tasks && !request.warmup_tasks->empty())
      return invalid("WarmupTasks are not supported yet.");
  }
  const auto has_regex = [](const StreamsSubtopology& subtopology) {
    return !subtopology.source_topic_regex.empty();
  };
  if (request.topology && std::ranges::any_of(request.topology->subtopologies, has_regex))
    return invalid("Regular expressions for source topics are not supported yet.");
  return {};
}

Error check_first_heartbeat(const StreamsRequest& request) {
  if (request.rebalance_timeout_ms == -1)
    return invalid("RebalanceTimeoutMs must be provided in first request.");
  for (const auto& [tasks, name] :
       {std::pair(&request.active_tasks, "Active"), std::pair(&request.standby_tasks, "Standby"),
        std::pair(&request.warmup_tasks, "Warmup")}) {
    if (!*tasks || !(*tasks)->empty())
      return invalid(std::string(name) + "Tasks must be empty when (re-)joining.");
  }
  if (!request.topology) return invalid("Topology must be non-null when (re-)joining.");
  for (const StreamsSubtopology& subtopology : request.topology->subtopologies) {
    for (const StreamsInternalTopic& topic : subtopology.state_changelog_topics) {
      if (topic.partitions == 0) continue;
      return Error(ErrorCode::kStreamsInvalidTopology,
                   "Changelog topic " + topic.name +
                       " must have an undefined partition count, but it is set to " +
                       std::to_string(topic.partitions) + ".");
    }
  }
  return {};
}

}  // namespace

Error check_streams_heartbeat(const StreamsRequest& request, int release) {
  if (Error error = check_features(request, release); !error.ok()) return error;
  const auto is_blank = [](std::string_view text) {
    return std::ranges::all_of(text, [](char c) { return static_cast<unsigned char>(c) <= ' '; });
  };
  if (is_blank(request.member_id)) return invalid("MemberId can't be empty.");
  if (is_blank(request.group_id)) return invalid("GroupId can't be empty.");
  if (request.instance_id && is_blank(*request.instance_id)) return invalid("InstanceId can't be empty.");
  if (request.rack_id && is_blank(*request.rack_id)) return invalid("RackId can't be empty.");
  if (request.member_epoch == kJoinEpoch) return check_first_heartbeat(request);
  if (request.member_epoch == kStaticLeaveEpoch && !request.instance_id)
    return invalid("InstanceId can't be null.");
  if (request.member_epoch < kStaticLeaveEpoch) {
    return invalid("MemberEpoch is " + std::to_string(request.member_epoch) +
                   ", but must be greater than or equal to -2.");
  }
  if (request.active_tasks.has_value() != request.standby_tasks.has_value() ||
      request.active_tasks.has_value() != request.warmup_tasks.has_value())
    return invalid("If one task-type is non-null, all must be non-null.");
  return request.topology ? invalid("Topology can only be provided when (re-)joining.") : Error();
}

}  // namespace wt::kafka
