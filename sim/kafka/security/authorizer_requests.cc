// The ACLs that each API needs before its handler runs. Read-only APIs that respond item by item are in
// authorizer_responses.cc.
#include <algorithm>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "sim/broker/broker.h"
#include "sim/controller/names.h"
#include "sim/formats/records/batch_header.h"
#include "sim/kafka/faults/request_names.h"
#include "sim/kafka/security/authorizer.h"
#include "sim/kafka/security/denials.h"
#include "sim/kafka/security/token_roles.h"
#include "sim/kafka/server/service.h"
#include "sim/kafka/wire/messages/classic_groups.h"
#include "sim/kafka/wire/messages/configs.h"
#include "sim/kafka/wire/messages/consumer_groups.h"
#include "sim/kafka/wire/messages/group_admin.h"
#include "sim/kafka/wire/messages/metadata.h"
#include "sim/kafka/wire/messages/produce.h"
#include "sim/kafka/wire/messages/share_groups.h"
#include "sim/kafka/wire/messages/topics.h"

namespace wt::kafka {
namespace {

using Op = AclOperation;
using Type = AclResourceType;

constexpr Version kFirstAddPartitionsOfBrokers = 4;
constexpr Version kSyncHasProtocolSince = 5;
constexpr Version kFirstOffsetFetchWithGroups = 8;
constexpr Version kFirstMetadataWithCreationFlag = 4;
constexpr std::int8_t kLoggerResource = 8;

// The operations that an API needs, in the order in which they are checked. `unknown` means none.
struct Needs {
  std::string_view api;
  Op cluster = Op::unknown;
  Op transaction = Op::unknown;
  Op group = Op::unknown;
  Op topic = Op::unknown;
  Op instead = Op::unknown;  // on the cluster, which makes all other checks unnecessary
};
constexpr Op kNone = Op::unknown;

constexpr Needs kNeeds[] = {
    {"Produce", kNone, Op::write, kNone, Op::write},
    {"ListOffsets", kNone, kNone, kNone, Op::describe},
    {"Metadata", kNone, kNone, kNone, Op::describe},
    {"OffsetCommit", kNone, kNone, Op::read, Op::read},
    {"OffsetFetch", kNone, kNone, Op::describe},
    {"OffsetDelete", kNone, kNone, Op::remove, Op::read},
    {"JoinGroup", kNone, kNone, Op::read},
    {"Heartbeat", kNone, kNone, Op::read},
    {"LeaveGroup", kNone, kNone, Op::read},
    {"SyncGroup", kNone, kNone, Op::read},
    {"ConsumerGroupHeartbeat", kNone, kNone, Op::read},
    {"StreamsGroupHeartbeat", kNone, kNone, Op::read},
    {"StreamsGroupTopologyDescriptionUpdate", kNone, kNone, Op::read},
    {"ShareGroupHeartbeat", kNone, kNone, Op::read},
    {"ShareFetch", kNone, kNone, Op::read},
    {"ShareAcknowledge", kNone, kNone, Op::read},
    {"AlterShareGroupOffsets", kNone, kNone, Op::read},
    {"DeleteShareGroupOffsets", kNone, kNone, Op::remove},
    {"CreateTopics", kNone, kNone, kNone, Op::create, Op::create},
    {"DeleteTopics", kNone, kNone, kNone, Op::remove, Op::remove},
    {"CreatePartitions", kNone, kNone, kNone, Op::alter},
    {"DeleteRecords", kNone, kNone, kNone, Op::remove},
    {"OffsetForLeaderEpoch", kNone, kNone, kNone, Op::describe, Op::cluster_action},
    {"DescribeProducers", kNone, kNone, kNone, Op::read},
    {"InitProducerId", kNone, Op::write},
    {"AddPartitionsToTxn", kNone, Op::write, kNone, Op::write},
    {"AddOffsetsToTxn", kNone, Op::write, Op::read},
    {"EndTxn", kNone, Op::write},
    {"TxnOffsetCommit", kNone, Op::write, Op::read, Op::read},
    {"WriteTxnMarkers", Op::cluster_action, kNone, kNone, kNone, Op::alter},
    {"InitializeShareGroupState", Op::cluster_action},
    {"ReadShareGroupState", Op::cluster_action},
    {"WriteShareGroupState", Op::cluster_action},
    {"DeleteShareGroupState", Op::cluster_action},
    {"ReadShareGroupStateSummary", Op::cluster_action},
    {"DescribeAcls", Op::describe},
    {"CreateAcls", Op::alter},
    {"DeleteAcls", Op::alter},
    {"AlterReplicaLogDirs", Op::alter},
    {"DescribeLogDirs", Op::describe},
    {"ElectLeaders", Op::alter},
    {"AlterPartitionReassignments", Op::alter},
    {"ListPartitionReassignments", Op::describe},
    {"DescribeClientQuotas", Op::describe_configs},
    {"AlterClientQuotas", Op::alter_configs},
    {"DescribeUserScramCredentials", Op::describe},
    {"AlterUserScramCredentials", Op::alter},
    {"DescribeQuorum", Op::describe},
    {"UpdateFeatures", Op::alter},
    {"UnregisterBroker", Op::alter},
    {"UnregisterController", Op::alter},
    {"ListConfigResources", Op::describe_configs},
    {"AddRaftVoter", Op::alter},
    {"RemoveRaftVoter", Op::alter},
};

bool has_transactional_records(const ProduceRequest& request) {
  const auto is_transactional = [](const auto& partition) {
    if (!partition.records) return false;
    const Slice records = flatten(*partition.records);
    const auto header = formats::parse_batch_header({records.data(), records.size()});
    return header.ok() && header->transactional();
  };
  return std::ranges::any_of(request.topic_data, [&is_transactional](const auto& topic) {
    return std::ranges::any_of(topic.partition_data, is_transactional);
  });
}

Needs needs_of(const Authorizer& authorizer, const RequestContext& context, const FaultNames& names) {
  const std::string_view api = context.request.api->name;
  const Needs* const row = std::ranges::find(kNeeds, api, &Needs::api);
  if (row == std::end(kNeeds) || (row->instead != kNone && authorizer.allows_on_cluster(row->instead)))
    return {};
  if (api == "AddPartitionsToTxn" && context.version() >= kFirstAddPartitionsOfBrokers)
    return {api, Op::cluster_action};
  if (api == "OffsetFetch" && context.version() >= kFirstOffsetFetchWithGroups) return {};
  if (api == "Metadata" && asks_for_all_topics(context)) return {};
  // The handler refuses such a request before it looks at the group, and Kafka does so before it looks at
  // ACLs.
  const auto* sync = context.request.body.get<SyncGroupRequest>();
  if (sync != nullptr && context.version() >= kSyncHasProtocolSince &&
      !(sync->protocol_type && sync->protocol_name))
    return {};
  Needs needs = *row;
  if (const auto* produce = context.request.body.get<ProduceRequest>();
      produce != nullptr && !has_transactional_records(*produce))
    needs.transaction = kNone;
  if (api == "InitProducerId" && names.transactional_ids.empty()) {
    needs.transaction = kNone;
    if (!authorizer.allows_on_some_topic(Op::write)) needs.cluster = Op::idempotent_write;
  }
  return needs;
}

std::string_view first_of(const std::vector<std::string>& names) {
  return names.empty() ? std::string_view() : std::string_view(names.front());
}

ErrorCode denial_of_request(const Authorizer& authorizer, const RequestContext& context, const Needs& needs,
                            const FaultNames& names) {
  const auto denies = [&authorizer](Op operation, Type type, std::string_view name) {
    return operation != kNone && !authorizer.check(operation, type, name);
  };
  if (denies(needs.cluster, Type::cluster, controller::kClusterResourceName))
    return ErrorCode::kClusterAuthorizationFailed;
  const auto* produce = context.request.body.get<ProduceRequest>();
  const bool lacks_id = produce != nullptr && needs.transaction != kNone && !produce->transactional_id;
  if (lacks_id || denies(needs.transaction, Type::transactional_id, first_of(names.transactional_ids)))
    return ErrorCode::kTransactionalIdAuthorizationFailed;
  if (denies(needs.group, Type::group, first_of(names.groups))) return ErrorCode::kGroupAuthorizationFailed;
  const auto subscribes_to_denied = [&denies](const auto* heartbeat) {
    return heartbeat != nullptr && heartbeat->subscribed_topic_names &&
           std::ranges::any_of(*heartbeat->subscribed_topic_names, [&denies](const std::string& topic) {
             return denies(Op::describe, Type::topic, topic);
           });
  };
  const AnyMessage& body = context.request.body;
  const bool denied = subscribes_to_denied(body.get<ConsumerGroupHeartbeatRequest>()) ||
                      subscribes_to_denied(body.get<ShareGroupHeartbeatRequest>());
  return denied ? ErrorCode::kTopicAuthorizationFailed : ErrorCode::kNone;
}

bool may_auto_create(const Authorizer& authorizer, const RequestContext& context, const std::string& topic) {
  const auto* request = context.request.body.get<MetadataRequest>();
  const bool creates =
      request != nullptr && context.service.options().auto_create_topics &&
      (context.version() < kFirstMetadataWithCreationFlag || request->allow_auto_topic_creation) &&
      context.broker.image().topic(topic) == nullptr;
  return !creates || authorizer.allows_on_cluster(Op::create) ||
         authorizer.check(Op::create, Type::topic, topic);
}

// A client that gives a topic's name must also be able to describe it, and then learns that it is unknown.
TopicSet undeletable_topics(const Authorizer& authorizer, const RequestContext& context,
                            const DeleteTopicsRequest& request) {
  TopicSet denied;
  const auto check_by_name = [&](const std::string& name) {
    const bool exists = context.broker.image().topic(name) != nullptr;
    const bool is_visible = authorizer.allows(Op::describe, Type::topic, name);
    if (((exists || !is_visible) && !authorizer.check(Op::remove, Type::topic, name)) ||
        !authorizer.check(Op::describe, Type::topic, name))
      denied.insert(name);
  };
  for (const std::string& name : request.topic_names) check_by_name(name);
  for (const auto& topic : request.topics) {
    if (topic.name && !topic.name->empty()) {
      check_by_name(*topic.name);
    } else if (const std::string name = context.broker.topic_name(topic.topic_id);
               !name.empty() && !authorizer.check(Op::remove, Type::topic, name)) {
      denied.insert(name);
    }
  }
  return denied;
}

TopicSet denied_topics(const Authorizer& authorizer, const RequestContext& context, Op operation,
                       const FaultNames& names) {
  TopicSet denied;
  if (operation == kNone) return denied;
  if (const auto* deletion = context.request.body.get<DeleteTopicsRequest>())
    return undeletable_topics(authorizer, context, *deletion);
  const bool adds_partitions = std::string_view(context.request.api->name) == "AddPartitionsToTxn";
  std::string_view last;
  for (const FaultNames::Partition& named : names.partitions) {
    if (std::exchange(last, named.topic) == named.topic) continue;
    if (!authorizer.check(operation, Type::topic, named.topic) ||
        !may_auto_create(authorizer, context, named.topic) ||
        (adds_partitions && broker::Broker::is_internal_topic(named.topic)))
      denied.insert(named.topic);
  }
  return denied;
}

// Runs the handler on a request from which the denied items are gone, and adds their results to its response.
template <class Response, class Result>
Task<Reply> run_and_add(Handler handler, RequestContext& context, std::unique_ptr<Request> rest,
                        std::vector<Result> Response::*results, std::vector<Result> denied) {
  RequestContext permitted = with_request(context, *rest);
  Reply reply = co_await handler(permitted);
  if (auto* response = reply.body ? reply.body.get<Response>() : nullptr) {
    for (Result& result : denied) (response->*results).push_back(std::move(result));
  }
  co_return reply;
}

template <class Body, class Response>
Task<Reply> alter_allowed_configs(const Authorizer& authorizer, Handler handler, RequestContext& context) {
  Body body = context.body<Body>();
  decltype(Response::responses) denied;
  std::erase_if(body.resources, [&](const auto& resource) {
    const ErrorCode code =
        config_denial(authorizer, Op::alter_configs, resource.resource_type, resource.resource_name);
    if (code == ErrorCode::kNone) return false;
    denied.push_back({code, denial_message(code), resource.resource_type, resource.resource_name});
    // Kafka's broker denies these two itself, and unlike the controller it gives no message.
    if (resource.resource_type == static_cast<std::int8_t>(controller::ConfigResourceType::broker) ||
        resource.resource_type == kLoggerResource)
      denied.back().error_message.reset();
    return true;
  });
  return run_and_add(handler, context, request_with(context, std::move(body)), &Response::responses,
                     std::move(denied));
}

Task<Reply> delete_allowed_groups(const Authorizer& authorizer, Handler handler, RequestContext& context) {
  DeleteGroupsRequest body = context.body<DeleteGroupsRequest>();
  std::vector<DeleteGroupsResponse::DeletableGroupResult> denied;
  std::erase_if(body.groups_names, [&](const std::string& group) {
    if (authorizer.check(Op::remove, Type::group, group)) return false;
    denied.push_back({group, ErrorCode::kGroupAuthorizationFailed, std::nullopt});
    return true;
  });
  return run_and_add(handler, context, request_with(context, std::move(body)), &DeleteGroupsResponse::results,
                     std::move(denied));
}

Task<Reply> run_for_allowed_topics(const Authorizer& authorizer, Handler handler, RequestContext& context) {
  const FaultNames names = names_in(context);
  const Needs needs = needs_of(authorizer, context, names);
  const ErrorCode code = denial_of_request(authorizer, context, needs, names);
  if (code != ErrorCode::kNone) co_return error_reply(context, code);
  const TopicSet denied = denied_topics(authorizer, context, needs.topic, names);
  Reply reply =
      co_await run_without_topics(handler, context, names, denied, ErrorCode::kTopicAuthorizationFailed);
  if (reply.body) filter_response(authorizer, context, reply.body);
  co_return reply;
}

Task<Reply> run_allowed(const Authorizer& authorizer, Handler handler, RequestContext& context) {
  const AnyMessage& body = context.request.body;
  if (body.get<DeleteGroupsRequest>() != nullptr) return delete_allowed_groups(authorizer, handler, context);
  if (body.get<AlterConfigsRequest>() != nullptr)
    return alter_allowed_configs<AlterConfigsRequest, AlterConfigsResponse>(authorizer, handler, context);
  if (body.get<IncrementalAlterConfigsRequest>() != nullptr)
    return alter_allowed_configs<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse>(
        authorizer, handler, context);
  return run_for_allowed_topics(authorizer, handler, context);
}

}  // namespace

Task<Reply> run_with_acls(Handler handler, RequestContext& context) {
  const Authorizer authorizer(context);
  Reply reply = co_await run_allowed(authorizer, handler, context);
  if (reply.body) explain_denials(context, reply.body);
  co_return reply;
}

}  // namespace wt::kafka
