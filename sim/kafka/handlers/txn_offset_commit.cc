// TxnOffsetCommit (28).
#include "sim/broker/broker.h"
#include "sim/controller/names.h"
#include "sim/kafka/groups/offsets.h"
#include "sim/kafka/handlers/group_call.h"
#include "sim/kafka/handlers/handlers.h"
#include "sim/kafka/handlers/transaction_call.h"
#include "sim/kafka/transactions/admission.h"
#include "sim/kafka/wire/messages/transactions.h"

namespace wt::kafka {
namespace {

constexpr Version kFirstCommitById = 6;
constexpr Version kFirstCommitThatAdds = 5;
constexpr Version kFirstCommitWithAbortable = 4;
constexpr Version kFirstVersionThatKnowsLoading = 2;
constexpr std::int16_t kCommitRaisingVersion = 2;

using AskedTopic = TxnOffsetCommitRequest::TxnOffsetCommitRequestTopic;
using CommitTopics = std::vector<OffsetCommitRequest::OffsetCommitRequestTopic>;

// The work of a request: what the group's coordinator is to commit, in the order of the answer.
OffsetCommitRequest offsets_of(const RequestContext& context, const TxnOffsetCommitRequest& asked) {
  OffsetCommitRequest request;
  request.group_id = asked.group_id;
  request.generation_id_or_member_epoch = asked.generation_id_or_member_epoch;
  request.member_id = asked.member_id;
  request.group_instance_id = asked.group_instance_id;
  for (const AskedTopic& topic : asked.topics) {
    const bool by_id = context.version() >= kFirstCommitById;
    const controller::TopicState* known =
        by_id ? context.broker.image().topic(topic.topic_id) : context.broker.image().topic(topic.name);
    OffsetCommitRequest::OffsetCommitRequestTopic valid;
    valid.name = known == nullptr ? topic.name : known->name;
    if (known != nullptr) valid.topic_id = known->topic_id;
    for (const auto& partition : topic.partitions) {
      if (known == nullptr || known->partition(partition.partition_index) == nullptr) continue;
      auto& committed = valid.partitions.emplace_back();
      committed.partition_index = partition.partition_index;
      committed.committed_offset = partition.committed_offset;
      committed.committed_leader_epoch = partition.committed_leader_epoch;
      committed.committed_metadata = partition.committed_metadata;
    }
    if (!valid.partitions.empty()) request.topics.push_back(std::move(valid));
  }
  return request;
}

// What the log or the transaction's coordinator says, in words that clients of this version know.
ErrorCode as_known_to_committer(ErrorCode code, Version version) {
  if (code == ErrorCode::kNetworkException) code = ErrorCode::kCoordinatorLoadInProgress;
  if (code == ErrorCode::kProducerFenced) return ErrorCode::kInvalidProducerEpoch;
  if (code == ErrorCode::kTransactionAbortable && version < kFirstCommitWithAbortable)
    return ErrorCode::kInvalidTxnState;
  if (code == ErrorCode::kStaleMemberEpoch && version < kFirstCommitById)
    return ErrorCode::kIllegalGeneration;
  if (code == ErrorCode::kCoordinatorLoadInProgress && version < kFirstVersionThatKnowsLoading)
    return ErrorCode::kCoordinatorNotAvailable;
  return code;
}

// One transaction writes to one partition of the offsets' topic: that of the group.
Task<ErrorCode> admit_offsets(RequestContext& context, const TxnOffsetCommitRequest& asked, GroupCall& call) {
  GroupCoordinator& groups = context.service.groups();
  const broker::Found found =
      context.broker.find(kOffsetsTopic, group_partition(asked.group_id, groups.partition_count()));
  if (context.broker.image().topic(kOffsetsTopic) == nullptr) co_return ErrorCode::kCoordinatorNotAvailable;
  if (found.partition == nullptr) co_return ErrorCode::kNotCoordinator;
  AdmissionRequest admission;
  admission.call = transaction_call(context, asked.transactional_id);
  admission.producer = {asked.producer_id, asked.producer_epoch};
  if (context.version() >= kFirstCommitThatAdds) admission.client_version = kCommitRaisingVersion;
  AdmittedPartition& offsets = admission.partitions.emplace_back();
  offsets.partition = found.partition;
  offsets.first_sequence = 0;
  co_await admit(context.process, context.broker, context.service.transactions(), admission);
  call.guard = admission.partitions.front().guard;
  co_return admission.partitions.front().code;
}

TxnOffsetCommitResponse answer_of(RequestContext& context, const OffsetCommitRequest& request,
                                  const OffsetCommitResponse& committed, ErrorCode code) {
  const auto& asked = context.body<TxnOffsetCommitRequest>();
  const Version version = context.version();
  TxnOffsetCommitResponse response;
  auto tried = request.topics.begin();
  auto done = committed.topics.begin();
  for (const AskedTopic& topic : asked.topics) {
    auto& answers = response.topics.emplace_back();
    answers.name = topic.name;
    answers.topic_id = topic.topic_id;
    const bool by_id = version >= kFirstCommitById;
    const bool has_tried_topic = tried != request.topics.end() &&
                                 (by_id ? tried->topic_id == topic.topic_id : tried->name == topic.name);
    const bool is_unknown_id = by_id && context.broker.image().topic(topic.topic_id) == nullptr;
    std::size_t next = 0;
    for (const auto& partition : topic.partitions) {
      auto& answer = answers.partitions.emplace_back();
      answer.partition_index = partition.partition_index;
      const bool was_tried = has_tried_topic && next < tried->partitions.size() &&
                             tried->partitions[next].partition_index == partition.partition_index;
      if (!was_tried) {
        answer.error_code = is_unknown_id ? ErrorCode::kUnknownTopicId : ErrorCode::kUnknownTopicOrPartition;
        continue;
      }
      answer.error_code = as_known_to_committer(code, version);
      if (code == ErrorCode::kNone) answer.error_code = done->partitions[next].error_code;
      ++next;
    }
    if (next == 0) continue;
    ++tried;
    if (code == ErrorCode::kNone) ++done;
  }
  return response;
}

}  // namespace

Task<Reply> handle_txn_offset_commit(RequestContext& context) {
  const auto& asked = context.body<TxnOffsetCommitRequest>();
  const OffsetCommitRequest request = offsets_of(context, asked);
  OffsetCommitResponse committed;
  const Version version = context.version();
  if (request.topics.empty()) co_return answer_with(answer_of(context, request, committed, ErrorCode::kNone));

  if (request.group_id.empty())
    co_return answer_with(answer_of(context, request, committed, ErrorCode::kInvalidGroupId));

  GroupCall call = group_call(context, request.group_id);
  call.records_of = RecordsOf::caller;
  call.producer_id = asked.producer_id;
  call.producer_epoch = asked.producer_epoch;
  ErrorCode code = co_await admit_offsets(context, asked, call);
  if (code == ErrorCode::kNone) {
    const GroupOperation operation = [&request, version](GroupShard& shard, Ticket ticket, Outcome& outcome) {
      OffsetCommitResponse response;
      const ErrorCode refused = commit_offsets(shard, request, {version, true}, response, outcome.records);
      if (refused == ErrorCode::kNone) {
        outcome.answer(ticket, std::move(response));
      } else {
        shard.refuse(ticket, refused);
      }
    };
    GroupAnswer answer = co_await context.service.groups().run(call, operation);
    code = answer.code;
    if (answer.ok()) committed = std::move(*answer.response.get<OffsetCommitResponse>());
  }
  co_return answer_with(answer_of(context, request, committed, code));
}

}  // namespace wt::kafka
