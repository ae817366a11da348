// ShareGroupHeartbeat (76), ShareGroupDescribe (77), and the APIs that describe (90), alter (91) and delete
// (92) the offsets of a share group.
#include <algorithm>
#include <functional>
#include <map>
#include <string>

#include "sim/controller/names.h"
#include "sim/kafka/handlers/answer_room.h"
#include "sim/kafka/handlers/authorization.h"
#include "sim/kafka/handlers/group_call.h"
#include "sim/kafka/handlers/handlers.h"
#include "sim/kafka/share/leader.h"
#include "sim/kafka/wire/messages/share_offsets.h"

namespace wt::kafka {
namespace {

constexpr std::int32_t kAllGroupOperations = 1 << 3 | 1 << 6 | 1 << 8 | 1 << 10 | 1 << 11;
constexpr std::size_t kMaxHeartbeatMemberId_bytes = 36;

using controller::Error;
using ShareOperation = std::function<Error(const ShareGroup& group, std::vector<GroupRecord>& records)>;

// Runs the operation at the group's coordinator and writes its records. With `may_create`, an unknown group
// is an empty one, which exists from its first record on.
Task<Error> with_share_group(RequestContext& context, const std::string& id, bool may_create,
                             const ShareOperation& operation) {
  if (!has_share_groups(context.broker.image())) co_return Error(ErrorCode::kUnsupportedVersion);
  if (id.empty()) co_return Error(ErrorCode::kInvalidGroupId);
  GroupCall call = group_call(context, id);
  call.records_of = RecordsOf::caller;
  Error error;
  const GroupOperation in_shard = [&](GroupShard& shard, Ticket ticket, Outcome& outcome) {
    const bool is_unknown = shard.find(id) == nullptr;
    if (const auto* group = shard.find_as<ShareGroup>(id)) {
      error = operation(*group, outcome.records);
    } else if (is_unknown && may_create) {
      error = operation(ShareGroup(id, shard), outcome.records);
    } else {
      error = Error(ErrorCode::kGroupIdNotFound,
                    "Group " + id + (is_unknown ? " not found." : " is not a share group."));
    }
    outcome.answer(ticket, ShareGroupValue());
  };
  const GroupAnswer result = co_await context.service.groups().run(call, in_shard);
  co_return result.ok() ? error : Error(result.code);
}

template <class Result>
void set_error(const Error& error, Result& result) {
  result.error_code = error.code;
  if (!error.message.empty()) result.error_message = error.message;
}

const char* fault_of(const ShareGroupHeartbeatRequest& request) {
  if (request.member_id.empty()) return "MemberId can't be empty.";
  if (request.member_id.size() > kMaxHeartbeatMemberId_bytes) return "MemberId is too long.";
  if (request.group_id.empty()) return "GroupId can't be empty.";
  if (request.rack_id && request.rack_id->empty()) return "RackId can't be empty.";
  if (request.member_epoch == 0 &&
      (!request.subscribed_topic_names || request.subscribed_topic_names->empty()))
    return "SubscribedTopicNames must be set in first request.";
  return request.member_epoch < -1 ? "MemberEpoch is invalid." : nullptr;
}

// It returns null and sets `code` for a topic that is unknown or that the client may not read.
const controller::TopicState* readable_topic(const RequestContext& context, const std::string& name,
                                             ErrorCode& code) {
  const bool allowed = may_consume(context, name);
  const controller::TopicState* topic =
      allowed ? context.broker.image().topic(controller::kafka_topic_name(name)) : nullptr;
  if (topic == nullptr)
    code = allowed ? ErrorCode::kUnknownTopicOrPartition : ErrorCode::kTopicAuthorizationFailed;
  return topic;
}

using States = std::map<SharePartitionId, ShareStateValue>;
using WantedTopic = DescribeShareGroupOffsetsRequest::DescribeShareGroupOffsetsRequestTopic;
using DescribedTopic = DescribeShareGroupOffsetsResponse::DescribeShareGroupOffsetsResponseTopic;

std::vector<WantedTopic> topics_of(const RequestContext& context, const States& states) {
  std::vector<WantedTopic> topics;
  for (const auto& [id, state] : states) {
    const std::string name = context.broker.topic_name(id.first);
    if (name.empty()) continue;
    if (topics.empty() || topics.back().topic_name != name) topics.emplace_back().topic_name = name;
    topics.back().partitions.push_back(id.second);
  }
  return topics;
}

Task<DescribedTopic> describe_offsets(RequestContext& context, const WantedTopic& wanted,
                                      const States& states) {
  DescribedTopic described;
  described.topic_name = wanted.topic_name;
  if (const auto* topic = context.broker.image().topic(controller::kafka_topic_name(wanted.topic_name)))
    described.topic_id = topic->topic_id;
  for (const std::int32_t number : wanted.partitions) {
    auto& partition = described.partitions.emplace_back();
    partition.partition_index = number;
    partition.start_offset = -1;
    const auto state = states.find({described.topic_id, number});
    if (state == states.end() || state->second.end_offset < 0) continue;
    partition.start_offset = state->second.start_offset();
    partition.leader_epoch = std::max(0, state->second.leader_epoch);
    if (context.version() == 0) continue;
    const ShareStateCall call{ShareStateCall::Kind::high_watermark, {"", described.topic_id, number}, {}};
    const ShareStateCall::Response end = co_await context.service.shares().states().ask(call);
    if (end.high_watermark < 0) continue;
    partition.lag = std::max<std::int64_t>(0, end.high_watermark - state->second.end_offset);
    for (const ShareStateValue::Range& range : state->second.unfinished)
      partition.lag = saturating_add(partition.lag, range.last_offset - range.first_offset + 1);
  }
  co_return described;
}

}  // namespace

Task<Reply> handle_share_group_heartbeat(RequestContext& context) {
  const auto& request = context.body<ShareGroupHeartbeatRequest>();
  ShareGroupHeartbeatResponse response;
  if (const char* fault = fault_of(request); fault != nullptr && has_share_groups(context.broker.image())) {
    set_error(Error(ErrorCode::kInvalidRequest, fault), response);
    co_return answer_with(std::move(response));
  }
  const ShareOperation operation = [&](const ShareGroup& group, std::vector<GroupRecord>& records) {
    response = group.heartbeat(group_caller(context), request, records);
    return Error();
  };
  const bool joins = request.member_epoch == 0;
  const Error error = co_await with_share_group(context, request.group_id, joins, operation);
  if (!error.ok()) {
    response = {};
    set_error(error, response);
  }
  co_return answer_with(std::move(response));
}

Task<Reply> handle_share_group_describe(RequestContext& context) {
  const auto& request = context.body<ShareGroupDescribeRequest>();
  ShareGroupDescribeResponse response;
  AnswerRoom room(context.version());
  for (const std::string& id : request.group_ids) {
    auto& described = response.groups.emplace_back();
    described.group_id = id;
    if (!room.admits(id)) {
      described.error_code = ErrorCode::kInvalidRequest;
      continue;
    }
    const ShareOperation operation = [&](const ShareGroup& group, std::vector<GroupRecord>&) {
      described = group.describe();
      if (request.include_authorized_operations) described.authorized_operations = kAllGroupOperations;
      return Error();
    };
    const Error error = co_await with_share_group(context, id, false, operation);
    set_error(error, described);
    room.told(described);
  }
  co_return answer_with(std::move(response));
}

Task<Reply> handle_describe_share_group_offsets(RequestContext& context) {
  DescribeShareGroupOffsetsResponse response;
  AnswerRoom room(context.version());
  for (const auto& wanted : context.body<DescribeShareGroupOffsetsRequest>().groups) {
    auto& described = response.groups.emplace_back();
    described.group_id = wanted.group_id;
    States states;
    const ShareOperation operation = [&states](const ShareGroup& group, std::vector<GroupRecord>&) {
      states = group.states();
      return Error();
    };
    Error error(ErrorCode::kInvalidRequest);
    if (room.admits(wanted.group_id))
      error = co_await with_share_group(context, wanted.group_id, true, operation);
    set_error(error, described);
    if (!error.ok()) continue;
    const std::vector<WantedTopic> topics = wanted.topics ? *wanted.topics : topics_of(context, states);
    for (const WantedTopic& topic : topics) {
      DescribedTopic offsets = co_await describe_offsets(context, topic, states);
      described.topics.push_back(std::move(offsets));
    }
    room.told(described);
  }
  co_return answer_with(std::move(response));
}

Task<Reply> handle_alter_share_group_offsets(RequestContext& context) {
  const auto& request = context.body<AlterShareGroupOffsetsRequest>();
  AlterShareGroupOffsetsResponse response;
  const ShareOperation operation = [&](const ShareGroup& group, std::vector<GroupRecord>& records) {
    if (group.check_delete() != ErrorCode::kNone) return Error(ErrorCode::kNonEmptyGroup);
    for (const auto& wanted : request.topics) {
      ErrorCode code = ErrorCode::kNone;
      const controller::TopicState* topic = readable_topic(context, wanted.topic_name, code);
      response.responses.push_back({wanted.topic_name, topic == nullptr ? Uuid() : topic->topic_id, {}});
      for (const auto& partition : wanted.partitions) {
        const bool exists = topic != nullptr && topic->partition(partition.partition_index) != nullptr;
        if (topic != nullptr) code = exists ? ErrorCode::kNone : ErrorCode::kUnknownTopicOrPartition;
        response.responses.back().partitions.push_back({partition.partition_index, code, std::nullopt});
        if (!exists) continue;
        records.push_back(
            group_record(ShareStateKey{request.group_id, topic->topic_id, partition.partition_index},
                         group.new_state(std::max<std::int64_t>(-1, partition.start_offset))));
      }
    }
    return Error();
  };
  const Error error = co_await with_share_group(context, request.group_id, true, operation);
  if (!error.ok()) response.responses.clear();
  set_error(error, response);
  co_return answer_with(std::move(response));
}

Task<Reply> handle_delete_share_group_offsets(RequestContext& context) {
  const auto& request = context.body<DeleteShareGroupOffsetsRequest>();
  DeleteShareGroupOffsetsResponse response;
  if (request.topics.empty() && !request.group_id.empty() && has_share_groups(context.broker.image()))
    co_return answer_with(std::move(response));
  const ShareOperation operation = [&](const ShareGroup& group, std::vector<GroupRecord>& records) {
    if (group.check_delete() != ErrorCode::kNone) return Error(ErrorCode::kNonEmptyGroup);
    for (const auto& wanted : request.topics) {
      auto& result = response.responses.emplace_back();
      result.topic_name = wanted.topic_name;
      const controller::TopicState* topic = readable_topic(context, wanted.topic_name, result.error_code);
      if (topic == nullptr) continue;
      result.topic_id = topic->topic_id;
      const std::size_t before = records.size();
      for (const auto& [id, state] : group.states()) {
        if (id.first == topic->topic_id)
          records.push_back(group_tombstone(ShareStateKey{request.group_id, id.first, id.second}));
      }
      if (records.size() == before)
        set_error(Error(ErrorCode::kUnknownTopicOrPartition, "There is no offset information to delete."),
                  result);
    }
    return Error();
  };
  const Error error = co_await with_share_group(context, request.group_id, false, operation);
  if (!error.ok()) response.responses.clear();
  set_error(error, response);
  co_return answer_with(std::move(response));
}

}  // namespace wt::kafka
