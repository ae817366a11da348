#include "harness/frozen/rdkafka/transactions.h"

#include "absl/strings/str_cat.h"
#include "harness/frozen/rdkafka/polling.h"
#include "harness/frozen/rdkafka/producer.h"
#include "sim/kafka/wire/messages/transactions.h"

namespace wt::rdkafka {
namespace {

constexpr DurationNs kTransactionRetryPause_ns = 500 * kMillisecond_ns;
// The coordinator is still writing the markers of the previous transaction.
constexpr DurationNs kConcurrentRetryPause_ns = 20 * kMillisecond_ns;

bool is_worth_retrying(Code code) {
  return is_transient(code) || is_misdirected(code) ||
         is_one_of(code,
                   {RD_KAFKA_RESP_ERR_CONCURRENT_TRANSACTIONS, RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART});
}

Failure timeout_failure(Code code = RD_KAFKA_RESP_ERR__TIMED_OUT) {
  return {code, "The operation has timed out: call the function again to resume it",
          Failure::Class::retriable};
}

}  // namespace

Code with_fencing_as_one_code(Code code) {
  const bool is_fenced =
      is_one_of(code, {RD_KAFKA_RESP_ERR_INVALID_PRODUCER_EPOCH, RD_KAFKA_RESP_ERR_PRODUCER_FENCED});
  return is_fenced ? RD_KAFKA_RESP_ERR__FENCED : code;
}

Transactions::Transactions(Client& client, Producer& producer)
    : client_(client),
      producer_(producer),
      id_(*client.settings.producer.transactional_id),
      coordinator_(client, Coordinator::Type::transaction, id_) {}

// --- the calls of the API ---

Failure Transactions::standing_failure() const {
  if (client_.fatal_error) return client_.fatal_error;
  return state_ == State::abortable ? abort_reason_ : Failure();
}

Failure Transactions::check(Operation operation, std::initializer_list<State> allowed) const {
  if (client_.fatal_error) return client_.fatal_error;
  if (unfinished_ != Operation::none && unfinished_ != operation) {
    return {RD_KAFKA_RESP_ERR__CONFLICT,
            "Another transactional call has timed out and must be repeated first", Failure::Class::retriable};
  }
  if (unfinished_ != Operation::none || std::find(allowed.begin(), allowed.end(), state_) != allowed.end())
    return {};
  if (state_ == State::abortable) return abort_reason_;
  return {RD_KAFKA_RESP_ERR__STATE, "The call is not valid in the present state of the transaction"};
}

Failure Transactions::init(int timeout_ms) {
  if (Failure failure = check(Operation::init, {State::uninitialised})) return failure;
  if (state_ == State::uninitialised) producer_.id().renew();
  state_ = State::initialising;
  unfinished_ = Operation::init;
  const TimeNs deadline_ns = timeout_ms < 0
                                 ? client_.now() + 2 * client_.settings.producer.transaction_timeout_ns
                                 : client_.deadline_after(timeout_ms);
  if (!client_.scheduler().wait([this] { return producer_.id().is_usable() || client_.fatal_error; },
                                deadline_ns))
    return producer_.id().last_error() == kOk ? timeout_failure()
                                              : timeout_failure(producer_.id().last_error());
  state_ = State::ready;
  unfinished_ = Operation::none;
  return standing_failure();
}

Failure Transactions::begin() {
  if (Failure failure = check(Operation::none, {State::ready})) return failure;
  state_ = State::open;
  abort_reason_ = {};
  has_failed_delivery_ = false;
  return {};
}

Failure Transactions::send_offsets(PartitionOffsets offsets, const rd_kafka_consumer_group_metadata_s& group,
                                   int timeout_ms) {
  std::erase_if(offsets, [](const PartitionOffset& offset) { return offset.offset < 0; });
  if (offsets.empty()) return {};
  if (Failure failure = check(Operation::none, {State::open})) return failure;
  const TimeNs deadline_ns = std::min(client_.deadline_after(timeout_ms),
                                      client_.now() + client_.settings.producer.transaction_timeout_ns);
  client_.scheduler().note_activity();
  if (Failure failure = add_offsets(group.group_id, deadline_ns)) return failure;
  return commit_offsets(offsets, group, deadline_ns);
}

Failure Transactions::add_offsets(const std::string& group_id, TimeNs deadline_ns) {
  const ProducerId::Value& id = producer_.id().value();
  const kafka::AddOffsetsToTxnRequest request{id_, id.id, id.epoch, group_id};
  is_known_to_coordinator_ = has_offsets_ = true;
  for (;;) {
    kafka::AddOffsetsToTxnResponse response;
    Code code = client_.exchange([this](Code&) { return coordinator(); }, kAddOffsetsToTxn, &request,
                                 response, deadline_ns);
    if (code == kOk) code = code_of(response.error_code);
    if (code == kOk) return {};
    if (is_misdirected(code)) coordinator_.forget();
    if (!is_worth_retrying(code)) fail(code, "AddOffsetsToTxn");
    if (Failure failure = standing_failure()) return failure;
    if (!client_.pause_before_retry(client_.settings.retry_backoff_ns, deadline_ns))
      return timeout_failure(code);
  }
}

Failure Transactions::commit_offsets(const PartitionOffsets& offsets,
                                     const rd_kafka_consumer_group_metadata_s& group, TimeNs deadline_ns) {
  const ProducerId::Value& id = producer_.id().value();
  kafka::TxnOffsetCommitRequest request{
      id_, group.group_id, id.id, id.epoch, group.generation, group.member_id, group.instance_id};
  for (const PartitionOffset& offset : offsets) {
    entry_for(request.topics, offset.id.topic)
        .partitions.push_back({offset.id.number, offset.offset, -1, offset.metadata.value_or("")});
  }
  Coordinator& of_group =
      group_coordinators_.try_emplace(group.group_id, client_, Coordinator::Type::group, group.group_id)
          .first->second;
  const Route route = [&of_group](Code& refusal) {
    refusal = of_group.take_refusal();
    return of_group.connection();
  };
  for (;;) {
    kafka::TxnOffsetCommitResponse response;
    Code code = client_.exchange(route, kTxnOffsetCommit, &request, response, deadline_ns);
    for (const auto& topic : response.topics) {
      for (const auto& partition : topic.partitions) {
        if (code == kOk) code = code_of(partition.error_code);
      }
    }
    if (code == kOk) return {};
    if (is_misdirected(code)) of_group.forget();
    if (is_worth_retrying(code) && client_.pause_before_retry(kTransactionRetryPause_ns, deadline_ns))
      continue;
    fail(code, "TxnOffsetCommit");
    return standing_failure();
  }
}

Failure Transactions::commit(int timeout_ms) {
  if (Failure failure = check(Operation::commit, {State::open})) return failure;
  return end(Operation::commit, timeout_ms);
}

Failure Transactions::abort(int timeout_ms) {
  if (Failure failure = check(Operation::abort, {State::open, State::abortable})) return failure;
  return end(Operation::abort, timeout_ms);
}

Failure Transactions::end(Operation operation, int timeout_ms) {
  const TimeNs deadline_ns = client_.deadline_after(timeout_ms);
  if (std::exchange(unfinished_, operation) == Operation::none) state_ = State::flushing;
  if (operation == Operation::abort) {
    wanted_.clear();
    producer_.purge(true, false);
  }
  if (!flush(client_, deadline_ns)) return timeout_failure();
  if (state_ == State::flushing && operation == Operation::commit && has_failed_delivery_)
    require_abort(RD_KAFKA_RESP_ERR__INCONSISTENT, "A message of the transaction was not delivered");
  if (state_ == State::flushing) state_ = State::ending;
  client_.work_now();
  const auto has_outcome = [this] {
    return state_ == State::ended || state_ == State::abortable || client_.fatal_error;
  };
  if (!client_.scheduler().wait(has_outcome, deadline_ns)) return timeout_failure();
  unfinished_ = Operation::none;
  if (state_ == State::ended) state_ = State::ready;
  return standing_failure();
}

// --- the background ---

void Transactions::add_partition(const PartitionId& partition) {
  if (!added_.contains(partition)) wanted_.insert(partition);
}

bool Transactions::may_send(const PartitionId& partition) const {
  const bool is_committing = state_ == State::flushing && unfinished_ == Operation::commit;
  return (is_open() || is_committing) && added_.contains(partition);
}

// An abort that is under way only has to get rid of the messages.
void Transactions::require_abort(Code code, const std::string& text) {
  if (client_.fatal_error) return;
  if (!abort_reason_) {
    abort_reason_ = {code, text, Failure::Class::abortable};
    client_.log(kLogError, "TXNERR", text);
  }
  if (unfinished_ != Operation::abort && state_ != State::ready) state_ = State::abortable;
  client_.wake();
}

void Transactions::fail(Code code, const char* request) {
  code = with_fencing_as_one_code(code);
  const std::string text = absl::StrCat(request, " has failed: ", rd_kafka_err2str(code));
  if (is_one_of(code, {RD_KAFKA_RESP_ERR__FENCED, RD_KAFKA_RESP_ERR_INVALID_TXN_STATE,
                       RD_KAFKA_RESP_ERR_TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                       RD_KAFKA_RESP_ERR_CLUSTER_AUTHORIZATION_FAILED,
                       RD_KAFKA_RESP_ERR_UNSUPPORTED_FOR_MESSAGE_FORMAT}))
    return client_.set_fatal_error(code, text);
  if (is_one_of(code, {RD_KAFKA_RESP_ERR_UNKNOWN_PRODUCER_ID, RD_KAFKA_RESP_ERR_INVALID_PRODUCER_ID_MAPPING}))
    producer_.id().note_gap();
  require_abort(code, text);
}

Connection* Transactions::coordinator() {
  if (const Code refusal = coordinator_.take_refusal();
      is_one_of(refusal, {RD_KAFKA_RESP_ERR_TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                          RD_KAFKA_RESP_ERR_CLUSTER_AUTHORIZATION_FAILED}))
    fail(refusal, "FindCoordinator");
  return coordinator_.connection();
}

std::string Transactions::unfinished_work() const {
  return unfinished_ == Operation::none ? "" : "is in a transactional call";
}

void Transactions::receive() {
  coordinator_.receive();
  for (auto& [group, coordinator] : group_coordinators_) coordinator.receive();
  if (state_ == State::abortable || unfinished_ == Operation::abort) producer_.purge(true, false);
}

void Transactions::work() {
  if (state_ == State::renewing && producer_.id().is_usable()) state_ = State::ended;
  if (has_request_ || state_ == State::abortable) return;
  if (state_ == State::ending && !is_known_to_coordinator_) return finish_end();
  if ((state_ != State::ending && wanted_.empty()) || !client_.is_due(retry_at_ns_)) return;
  if (state_ == State::ending) return send_end();
  send_partitions();
}

void Transactions::send_partitions() {
  Connection* const connection = coordinator();
  if (connection == nullptr) return;
  kafka::AddPartitionsToTxnRequest request;
  request.v3_and_below_transactional_id = id_;
  request.v3_and_below_producer_id = producer_.id().value().id;
  request.v3_and_below_producer_epoch = producer_.id().value().epoch;
  for (const PartitionId& id : wanted_)
    entry_for(request.v3_and_below_topics, id.topic).partitions.push_back(id.number);
  has_request_ = true;
  const bool was_known = std::exchange(is_known_to_coordinator_, true);
  const auto on_response = [this, was_known](Code code, const kafka::AddPartitionsToTxnResponse& response) {
    has_request_ = false;
    const bool is_answered = code == kOk;
    for (const auto& topic : response.results_by_topic_v3_and_below) {
      for (const auto& result : topic.results_by_partition) {
        const PartitionId id{topic.name, result.partition_index};
        if (result.partition_error_code == ErrorCode::kNone && wanted_.erase(id) > 0) added_.insert(id);
        if (result.partition_error_code != ErrorCode::kNone &&
            (code == kOk || code == RD_KAFKA_RESP_ERR_OPERATION_NOT_ATTEMPTED))
          code = code_of(result.partition_error_code);
      }
    }
    if (code == kOk) return;
    if (is_answered && !was_known && !has_offsets_) is_known_to_coordinator_ = false;
    if (is_misdirected(code)) coordinator_.forget();
    if (!is_worth_retrying(code)) return fail(code, "AddPartitionsToTxn");
    retry_at_ns_ =
        client_.now() + (code == RD_KAFKA_RESP_ERR_CONCURRENT_TRANSACTIONS ? kConcurrentRetryPause_ns
                                                                           : kTransactionRetryPause_ns);
  };
  connection->send<kafka::AddPartitionsToTxnResponse>(kAddPartitionsToTxn, &request, on_response);
}

void Transactions::send_end() {
  Connection* const connection = coordinator();
  if (connection == nullptr) return;
  const ProducerId::Value& id = producer_.id().value();
  const kafka::EndTxnRequest request{id_, id.id, id.epoch, unfinished_ == Operation::commit};
  has_request_ = true;
  connection->send<kafka::EndTxnResponse>(
      kEndTxn, &request, [this](Code code, const kafka::EndTxnResponse& response) {
        has_request_ = false;
        if (code == kOk) code = code_of(response.error_code);
        if (code == kOk) return finish_end();
        if (is_misdirected(code)) coordinator_.forget();
        retry_at_ns_ = client_.now() + client_.settings.retry_backoff_ns;
        if (is_worth_retrying(code)) return;
        fail(code, "EndTxn");
        // A new epoch aborts the transaction too.
        if (unfinished_ == Operation::abort && producer_.id().has_gap() && !client_.fatal_error)
          return finish_end();
        state_ = State::abortable;
      });
}

void Transactions::finish_end() {
  wanted_.clear();
  added_.clear();
  is_known_to_coordinator_ = has_offsets_ = false;
  state_ = producer_.id().has_gap() ? State::renewing : State::ended;
  if (state_ == State::renewing) producer_.id().renew();
}

}  // namespace wt::rdkafka
