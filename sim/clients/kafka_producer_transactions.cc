// Transactions of a producer.
#include <algorithm>

#include "sim/clients/kafka_producer.h"
#include "sim/kafka/wire/messages/api_versions.h"
#include "sim/kafka/wire/messages/transactions.h"

namespace wt::clients {

namespace {

constexpr std::int32_t kGroup = -1;  // in place of a partition

// What a coordinator says to a producer that somebody else has replaced.
bool fences(ErrorCode error) {
  return error == ErrorCode::kProducerFenced || error == ErrorCode::kInvalidProducerEpoch;
}

ErrorCode partition_error(const kafka::AddPartitionsToTxnResponse& response) {
  return response.results_by_topic_v3_and_below.at(0).results_by_partition.at(0).partition_error_code;
}

}  // namespace

// Brokers tell the level of a feature to whoever asks for their versions. The Java client does so first on
// each connection, and uses none on which it was not answered: it never guesses.
Task<Result> KafkaProducer::learn_version() {
  kafka::ApiVersionsRequest request;
  request.client_software_name = "wavetank";
  request.client_software_version = "1";
  const TimeNs deadline_ns = saturating_add(client_.process().now(), kMaxBlock_ns);
  Result result;
  for (;;) {
    const std::int32_t broker = client_.any_broker();
    const StatusOr<kafka::ApiVersionsResponse> answer =
        co_await client_.ask<kafka::ApiVersionsResponse>(broker, kafka::kApiVersionsKey, 3, request);
    if (answer.ok() && answer->error_code == ErrorCode::kNone) {
      raising_ = std::any_of(answer->finalized_features.begin(), answer->finalized_features.end(),
                             [](const auto& feature) {
                               return feature.name == "transaction.version" && feature.max_version_level >= 2;
                             });
      co_return result;
    }
    client_.avoid_broker();
    const bool again = co_await client_.back_off(deadline_ns);
    if (!again) break;
  }
  result.error = ErrorCode::kRequestTimedOut;
  co_return result;
}

Result KafkaProducer::begin_transaction() {
  if (state_ == State::useless) return refused();
  if (state_ != State::ready || !transactional() || identity_.id < 0) {
    return {ErrorCode::kInvalidTxnState, false};
  }
  state_ = State::open;
  in_transaction_.clear();
  return {};
}

Task<Result> KafkaProducer::add_partition(const Place& place) {
  kafka::AddPartitionsToTxnRequest request;
  request.v3_and_below_transactional_id = options_.transactional_id;
  request.v3_and_below_producer_id = identity_.id;
  request.v3_and_below_producer_epoch = identity_.epoch;
  auto& topic = request.v3_and_below_topics.emplace_back();
  topic.name = place.first;
  topic.partitions.push_back(place.second);
  kafka::AddPartitionsToTxnResponse answer;
  const Result result = co_await client_.ask_coordinator<kafka::AddPartitionsToTxnResponse>(
      CoordinatorOf::transaction, options_.transactional_id, 24, 3, request, &partition_error, answer,
      &place.first);
  if (result.ok()) co_return result;
  if (fences(result.error)) co_return fail(ErrorCode::kProducerFenced);
  doom(result.error);
  co_return result;
}

Task<Result> KafkaProducer::end_transaction(bool commit) {
  if (state_ == State::useless) co_return refused();
  if (state_ == State::doomed && commit) co_return refused();
  Result result;
  if (state_ == State::ready) {
    result.error = ErrorCode::kInvalidTxnState;
    co_return result;
  }
  if (!in_transaction_.empty()) {
    kafka::EndTxnRequest request;
    request.transactional_id = options_.transactional_id;
    request.producer_id = identity_.id;
    request.producer_epoch = identity_.epoch;
    request.committed = commit;
    const kafka::Version version = *raising_ ? 5 : 4;
    kafka::EndTxnResponse answer;
    const TimeNs begun_ns = client_.process().now();
    result = co_await client_.ask_coordinator<kafka::EndTxnResponse>(
        CoordinatorOf::transaction, options_.transactional_id, 26, version, request,
        +[](const kafka::EndTxnResponse& told) { return told.error_code; }, answer);
    // A coordinator that lost its place may have refused what it had written already: only the first answer
    // is certain, and it comes before any other try.
    const bool tried_again = client_.process().now() - begun_ns >= kRetryBackoff_ns;
    result.unknown = !result.ok() && (result.unknown || tried_again);
    if (fences(result.error)) co_return fail(ErrorCode::kProducerFenced, result.unknown);
    if (result.error == ErrorCode::kTransactionAbortable && commit) {
      doom(result.error);
      co_return result;
    }
    // Whoever was not answered in time may ask again.
    if (result.error == ErrorCode::kRequestTimedOut) co_return result;
    if (!result.ok()) co_return fail(result.error, result.unknown);
    if (*raising_) {
      identity_.id = answer.producer_id;
      identity_.epoch = answer.producer_epoch;
      sequences_.clear();
      needs_epoch_ = false;
    }
  }
  in_transaction_.clear();
  // In the old epoch, a broker would take the next batch for a retry. So only another abort helps if this
  // fails.
  if (needs_epoch_) result = co_await initialise();
  if (result.ok()) state_ = State::ready;
  co_return result;
}

Task<Result> KafkaProducer::send_offset(const GroupOffset& offset) {
  const std::string& group = offset.group;
  Result result;
  if (state_ == State::useless || state_ == State::doomed) co_return refused();
  if (state_ != State::open) {
    result.error = ErrorCode::kInvalidTxnState;
    co_return result;
  }
  const Place place(group, kGroup);
  if (!*raising_ && in_transaction_.count(place) == 0) {
    kafka::AddOffsetsToTxnRequest add;
    add.transactional_id = options_.transactional_id;
    add.producer_id = identity_.id;
    add.producer_epoch = identity_.epoch;
    add.group_id = group;
    kafka::AddOffsetsToTxnResponse added;
    result = co_await client_.ask_coordinator<kafka::AddOffsetsToTxnResponse>(
        CoordinatorOf::transaction, options_.transactional_id, 25, 3, add,
        +[](const kafka::AddOffsetsToTxnResponse& told) { return told.error_code; }, added);
    if (fences(result.error)) co_return fail(ErrorCode::kProducerFenced);
  }
  if (result.ok()) {
    in_transaction_.insert(place);
    kafka::TxnOffsetCommitRequest request;
    request.transactional_id = options_.transactional_id;
    request.group_id = group;
    request.producer_id = identity_.id;
    request.producer_epoch = identity_.epoch;
    request.member_id = offset.member_id;
    request.generation_id_or_member_epoch = offset.generation;
    auto& of_topic = request.topics.emplace_back();
    of_topic.name = offset.topic;
    auto& committed = of_topic.partitions.emplace_back();
    committed.partition_index = offset.partition;
    committed.committed_offset = offset.offset;
    committed.committed_leader_epoch = offset.leader_epoch;
    const kafka::Version version = *raising_ ? 5 : 4;
    kafka::TxnOffsetCommitResponse answer;
    result = co_await client_.ask_coordinator<kafka::TxnOffsetCommitResponse>(
        CoordinatorOf::group, group, 28, version, request,
        +[](const kafka::TxnOffsetCommitResponse& told) {
          return told.topics.at(0).partitions.at(0).error_code;
        },
        answer);
  }
  if (result.ok()) co_return result;
  if (result.error == ErrorCode::kProducerFenced) co_return fail(result.error);
  doom(result.error);
  co_return result;
}

}  // namespace wt::clients
