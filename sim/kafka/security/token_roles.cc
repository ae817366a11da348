#include "sim/kafka/security/token_roles.h"

#include <set>

#include "sim/broker/broker.h"
#include "sim/controller/names.h"
#include "sim/kafka/faults/partial_answer.h"
#include "sim/kafka/faults/request_names.h"
#include "sim/kafka/security/authorizer.h"
#include "sim/kafka/security/sasl/mechanism.h"
#include "sim/kafka/server/service.h"
#include "sim/kafka/wire/messages/fetch.h"
#include "sim/kafka/wire/messages/metadata.h"
#include "sim/kafka/wire/messages/offsets.h"
#include "sim/kafka/wire/messages/transactions.h"

namespace wt::kafka {
namespace {

enum class Right : std::uint8_t { nothing, produce, consume, know, administrate, command };

// What an API does with the topics that it names, or with the whole cluster. The others ask nothing of a
// role.
constexpr std::pair<std::string_view, Right> kRights[] = {
    {"Produce", Right::produce},
    {"AddPartitionsToTxn", Right::produce},
    {"OffsetCommit", Right::consume},
    {"TxnOffsetCommit", Right::consume},
    {"Metadata", Right::know},
    {"ListOffsets", Right::know},
    {"OffsetFetch", Right::know},
    {"OffsetForLeaderEpoch", Right::know},
    {"DescribeTopicPartitions", Right::know},
    {"CreateTopics", Right::administrate},
    {"DeleteTopics", Right::administrate},
    {"CreatePartitions", Right::administrate},
    {"DeleteRecords", Right::administrate},
    {"AlterConfigs", Right::command},
    {"IncrementalAlterConfigs", Right::command},
    {"AlterClientQuotas", Right::command},
    {"AlterPartitionReassignments", Right::command},
    {"AlterReplicaLogDirs", Right::command},
    {"AlterUserScramCredentials", Right::command},
    {"DescribeUserScramCredentials", Right::command},
    {"ElectLeaders", Right::command},
    {"UpdateFeatures", Right::command},
    {"UnregisterBroker", Right::command},
    {"WriteTxnMarkers", Right::command},
    {"InitializeShareGroupState", Right::command},
    {"ReadShareGroupState", Right::command},
    {"WriteShareGroupState", Right::command},
    {"DeleteShareGroupState", Right::command},
    {"ReadShareGroupStateSummary", Right::command},
};

Right right_for(std::string_view api) {
  for (const auto& [name, right] : kRights) {
    if (name == api) return right;
  }
  return Right::nothing;
}

bool may(const RequestContext& context, std::string_view topic, Right right) {
  const broker::Access& access = context.broker.access();
  const controller::MetadataImage& image = context.broker.image();
  const std::string& role = context.connection.sasl->role();
  const auto is_allowed = [&](std::string_view action) { return access.allows(image, topic, role, action); };
  switch (right) {
    case Right::nothing:
      return true;
    case Right::produce:
      return is_allowed("produce");
    case Right::consume:
      return is_allowed("consume");
    case Right::know:
      return is_allowed("produce") || is_allowed("consume");
    case Right::administrate:
    case Right::command:
      break;
  }
  const auto name = controller::parse_topic_name(topic);
  return name && access.administrates(image, name->tenant, role);
}

TopicSet refused_topics(const RequestContext& context, const FaultNames& names, Right right) {
  TopicSet refused;
  std::string_view last;  // most requests name the partitions of a topic one after the other
  for (const FaultNames::Partition& named : names.partitions) {
    if (named.topic == last) continue;
    last = named.topic;
    if (!may(context, last, right)) refused.insert(named.topic);
  }
  return refused;
}

// An answer may tell of topics that the request does not name: of all, or by their ids.
template <class Response>
void hide_foreign(const RequestContext& context, Reply& reply) {
  auto* response = reply.body ? reply.body.get<Response>() : nullptr;
  if (response == nullptr) return;
  std::erase_if(response->topics, [&context](const auto& topic) {
    return topic.error_code == ErrorCode::kNone && !may(context, topic.name.value_or(""), Right::know);
  });
}

// A user with a password may do everything, wherever the cluster knows him from.
bool is_user(const broker::Broker& broker, const std::string& role) {
  if (broker.access().is_superuser(broker.image(), role)) return true;
  for (const sasl::Mechanism mechanism : {sasl::Mechanism::scram_sha_256, sasl::Mechanism::scram_sha_512}) {
    if (broker.image().scram(role, sasl::scram_type(mechanism)) != nullptr) return true;
  }
  return false;
}

}  // namespace

RequestContext with_request(const RequestContext& context, const Request& request) {
  return {context.process, context.broker, context.service, context.connection, request, context.client_id};
}

bool asks_for_all_topics(const RequestContext& context) {
  if (const auto* request = context.request.body.get<MetadataRequest>())
    return !request->topics || (context.version() == 0 && request->topics->empty());
  const auto* request = context.request.body.get<DescribeTopicPartitionsRequest>();
  return request != nullptr && request->topics.empty();
}

Task<Reply> run_without_topics(Handler handler, RequestContext& context, const FaultNames& names,
                               const TopicSet& refused, ErrorCode code) {
  const Meant is_refused = [&refused](std::string_view topic, std::int32_t) {
    return refused.contains(topic);
  };
  Reply reply;
  std::optional<Request> rest;
  if (!refused.empty()) rest = without(context, is_refused);
  // An error of the group comes before those of its topics, even if no topic is left.
  const auto* deletion = context.request.body.get<OffsetDeleteRequest>();
  if (deletion != nullptr && !refused.empty() && !rest)
    rest = std::move(*request_with(context, OffsetDeleteRequest{deletion->group_id, {}}));
  if (refused.empty() || rest) {
    RequestContext permitted = with_request(context, rest ? *rest : context.request);
    // A transaction gets all of them or none.
    if (rest && context.request.body.get<AddPartitionsToTxnRequest>() != nullptr) {
      reply = error_reply(permitted, ErrorCode::kOperationNotAttempted);
    } else {
      reply = co_await handler(permitted);
    }
  }
  if (refused.empty() || reply.kind == Reply::Kind::close) co_return reply;
  if (deletion != nullptr && reply.body.get<OffsetDeleteResponse>()->error_code != ErrorCode::kNone)
    co_return reply;
  co_return with_refused(context, is_refused, code, names, std::move(reply));
}

bool is_limited(const broker::Broker& broker, const ConnectionState& connection) {
  const SaslSession* session = connection.sasl.get();
  return session != nullptr && session->complete() && !is_user(broker, session->role());
}

bool may_consume(const RequestContext& context, std::string_view topic) {
  if (context.service.options().authorizer) {
    const auto* fetch = context.request.body.get<FetchRequest>();
    const bool as_replica =
        fetch != nullptr && (fetch->replica_id >= 0 || fetch->replica_state.replica_id >= 0);
    const Authorizer authorizer(context);
    return as_replica ? authorizer.check(AclOperation::cluster_action, AclResourceType::cluster,
                                         controller::kClusterResourceName)
                      : authorizer.check(AclOperation::read, AclResourceType::topic, topic);
  }
  return !is_limited(context.broker, context.connection) || may(context, topic, Right::consume);
}

Task<Reply> run_limited(Handler handler, RequestContext& context) {
  const Right right = right_for(context.request.api->name);
  if (right == Right::command) co_return error_reply(context, ErrorCode::kClusterAuthorizationFailed);
  Reply reply;
  if (right == Right::nothing || asks_for_all_topics(context)) {
    reply = co_await handler(context);
    hide_foreign<MetadataResponse>(context, reply);
    hide_foreign<DescribeTopicPartitionsResponse>(context, reply);
    co_return reply;
  }
  const FaultNames names = names_in(context);
  const TopicSet refused = refused_topics(context, names, right);
  reply = co_await run_without_topics(handler, context, names, refused, ErrorCode::kTopicAuthorizationFailed);
  hide_foreign<MetadataResponse>(context, reply);
  co_return reply;
}

}  // namespace wt::kafka
