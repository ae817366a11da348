// StreamsGroupHeartbeat (88), StreamsGroupDescribe (89), StreamsGroupTopologyDescriptionUpdate (93).
#include "sim/kafka/wire/messages/streams_groups.h"

#include <algorithm>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/broker/broker.h"
#include "sim/controller/names.h"
#include "sim/kafka/groups/streams/group.h"
#include "sim/kafka/handlers/group_call.h"
#include "sim/kafka/handlers/handlers.h"
#include "sim/kafka/quotas/throttle.h"
#include "sim/kafka/security/authorizer.h"
#include "sim/kafka/server/answer_room.h"
#include "sim/kernel/kernel.h"

namespace wt::kafka {
namespace {

using controller::Error;

// These are READ, DELETE, DESCRIBE, DESCRIBE_CONFIGS and ALTER_CONFIGS, which is all that a group offers.
constexpr std::int32_t kAllStreamsOperations = 1 << 3 | 1 << 6 | 1 << 8 | 1 << 10 | 1 << 11;
constexpr std::int8_t kDescriptionNotStored = 1;
constexpr DurationNs kInternalTopicsTimeout_ns = 30 * kSecond_ns;

// The broker's configs and the cluster's features must both allow the protocol.
bool are_streams_enabled(const RequestContext& context) {
  if ((context.service.groups().options().protocols & kStreamsProtocol) == 0) return false;
  const auto& features = context.broker.image().features();
  const auto version = features.find("streams.version");
  return version != features.end() && version->second > 0;
}

template <class Response>
Reply refusal(const Error& error) {
  Response response;
  response.error_code = error.code;
  if (!error.message.empty()) response.error_message = error.message;
  return answer_with(std::move(response));
}

template <class Predicate>
std::string names_where(const std::vector<std::string>& names, std::string_view separator,
                        const Predicate& predicate) {
  std::string list;
  for (const std::string& name : names) {
    if (predicate(name)) list.append(separator).append(name);
  }
  return list;
}

Error check_topics(const RequestContext& context, const StreamsGroupHeartbeatRequest::Topology& topology) {
  std::vector<std::string> names;
  std::set<std::string> seen;
  for (const StreamsSubtopology& subtopology : topology.subtopologies) {
    for (const std::string& name : topics_named_by(subtopology)) {
      if (seen.insert(name).second) names.push_back(name);
    }
  }
  const std::string internal = names_where(names, ",", controller::is_internal_topic);
  if (!internal.empty()) {
    return Error(ErrorCode::kStreamsInvalidTopology, "Use of Kafka internal topics " + internal.substr(1) +
                                                         " in a Kafka Streams topology is prohibited.");
  }
  const std::string invalid = names_where(
      names, ",", [](const std::string& name) { return !controller::validate_topic_name(name).ok(); });
  if (!invalid.empty())
    return Error(ErrorCode::kStreamsInvalidTopology,
                 "Topic names " + invalid.substr(1) + " are not valid topic names.");
  if (!context.service.options().authorizer) return {};
  const Authorizer authorizer(context);
  const bool allowed = std::ranges::all_of(names, [&authorizer](const std::string& name) {
    return authorizer.check(AclOperation::describe, AclResourceType::topic, name);
  });
  return allowed ? Error() : Error(ErrorCode::kTopicAuthorizationFailed);
}

Error check_heartbeat(const RequestContext& context, const StreamsGroupHeartbeatRequest& request) {
  if (!are_streams_enabled(context)) return Error(ErrorCode::kUnsupportedVersion);
  if (request.topology) {
    if (Error error = check_topics(context, *request.topology); !error.ok()) return error;
  }
  return check_streams_heartbeat(request, context.service.profile().minor);
}

// It runs in the background, and a later heartbeat finds the topics or the reason why they are still missing.
Task<void> create_topics(broker::Broker* broker, KafkaService* service, std::string group_id,
                         std::shared_ptr<const controller::CreateTopics> request) {
  auto answer = co_await broker->follower().ask(*request, kInternalTopicsTimeout_ns);
  for (const controller::CreateTopics::Topic& topic : request->topics) service->end_creation(topic.name);
  ErrorCode code = ErrorCode::kNone;
  const std::shared_ptr<GroupShard> shard = service->groups().shard_of(group_id, code);
  auto* group = shard == nullptr ? nullptr : shard->find_as<StreamsGroup>(group_id);
  if (group == nullptr || !answer.ok()) co_return;
  for (const controller::CreateTopics::Result& result : answer->results) {
    if (!result.error.ok()) group->note_creation_failure(result.name, result.error.message);
  }
}

// Returns the topics that the client may not create, each behind a comma and a space.
std::string denied_creations(const RequestContext& context, const std::vector<StreamsInternalTopic>& topics) {
  if (!context.service.options().authorizer) return "";
  const Authorizer authorizer(context);
  std::string denied;
  if (authorizer.allows_on_cluster(AclOperation::create)) return denied;
  for (const StreamsInternalTopic& topic : topics) {
    if (!authorizer.check(AclOperation::create, AclResourceType::topic, topic.name))
      denied += ", " + topic.name;
  }
  return denied;
}

void start_creation(RequestContext& context, const std::string& group_id,
                    const std::vector<StreamsInternalTopic>& topics) {
  auto request = std::make_shared<controller::CreateTopics>();
  for (const StreamsInternalTopic& topic : topics) {
    if (!context.service.begin_creation(topic.name)) continue;
    if (!admit_automatic_creation(context, topic.partitions)) {
      context.service.end_creation(topic.name);
      continue;
    }
    controller::CreateTopics::Topic& wanted = request->topics.emplace_back();
    wanted.name = topic.name;
    wanted.partitions = topic.partitions;
    if (topic.replication_factor != 0) wanted.replication_factor = topic.replication_factor;
    for (const auto& config : topic.topic_configs) wanted.configs.push_back({config.key, config.value});
  }
  if (!request->topics.empty())
    context.process.spawn(create_topics(&context.broker, &context.service, group_id, std::move(request)));
}

// Internal topics are created with the permissions of the member whose heartbeat finds them missing.
void provide_internal_topics(RequestContext& context, const std::string& group_id,
                             StreamsHeartbeatResult& result) {
  std::vector<StreamsStatus>& statuses = *result.response.status;
  const auto missing =
      std::ranges::find(statuses, static_cast<std::int8_t>(StreamsStatusCode::missing_internal_topics),
                        &StreamsStatus::status_code);
  if (missing == statuses.end()) return;
  if (const std::string denied = denied_creations(context, result.topics_to_create); !denied.empty()) {
    missing->status_detail += "; Unauthorized to CREATE on topics " + denied.substr(2) + ".";
    return;
  }
  start_creation(context, group_id, result.topics_to_create);
  if (!result.creation_failures.empty())
    missing->status_detail += "; Creation failed: " + result.creation_failures + ".";
}

StreamsGroupDescribeResponse::DescribedGroup describe(const GroupShard& shard, const std::string& id,
                                                      const StreamsGroupDescribeRequest& request) {
  StreamsGroupDescribeResponse::DescribedGroup described;
  if (const auto* group = shard.find_as<StreamsGroup>(id)) {
    described = group->describe();
    if (request.include_authorized_operations) described.authorized_operations = kAllStreamsOperations;
    if (request.include_topology_description) described.topology_description_status = kDescriptionNotStored;
    return described;
  }
  described.group_id = id;
  described.error_code = ErrorCode::kGroupIdNotFound;
  described.error_message =
      "Group " + id + (shard.find(id) == nullptr ? " not found." : " is not a streams group.");
  return described;
}

}  // namespace

Task<Reply> handle_streams_group_heartbeat(RequestContext& context) {
  const auto& request = context.body<StreamsGroupHeartbeatRequest>();
  const Error error = check_heartbeat(context, request);
  if (!error.ok()) co_return refusal<StreamsGroupHeartbeatResponse>(error);
  GroupCall call = group_call(context, request.group_id);
  call.records_of = RecordsOf::caller;
  const Caller caller = group_caller(context);
  StreamsHeartbeatResult result;
  const GroupOperation operation = [&](GroupShard& shard, Ticket ticket, Outcome& outcome) {
    result = streams_group_heartbeat(shard, shard.find(request.group_id), caller, request,
                                     context.service.profile().minor, outcome);
    // The response stays here, and the ticket only waits until the records are durable.
    outcome.answer(ticket, StreamsGroupHeartbeatResponse());
  };
  const GroupAnswer answer = co_await context.service.groups().run(call, operation);
  if (!answer.ok()) co_return refusal<StreamsGroupHeartbeatResponse>(Error(answer.code));
  provide_internal_topics(context, request.group_id, result);
  co_return answer_with(std::move(result.response));
}

Task<Reply> handle_streams_group_describe(RequestContext& context) {
  const auto& request = context.body<StreamsGroupDescribeRequest>();
  const bool enabled = are_streams_enabled(context);
  StreamsGroupDescribeResponse response;
  AnswerRoom room(context.version());
  for (const std::string& id : request.group_ids) {
    auto& group = response.groups.emplace_back();
    group.group_id = id;
    if (!enabled || id.empty() || !room.admits(id)) {
      group.error_code = !enabled     ? ErrorCode::kUnsupportedVersion
                         : id.empty() ? ErrorCode::kInvalidGroupId
                                      : ErrorCode::kInvalidRequest;
      continue;
    }
    const GroupCall call = group_call(context, id);
    const GroupOperation operation = [&](GroupShard& shard, Ticket ticket, Outcome& outcome) {
      StreamsGroupDescribeResponse described;
      described.groups.push_back(describe(shard, id, request));
      outcome.answer(ticket, std::move(described));
    };
    GroupAnswer answer = co_await context.service.groups().run(call, operation);
    group.error_code = answer.code;
    if (answer.ok()) group = std::move(answer.response.get<StreamsGroupDescribeResponse>()->groups.front());
    room.told(group);
  }
  co_return answer_with(std::move(response));
}

// Kafka hands descriptions to a plug-in and has none by default, so it never asks a member for one.
Task<Reply> handle_streams_topology_description_update(RequestContext& context) {
  Error error(ErrorCode::kUnsupportedVersion);
  if (are_streams_enabled(context))
    error.message = "The broker has no streams group topology description plugin configured.";
  co_return refusal<StreamsGroupTopologyDescriptionUpdateResponse>(error);
}

}  // namespace wt::kafka
