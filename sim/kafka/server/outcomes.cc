#include "sim/kafka/server/outcomes.h"

#include <algorithm>
#include <optional>

#include "absl/strings/str_cat.h"
#include "sim/broker/replicas.h"
#include "sim/config/rows.h"
#include "sim/controller/configs.h"
#include "sim/kafka/events.h"
#include "sim/kafka/faults/request_names.h"
#include "sim/kafka/groups/consumer/consumer_protocol.h"
#include "sim/kafka/groups/coordinator.h"
#include "sim/kafka/server/rejections.h"
#include "sim/kafka/server/topic_shape.h"
#include "sim/kafka/transactions/coordinator.h"
#include "sim/kafka/wire/messages/classic_groups.h"
#include "sim/kafka/wire/messages/consumer_groups.h"
#include "sim/kafka/wire/messages/fetch.h"
#include "sim/kafka/wire/messages/metadata.h"
#include "sim/kafka/wire/messages/offsets.h"
#include "sim/kafka/wire/messages/producers.h"
#include "sim/kafka/wire/single_produce.h"
#include "sim/kafka/wire/traits.h"
#include "sim/kernel/hash.h"
#include "sim/kernel/refusals.h"

namespace wt::kafka {
namespace {

// Returns nothing for an error that healthy clients provoke on purpose or meet as a step of the protocol.
std::optional<Persistence> persistence_of(std::string_view api, ErrorCode code) {
  using requests::Role;
  const requests::Traits& traits = requests::of_kafka_api(api);
  const bool commits = traits.role == Role::commit && !traits.has(requests::in_share_session);
  const bool writes = commits || traits.role == Role::write || traits.role == Role::transaction_end;
  const Persistence until_success = writes ? Persistence::standing : Persistence::transient;
  if (traits.has(requests::may_fail_unnoticed)) return std::nullopt;
  switch (code) {
    case ErrorCode::kMemberIdRequired:
    case ErrorCode::kTopicAlreadyExists:
    case ErrorCode::kElectionNotNeeded:
    case ErrorCode::kOffsetOutOfRange:  // Fetch traces it with the offset.
      return std::nullopt;
    case ErrorCode::kRebalanceInProgress:
      return commits ? std::optional(Persistence::standing) : std::nullopt;
    case ErrorCode::kGroupIdNotFound:
      return commits || traits.role == Role::heartbeat ? std::optional(until_success) : std::nullopt;
    case ErrorCode::kUnknownTopicOrPartition:
    case ErrorCode::kUnknownTopicId:
      return api == "DeleteTopics" ? std::nullopt : std::optional(until_success);
    case ErrorCode::kUnknownMemberId:
      return commits ? Persistence::permanent : Persistence::transient;
    case ErrorCode::kIllegalGeneration:
    case ErrorCode::kStaleMemberEpoch:
    case ErrorCode::kFencedMemberEpoch:
    case ErrorCode::kConcurrentTransactions:
    case ErrorCode::kOutOfOrderSequenceNumber:
    case ErrorCode::kUnknownProducerId:
      return until_success;
    default:
      return is_retriable(code) ? until_success : Persistence::permanent;
  }
}

// What the metadata has against a request for a topic, or for one of its partitions.
std::string obstacle_in(const controller::MetadataImage& image, std::string_view name,
                        std::int32_t partition) {
  const controller::TopicState* const topic = image.topic(name);
  if (topic == nullptr) return absl::StrCat("the topic ", std::string(name), " does not exist");
  if (partition < 0) return "";
  const controller::PartitionState* const state = topic->partition(partition);
  if (state == nullptr)
    return absl::StrCat("the last partition of ", topic->name, " is ", topic->partition_count() - 1);
  if (state->leader < 0) return absl::StrCat(topic->name, "-", partition, " has no leader");
  return lack_of_replicas(image, *topic, partition);
}

// One subject of a response. Checks with values of their own trace a reason, and the rest follows from here.
class SubjectOutcome {
 public:
  SubjectOutcome(broker::Broker& broker, const ClientCall& call) : broker_(broker), call_(call) {
    call_.api = call.operation;
  }

  // The subject is a group or a transaction, whose coordinator keeps it in that topic.
  void coordinate(std::string_view topic, std::string_view key, std::string_view member,
                  ConnectionId connection) {
    coordinator_topic_ = topic;
    key_ = key;
    (topic == kOffsetsTopic ? call_.group : call_.transaction) = key;
    member_ = member;
    connection_ = connection_name(connection);
  }

  void trace(const FoundError& error, ErrorCode injected, std::string_view denials) {
    Process& process = broker_.process();
    if (error.code == ErrorCode::kNone) return trace_served(process, call_);
    const std::optional<Persistence> persistence = persistence_of(call_.operation, error.code);
    if (!persistence) return;
    std::string reason(error.code == injected ? kInjectedReason : denials);
    if (reason.empty()) reason = evident_reason(error.code);
    if (reason.empty()) reason = error.message.empty() ? general_message(error.code) : error.message;
    trace_refusal(process, call_, {error_name(error.code), *persistence, reason, about_});
  }

 private:
  std::string evident_reason(ErrorCode code) {
    const controller::MetadataImage& image = broker_.image();
    const bool has_topic = coordinator_topic_.empty() && !call_.subject.empty();
    switch (code) {
      case ErrorCode::kUnknownTopicOrPartition:
      case ErrorCode::kUnknownTopicId:
      case ErrorCode::kNotEnoughReplicas:
      case ErrorCode::kNotEnoughReplicasAfterAppend:
      case ErrorCode::kLeaderNotAvailable:
        if (has_topic && image.topic(call_.subject) == nullptr) about_ = call_.subject;
        return has_topic ? obstacle_in(image, call_.subject, call_.partition) : "";
      case ErrorCode::kNotLeaderOrFollower:
        return has_topic ? other_leader(image.partition(call_.subject, call_.partition)) : "";
      case ErrorCode::kFencedLeaderEpoch:
      case ErrorCode::kUnknownLeaderEpoch: {
        const controller::PartitionState* const state =
            has_topic ? image.partition(call_.subject, call_.partition) : nullptr;
        return state == nullptr
                   ? ""
                   : absl::StrCat("the request names another leader epoch than ", state->leader_epoch);
      }
      case ErrorCode::kCoordinatorNotAvailable:
        return coordinator_topic_.empty() ? "" : obstacle_of_coordinator(image);
      case ErrorCode::kFencedInstanceId:
        about_ = member_;
        return "";
      case ErrorCode::kUnknownMemberId:
        about_ = member_.empty() ? connection_ : member_;
        return member_.empty() ? "the client is not one of the group's members"
                               : "the group has no member " + std::string(member_);
      default:
        return "";
    }
  }

  std::string other_leader(const controller::PartitionState* state) const {
    if (state == nullptr) return "";
    if (state->leader < 0) return "the partition has no leader";
    if (state->leader == broker_.id())
      return absl::StrCat("broker ", broker_.id(), " has not opened the log");
    return absl::StrCat("it asked broker ", broker_.id(), ", but the leader is broker ", state->leader);
  }

  std::string obstacle_of_coordinator(const controller::MetadataImage& image) {
    const controller::TopicState* const topic = image.topic(coordinator_topic_);
    if (topic == nullptr) about_ = coordinator_topic_;
    return obstacle_in(image, coordinator_topic_,
                       topic == nullptr ? -1 : group_partition(key_, topic->partition_count()));
  }

  broker::Broker& broker_;
  ClientCall call_;
  std::string_view coordinator_topic_;
  std::string_view key_;
  std::string_view member_;
  std::string connection_;
  std::string_view about_;
};

std::string name_or_id(const broker::Broker& broker, std::string_view name, const Uuid& id) {
  std::string known = name.empty() ? broker.topic_name(id) : std::string(name);
  return known.empty() ? id.text() : known;
}

class ResponseWalk {
 public:
  ResponseWalk(const RequestContext& context, ErrorCode injected) : context_(context), injected_(injected) {}

  void run(const schema::AnyMessage& response) {
    const schema::AnyMessage& request = context_.request.body;
    const bool is_wide = request.get<FetchRequest>() != nullptr ||
                         request.get<MetadataRequest>() != nullptr ||
                         request.get<ProduceRequest>() != nullptr;
    const FaultNames names = is_wide ? FaultNames() : names_in(context_);
    if (!names.groups.empty() || !names.transactional_ids.empty()) return trace_coordinated(names, response);
    for (const schema::Field& field : response.table().all()) {
      if (field.type != schema::FieldType::kStruct || field.array == nullptr) continue;
      const std::optional<TopicShape> shape = topic_shape(field);
      const void* const list = schema::value_of(field, response.object());
      if (!shape || list == nullptr) continue;
      const schema::Elements topics = schema::elements_of(field, list);
      for (std::size_t i = 0; i < topics.count; ++i) trace_topic(*shape, *field.element, topics[i]);
      // An error of the whole request is usually repeated for each topic.
      if (topics.count == 0)
        trace("", -1, own_error(response.table(), response.object()));
      else if (request.get<FetchRequest>() != nullptr)
        trace("", -1, {});
      return;
    }
    trace(names.partitions.empty() ? std::string_view() : names.partitions.front().topic, -1,
          find_error(response.table(), response.object()));
  }

 private:
  SubjectOutcome outcome(std::string_view subject, std::int32_t partition) const {
    const bool starts_client =
        !subject.empty() && context_.request.body.get<InitProducerIdRequest>() != nullptr;
    return {context_.broker,
            {context_.client_id, context_.request.api->name, subject, partition, starts_client}};
  }
  void trace(std::string_view subject, std::int32_t partition, const FoundError& error) const {
    outcome(subject, partition).trace(error, injected_, context_.connection.denials);
  }

  void trace_coordinated(const FaultNames& names, const schema::AnyMessage& response) const {
    const bool of_group =
        names.transactional_ids.empty() || std::string_view(context_.request.api->name) == "TxnOffsetCommit";
    const std::string& key =
        of_group && !names.groups.empty() ? names.groups.front() : names.transactional_ids.front();
    const std::string subject = (of_group ? "group " : "transaction ") + key;
    SubjectOutcome whole = outcome(subject, -1);
    whole.coordinate(of_group ? kOffsetsTopic : kTransactionsTopic, key, names.member_id,
                     context_.connection.id);
    whole.trace(find_error(response.table(), response.object()), injected_, context_.connection.denials);
  }

  void trace_topic(const TopicShape& shape, const schema::Table& table, const void* topic) const {
    const std::string name =
        name_or_id(context_.broker, topic_name_in(shape, topic), topic_id_in(shape, topic));
    const void* const list = shape.index == nullptr ? nullptr : schema::value_of(*shape.partitions, topic);
    const FoundError own = own_error(table, topic);
    // The errors of partitions in Metadata describe the cluster, and refuse nothing.
    if (list == nullptr || own.code != ErrorCode::kNone ||
        context_.request.body.get<MetadataRequest>() != nullptr)
      return trace(name, -1, own);
    const schema::Elements partitions = schema::elements_of(*shape.partitions, list);
    for (std::size_t i = 0; i < partitions.count; ++i)
      trace(name, partition_in(shape, partitions[i]), own_error(*shape.partitions->element, partitions[i]));
  }

  const RequestContext& context_;
  ErrorCode injected_;
};

// What ResponseWalk traces for the usual response to a Produce, without a look at the tables.
void trace_stored(const RequestContext& context, const ProduceResponse::TopicProduceResponse& topic) {
  constexpr std::uint64_t kOperation = hash_text("Produce");
  const std::string name = name_or_id(context.broker, topic.name, topic.topic_id);
  for (const auto& answer : topic.partition_responses)
    trace_served(context.broker.process(), {context.client_id, "Produce", name, answer.index}, kOperation);
}

// The first of the records that trace an assignment or committed offsets.
void trace_group_client(const RequestContext& context, std::string_view group) {
  const TraceValue client = hash_text(context.client_id);
  const TraceValue name = hash_text(group);
  context.process.trace("kafka.group_client"_label, client, name, context.connection.id);
}

template <class Topics, class Name>
void trace_assignment(const RequestContext& context, std::string_view group, std::string_view member,
                      const Topics& topics, Name name_of) {
  std::vector<std::uint64_t> partitions;
  for (const auto& topic : topics) {
    const std::string name = name_of(topic);
    for (const std::int32_t index : topic.partitions) partitions.push_back(subject_key(name, index));
  }
  trace_group_client(context, group);
  context.process.trace("kafka.assigned"_label, hash_text(member), partitions.size());
  observe(context.process,
          events::Assignment{context.client_id, context.connection.id, group, member, partitions});
}

template <class Topics, class Name>
void trace_committed(const RequestContext& context, std::string_view group, const Topics& topics,
                     Name name_of) {
  if (topics.empty()) return;
  trace_group_client(context, group);
  for (const auto& topic : topics) {
    const std::string name = name_of(topic);
    for (const auto& one : topic.partitions) {
      if (one.error_code != ErrorCode::kNone) continue;
      context.process.trace("kafka.committed"_label, subject_key(name, one.partition_index),
                            one.committed_offset);
      observe(context.process, events::OffsetLookup{context.client_id, group, name, one.partition_index,
                                                    one.committed_offset});
    }
  }
}

// What a consumer learns about the partitions that it is to read.
void trace_directions(const RequestContext& context, const schema::AnyMessage& response) {
  if (const auto* synced = response.get<SyncGroupResponse>();
      synced != nullptr && !synced->assignment.empty()) {
    const auto& request = context.body<SyncGroupRequest>();
    const auto assignment = parse_assignment(synced->assignment);
    if (assignment && request.protocol_type.value_or("consumer") == "consumer") {
      trace_assignment(context, request.group_id, request.member_id, assignment->assigned_partitions,
                       [](const auto& topic) { return topic.topic; });
    }
  } else if (const auto* beat = response.get<ConsumerGroupHeartbeatResponse>();
             beat != nullptr && beat->assignment) {
    const auto& request = context.body<ConsumerGroupHeartbeatRequest>();
    trace_assignment(context, request.group_id, beat->member_id.value_or(request.member_id),
                     beat->assignment->topic_partitions, [&context](const auto& topic) {
                       return name_or_id(context.broker, {}, topic.topic_id);
                     });
  } else if (const auto* fetched = response.get<OffsetFetchResponse>()) {
    trace_committed(context, context.body<OffsetFetchRequest>().group_id, fetched->topics,
                    [](const auto& topic) { return topic.name; });
    for (const auto& group : fetched->groups) {
      trace_committed(context, group.group_id, group.topics, [&context](const auto& topic) {
        return name_or_id(context.broker, topic.name, topic.topic_id);
      });
    }
  }
}

void for_each_stored(const RequestContext& context, const ProduceResponse& response, const auto& visit) {
  for (const auto& topic : response.responses) {
    for (const auto& answer : topic.partition_responses) {
      if (answer.error_code != ErrorCode::kNone) continue;
      visit(topic.name.empty() ? context.broker.find(topic.topic_id, answer.index)
                               : context.broker.find(topic.name, answer.index),
            answer);
    }
  }
}

}  // namespace

void trace_outcome(const RequestContext& context, const schema::AnyMessage& response, ErrorCode injected) {
  if (const auto* produced = response.get<ProduceResponse>(); produced != nullptr && is_plain(*produced))
    return trace_stored(context, produced->responses.front());
  ResponseWalk(context, injected).run(response);
  trace_directions(context, response);
}

void trace_produce_outcome(broker::Broker& broker, std::string_view client, std::string_view topic,
                           const ProduceResponse::PartitionProduceResponse& answer) {
  FoundError error{answer.error_code};
  if (answer.error_message) error.message = *answer.error_message;
  SubjectOutcome(broker, {client, "Produce", topic, answer.index}).trace(error, ErrorCode::kNone, "");
}

void note_in_doubt(const RequestContext& context, const ProduceResponse& response) {
  for_each_stored(context, response, [&context](const broker::Found& found, const auto& answer) {
    const TraceValue client = hash_text(context.client_id);
    const TraceValue topic = hash_text(found.topic);
    context.process.trace("kafka.produce.writer"_label, client, topic,
                          pair_of(context.broker.id(), answer.index));
    context.process.trace("kafka.produce.stored"_label, answer.base_offset);
  });
}

void note_acknowledged(const RequestContext& context, const ProduceResponse& response, bool was_in_doubt) {
  if (!was_in_doubt && context.broker.log_store() == nullptr) return;
  for_each_stored(context, response, [&](const broker::Found& found, const auto& answer) {
    if (was_in_doubt)
      context.process.trace("kafka.produce.acknowledged"_label, subject_key(found.topic, answer.index),
                            answer.base_offset);
    if (found.partition != nullptr && found.partition->replicas() != nullptr)
      found.partition->replicas()->on_answered(answer.base_offset);
  });
}

std::string lack_of_replicas(const controller::MetadataImage& image, const controller::TopicState& topic,
                             std::int32_t partition) {
  const controller::PartitionState& state = *topic.partition(partition);
  const std::int64_t least =
      controller::topic_configs(image, topic.name, state.leader).get(config::topic::kMinInsyncReplicas);
  const auto in_sync = std::ssize(state.isr);
  if (in_sync >= std::min<std::int64_t>(least, std::ssize(state.replicas))) return "";
  return absl::StrCat(topic.name, "-", partition, " has ",
                      in_sync == 1 ? "one replica" : absl::StrCat(in_sync, " replicas"),
                      " in sync, and min.insync.replicas is ", least);
}

}  // namespace wt::kafka
