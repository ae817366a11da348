// ShareGroupHeartbeat (76), ShareGroupDescribe (77), and the APIs that describe (90), alter (91) and delete
// (92) the offsets of a share group.
#include "sim/kafka/handlers/share_groups.h"

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <string>

#include "sim/controller/names.h"
#include "sim/kafka/groups/share/group.h"
#include "sim/kafka/handlers/group_call.h"
#include "sim/kafka/handlers/handlers.h"
#include "sim/kafka/security/token_roles.h"
#include "sim/kafka/server/answer_room.h"
#include "sim/kafka/server/service.h"
#include "sim/kafka/share/leader.h"
#include "sim/kafka/wire/messages/share_offsets.h"

namespace wt::kafka {
namespace {

constexpr std::int32_t kAllGroupOperations = 1 << 3 | 1 << 6 | 1 << 8 | 1 << 10 | 1 << 11;
constexpr std::size_t kMaxHeartbeatMemberId_bytes = 36;
// Before Kafka 4.4, `share.auto.offset.reset` also applied to a partition that was added to a group's topic.
constexpr int kReleaseThatReadsAddedPartitions = 4;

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

// Returns null for a valid request. Kafka gives no message for an invalid member id.
const char* fault_of(const ShareGroupHeartbeatRequest& request) {
  if (request.member_id.empty() || request.member_id.size() > kMaxHeartbeatMemberId_bytes) return "";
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
  const controller::TopicState* topic = allowed ? context.broker.image().topic(name) : nullptr;
  if (topic == nullptr)
    code = allowed ? ErrorCode::kUnknownTopicOrPartition : ErrorCode::kTopicAuthorizationFailed;
  return topic;
}

using WantedTopic = DescribeShareGroupOffsetsRequest::DescribeShareGroupOffsetsRequestTopic;
using DescribedTopic = DescribeShareGroupOffsetsResponse::DescribeShareGroupOffsetsResponseTopic;

// Returns one call for each partition of these topics.
std::vector<ShareStateCall> calls_for(ShareStateCall::Kind kind, const std::string& group,
                                      const InitializedTopics& topics) {
  std::vector<ShareStateCall> calls;
  for (const auto& [topic_id, count] : topics) {
    for (std::int32_t number = 0; number < count; ++number)
      calls.push_back({kind, {group, topic_id, number}, {}});
  }
  return calls;
}

// Creates the missing states, and then lets the group assign their partitions. A further partition of a topic
// in `started` is read from offset 0, or else `latest` would skip what it got before the first fetch.
Task<Error> initialize(RequestContext& context, const std::string& id, const InitializedTopics& wanted,
                       const std::set<Uuid>& started) {
  std::vector<ShareStateCall> calls = calls_for(ShareStateCall::Kind::create, id, wanted);
  if (context.service.profile().minor >= kReleaseThatReadsAddedPartitions) {
    for (ShareStateCall& call : calls) {
      if (started.contains(call.key.topic_id)) call.state.start_offset = 0;
    }
  }
  const ErrorCode code = co_await context.service.shares().coordinator().ask_all(calls);
  if (code != ErrorCode::kNone) co_return Error(code);
  const ShareOperation operation = [&](const ShareGroup& group, std::vector<GroupRecord>& records) {
    for (const auto& [topic_id, count] : wanted) {
      const auto known = group.topics().find(topic_id);
      if (known != group.topics().end() && known->second < count)
        records.push_back(group_record(ShareTopicKey{id, topic_id}, ShareTopicValue{count}));
    }
    return Error();
  };
  const Error error = co_await with_share_group(context, id, false, operation);
  co_return error;
}

// The topics are marked as uninitialized first, so that the group recovers from a deletion that stops half
// way.
Task<Error> delete_states(RequestContext& context, const std::string& id,
                          const std::function<bool(const Uuid&)>& is_meant) {
  InitializedTopics topics;
  const ShareOperation mark = [&](const ShareGroup& group, std::vector<GroupRecord>& records) {
    if (group.check_delete() != ErrorCode::kNone) return Error(ErrorCode::kNonEmptyGroup);
    for (const auto& [topic_id, count] : group.topics()) {
      const controller::TopicState* topic = context.broker.image().topic(topic_id);
      if (topic == nullptr || !is_meant(topic_id)) continue;
      topics[topic_id] = topic->partition_count();
      records.push_back(group_record(ShareTopicKey{id, topic_id}, ShareTopicValue()));
    }
    return Error();
  };
  Error error = co_await with_share_group(context, id, false, mark);
  if (!error.ok()) co_return error;
  const std::vector<ShareStateCall> calls = calls_for(ShareStateCall::Kind::remove, id, topics);
  const ErrorCode code = co_await context.service.shares().coordinator().ask_all(calls);
  if (code != ErrorCode::kNone) co_return Error(code);
  // A member that has joined meanwhile initializes the topics again.
  const ShareOperation forget = [&](const ShareGroup&, std::vector<GroupRecord>& records) {
    for (const auto& [topic_id, count] : topics)
      records.push_back(group_tombstone(ShareTopicKey{id, topic_id}));
    return Error();
  };
  error = co_await with_share_group(context, id, false, forget);
  co_return error;
}

std::vector<WantedTopic> topics_of(const RequestContext& context, const InitializedTopics& known) {
  std::vector<WantedTopic> topics;
  for (const auto& [topic_id, count] : known) {
    const controller::TopicState* topic = context.broker.image().topic(topic_id);
    if (topic == nullptr) continue;
    topics.emplace_back().topic_name = context.broker.topic_name(topic_id);
    for (std::int32_t number = 0; number < topic->partition_count(); ++number)
      topics.back().partitions.push_back(number);
  }
  return topics;
}

Task<DescribedTopic> describe_offsets(RequestContext& context, const std::string& group,
                                      const WantedTopic& wanted, const InitializedTopics& known) {
  DescribedTopic described;
  described.topic_name = wanted.topic_name;
  if (const auto* topic = context.broker.image().topic(wanted.topic_name))
    described.topic_id = topic->topic_id;
  ErrorCode failure = ErrorCode::kNone;  // Further partitions do not wait for a coordinator again.
  for (const std::int32_t number : wanted.partitions) {
    auto& partition = described.partitions.emplace_back();
    partition.partition_index = number;
    partition.start_offset = -1;
    const SharePartitionId id(described.topic_id, number);
    // A move that races with a deletion can leave a state that the group does not list, and members start
    // there.
    const bool may_have_state =
        known.contains(id.first) || context.broker.image().topic(kShareStateTopic) != nullptr;
    if (!may_have_state || context.broker.image().partition(id.first, number) == nullptr) continue;
    const ShareStateCall call{ShareStateCall::Kind::summarize, {group, id.first, number}, {}};
    ShareStateCall::Response summary;
    if (failure == ErrorCode::kNone) summary = co_await context.service.shares().coordinator().ask(call);
    if (summary.code != ErrorCode::kNone) failure = summary.code;
    partition.error_code = failure;
    if (summary.state.start_offset < 0) continue;
    partition.start_offset = summary.state.start_offset;
    partition.leader_epoch = summary.state.leader_epoch;
    if (context.version() == 0) continue;
    const std::int64_t high_watermark = co_await context.service.shares().high_watermark(id);
    if (high_watermark >= 0) partition.lag = share_lag(summary.state, high_watermark);
  }
  co_return described;
}

}  // namespace

Task<ErrorCode> delete_share_states(RequestContext& context, const std::string& id) {
  ErrorCode code = ErrorCode::kNone;
  const std::shared_ptr<GroupShard> shard = context.service.groups().shard_of(id, code);
  if (shard == nullptr || shard->find_as<ShareGroup>(id) == nullptr ||
      !has_share_groups(context.broker.image()))
    co_return ErrorCode::kNone;
  const std::function<bool(const Uuid&)> all = [](const Uuid&) { return true; };
  const Error error = co_await delete_states(context, id, all);
  co_return error.code;
}

Task<Reply> handle_share_group_heartbeat(RequestContext& context) {
  const auto& request = context.body<ShareGroupHeartbeatRequest>();
  ShareGroupHeartbeatResponse response;
  if (const char* fault = fault_of(request); fault != nullptr && has_share_groups(context.broker.image())) {
    set_error(Error(ErrorCode::kInvalidRequest, fault), response);
    co_return answer_with(std::move(response));
  }
  InitializedTopics wanted;
  std::set<Uuid> started;
  const ShareOperation operation = [&](const ShareGroup& group, std::vector<GroupRecord>& records) {
    response = group.heartbeat(group_caller(context), request, records, wanted);
    for (const auto& [topic_id, count] : wanted) {
      if (group.has_started(topic_id)) started.insert(topic_id);
    }
    return Error();
  };
  const bool joins = request.member_epoch == 0;
  Error error = co_await with_share_group(context, request.group_id, joins, operation);
  if (error.ok() && !wanted.empty()) {
    // Kafka initializes in the background, and assigns the partitions with a later heartbeat. Without an
    // assignment interval, repeating the heartbeat here saves a new consumer those seconds.
    const Error initialized = co_await initialize(context, request.group_id, wanted, started);
    if (initialized.ok() && context.service.shares().settings(request.group_id).assignment_interval_ms == 0)
      error = co_await with_share_group(context, request.group_id, false, operation);
  }
  if (!error.ok()) {
    // Only a heartbeat that stays in the group gets this wording from Kafka.
    if (request.member_epoch > 0 && error.message == "Group " + request.group_id + " not found.")
      error.message = "Share group " + request.group_id + " not found.";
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
    InitializedTopics known;
    const ShareOperation operation = [&known](const ShareGroup& group, std::vector<GroupRecord>&) {
      known = group.topics();
      return Error();
    };
    Error error(ErrorCode::kInvalidRequest);
    if (room.admits(wanted.group_id))
      error = co_await with_share_group(context, wanted.group_id, true, operation);
    set_error(error, described);
    if (!error.ok()) continue;
    const std::vector<WantedTopic> topics = wanted.topics ? *wanted.topics : topics_of(context, known);
    for (const WantedTopic& topic : topics) {
      DescribedTopic offsets = co_await describe_offsets(context, wanted.group_id, topic, known);
      described.topics.push_back(std::move(offsets));
    }
    room.told(described);
  }
  co_return answer_with(std::move(response));
}

Task<Reply> handle_alter_share_group_offsets(RequestContext& context) {
  const auto& request = context.body<AlterShareGroupOffsetsRequest>();
  AlterShareGroupOffsetsResponse response;
  std::vector<ShareStateCall> resets;
  const ShareOperation operation = [&](const ShareGroup& group, std::vector<GroupRecord>& records) {
    if (group.check_delete() != ErrorCode::kNone) return Error(ErrorCode::kNonEmptyGroup);
    std::set<Uuid> starting;
    for (const auto& wanted : request.topics) {
      ErrorCode code = ErrorCode::kNone;
      const controller::TopicState* topic = readable_topic(context, wanted.topic_name, code);
      // Kafka tells the id even of a topic that the client may not read.
      const auto* named = context.broker.image().topic(wanted.topic_name);
      response.responses.push_back({wanted.topic_name, named == nullptr ? Uuid() : named->topic_id, {}});
      if (topic != nullptr && !group.topics().contains(topic->topic_id))
        records.push_back(group_record(ShareTopicKey{request.group_id, topic->topic_id}, ShareTopicValue()));
      for (const auto& partition : wanted.partitions) {
        const bool exists = topic != nullptr && topic->partition(partition.partition_index) != nullptr;
        if (topic != nullptr) code = exists ? ErrorCode::kNone : ErrorCode::kUnknownTopicOrPartition;
        auto& result = response.responses.back().partitions.emplace_back();
        result.partition_index = partition.partition_index;
        set_error(Error(code, std::string(general_message(code))), result);
        if (!exists) continue;
        if (!group.has_started(topic->topic_id)) starting.insert(topic->topic_id);
        resets.push_back({ShareStateCall::Kind::reset,
                          {request.group_id, topic->topic_id, partition.partition_index},
                          {}});
        resets.back().state.start_offset = std::max<std::int64_t>(-1, partition.start_offset);
      }
    }
    for (const Uuid& topic_id : starting)
      records.push_back(group_record(ShareTopicKey{request.group_id, topic_id}, ShareTopicValue{0, true}));
    return Error();
  };
  Error error = co_await with_share_group(context, request.group_id, true, operation);
  if (error.ok()) error.code = co_await context.service.shares().coordinator().ask_all(resets);
  if (!error.ok()) response.responses.clear();
  set_error(error, response);
  co_return answer_with(std::move(response));
}

Task<Reply> handle_delete_share_group_offsets(RequestContext& context) {
  const auto& request = context.body<DeleteShareGroupOffsetsRequest>();
  DeleteShareGroupOffsetsResponse response;
  if (request.topics.empty() && !request.group_id.empty() && has_share_groups(context.broker.image()))
    co_return answer_with(std::move(response));
  for (const auto& wanted : request.topics) {
    auto& result = response.responses.emplace_back();
    result.topic_name = wanted.topic_name;
    const controller::TopicState* topic = readable_topic(context, wanted.topic_name, result.error_code);
    if (topic == nullptr) continue;
    result.topic_id = topic->topic_id;
    set_error(Error(ErrorCode::kUnknownTopicOrPartition, "There is no offset information to delete."),
              result);
  }
  const std::function<bool(const Uuid&)> is_meant = [&response](const Uuid& topic_id) {
    bool is_named = false;
    for (auto& result : response.responses) {
      if (result.topic_id != topic_id) continue;
      result.error_code = ErrorCode::kNone;
      result.error_message.reset();
      is_named = true;
    }
    return is_named;
  };
  const Error error = co_await delete_states(context, request.group_id, is_meant);
  if (!error.ok()) response.responses.clear();
  set_error(error, response);
  co_return answer_with(std::move(response));
}

}  // namespace wt::kafka
