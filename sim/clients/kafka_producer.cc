#include "sim/clients/kafka_producer.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "sim/formats/records/record_batch.h"
#include "sim/kafka/wire/messages/producers.h"

namespace wt::clients {

namespace {

// The first version in which a transactional produce adds its partition to the transaction.
constexpr kafka::Version kAddingProduce = 12;

}  // namespace

KafkaProducer::KafkaProducer(Process& process, const Surroundings& surroundings,
                             const ProducerOptions& options)
    : client_(process, surroundings, options.client_id, options.request_timeout_ns), options_(options) {}

Result KafkaProducer::fail(ErrorCode error, bool unknown) {
  state_ = State::useless;
  failure_ = error;
  return {error, unknown};
}

void KafkaProducer::doom(ErrorCode error) {
  state_ = State::doomed;
  failure_ = error;
  // The coordinator has another producer in this one's place, or has forgotten it: a new epoch is needed, and
  // who was replaced hears so when asking for one.
  if (error == ErrorCode::kInvalidProducerIdMapping || error == ErrorCode::kUnknownProducerId)
    needs_epoch_ = true;
}

Task<Result> KafkaProducer::initialise() {
  Result result;
  if (transactional() && !raising_) result = co_await learn_version();
  if (!result.ok()) co_return result;
  kafka::InitProducerIdRequest request;
  request.transactional_id.reset();
  if (transactional()) request.transactional_id = options_.transactional_id;
  request.transaction_timeout_ms = options_.transaction_timeout_ms;
  request.producer_id = identity_.id;
  request.producer_epoch = identity_.epoch;
  kafka::InitProducerIdResponse answer;
  if (transactional()) {
    result = co_await client_.ask_coordinator<kafka::InitProducerIdResponse>(
        CoordinatorOf::transaction, options_.transactional_id, 22, 4, request,
        +[](const kafka::InitProducerIdResponse& told) { return told.error_code; }, answer);
  } else {
    const TimeNs deadline_ns = saturating_add(client_.process().now(), kMaxBlock_ns);
    for (;;) {
      const std::int32_t broker = client_.any_broker();
      StatusOr<kafka::InitProducerIdResponse> told =
          co_await client_.ask<kafka::InitProducerIdResponse>(broker, 22, 4, request);
      result.error = told.ok() ? told->error_code : ErrorCode::kNetworkException;
      if (told.ok()) answer = std::move(*told);
      if (!worth_a_retry(result.error)) break;
      client_.avoid_broker();
      const bool again = co_await client_.back_off(deadline_ns);
      if (!again) break;
    }
  }
  if (!result.ok()) {
    if (worth_a_retry(result.error)) co_return result;
    co_return fail(result.error);
  }
  identity_.id = answer.producer_id;
  identity_.epoch = answer.producer_epoch;
  sequences_.clear();
  needs_epoch_ = false;
  co_return result;
}

// What must be done before a batch can go to this partition.
Task<Result> KafkaProducer::prepare(const Place& place) {
  if (state_ == State::useless || state_ == State::doomed) co_return refused();
  Result result;
  if (transactional()) {
    if (state_ != State::open) {
      result.error = ErrorCode::kInvalidTxnState;
    } else if (!*raising_ && in_transaction_.count(place) == 0) {
      result = co_await add_partition(place);
    }
    co_return result;
  }
  if (options_.idempotent && identity_.id < 0) result = co_await initialise();
  co_return result;
}

kafka::ProduceRequest KafkaProducer::request_of(const Outgoing& batch, std::int32_t sequence) {
  formats::BatchOptions options;
  options.codec = options_.compression;
  options.producer_id = identity_.id;
  options.producer_epoch = identity_.epoch;
  if (identity_.id >= 0) options.base_sequence = sequence;
  options.transactional = transactional();
  formats::BatchBuilder builder(options);
  for (std::size_t i = 0; i < batch.values.size(); ++i) {
    formats::NewRecord record;
    if (batch.key) record.key = *batch.key;
    if (!batch.is_null(i)) record.value = batch.values[i];
    record.timestamp_ms = batch.timestamp_of(i, to_ms(client_.process().now()));
    for (const auto& [name, bytes] : batch.headers) {
      record.headers.emplace_back(name, std::nullopt);
      if (bytes) record.headers.back().second = *bytes;
    }
    builder.add(record);
  }
  kafka::ProduceRequest request;
  if (transactional()) request.transactional_id = options_.transactional_id;
  request.acks = options_.acks;
  request.timeout_ms = static_cast<std::int32_t>(to_ms(options_.request_timeout_ns));
  auto& topic = request.topic_data.emplace_back();
  topic.name = batch.topic;
  auto& partition = topic.partition_data.emplace_back();
  partition.index = batch.partition;
  partition.records = SliceList{builder.build()};
  return request;
}

Task<std::vector<KafkaProducer::Attempt>> KafkaProducer::try_to_send(
    const Place& place, const std::vector<const void*>& requests, const std::vector<std::uint32_t>& sends) {
  std::vector<Attempt> attempts(requests.size());
  const std::int32_t leader = co_await client_.leader(place.first, place.second);
  if (leader < 0) {
    const ErrorCode error =
        client_.denial() != ErrorCode::kNone ? client_.denial() : ErrorCode::kLeaderNotAvailable;
    for (Attempt& attempt : attempts) attempt = {true, error};
    co_return attempts;
  }
  const bool adds = !transactional() || *raising_;
  const auto version = static_cast<kafka::Version>(adds ? kAddingProduce : kAddingProduce - 1);
  const kafka::ApiSpec* const api = kafka::find_api(0);
  std::vector<kafka::AnyMessage> responses =
      co_await client_.pipeline(leader, *api, version, requests, sends);
  for (std::size_t i = 0; i < responses.size(); ++i) {
    const auto& topics = responses[i].get<kafka::ProduceResponse>()->responses;
    if (topics.empty()) continue;
    const auto& told = topics.front().partition_responses.at(0);
    attempts[i] = {true, told.error_code, told.base_offset};
  }
  const auto is_in_vain = [](const Attempt& one) { return !one.answered || worth_a_retry(one.error); };
  if (std::ranges::any_of(attempts, is_in_vain)) client_.forget(place.first);
  co_return attempts;
}

bool KafkaProducer::take_attempt(const Attempt& attempt, bool is_first, Sent& sent) {
  const bool known = attempt.error == ErrorCode::kDuplicateSequenceNumber;
  if (attempt.answered && (attempt.error == ErrorCode::kNone || known)) {
    sent.result = Result();
    sent.base_offset = attempt.base_offset;
    return true;
  }
  sent.result.error = attempt.error;
  if (is_first && attempt.answered && !worth_a_retry(attempt.error)) return false;
  // Even a refusal may come from a leader that had appended the batch before it lost its place.
  sent.result.unknown = sent.result.unknown || attempt.error != ErrorCode::kLeaderNotAvailable;
  sent.result.error = ErrorCode::kRequestTimedOut;
  return false;
}

Task<std::vector<Sent>> KafkaProducer::send(const std::vector<Outgoing>& batches) {
  const Place place(batches.front().topic, batches.front().partition);
  const Result prepared = co_await prepare(place);
  std::vector<Sent> sent(batches.size(), Sent{prepared});
  if (!prepared.ok()) co_return sent;
  const TimeNs deadline_ns = saturating_add(client_.process().now(), options_.delivery_timeout_ns);
  std::map<std::size_t, kafka::ProduceRequest> in_flight;
  for (std::size_t i = 0; i < batches.size(); ++i) {
    std::int32_t& next = sequences_[place];
    in_flight.emplace(i, request_of(batches[i], next));
    next = formats::increment_sequence(next, static_cast<std::int32_t>(batches[i].values.size()));
    sent[i].built_ms = to_ms(client_.process().now());
  }
  if (transactional()) in_transaction_.insert(place);
  for (bool again = true; again;) {
    std::vector<const void*> requests;
    std::vector<std::uint32_t> sends;
    for (const auto& [index, request] : in_flight) {
      requests.push_back(&request);
      sends.push_back(batches[index].send);
    }
    const std::vector<Attempt> attempts = co_await try_to_send(place, requests, sends);
    auto batch = in_flight.begin();
    for (const Attempt& attempt : attempts) {
      const bool is_stored = take_attempt(attempt, batch == in_flight.begin(), sent[batch->first]);
      batch = is_stored ? in_flight.erase(batch) : std::next(batch);
    }
    if (in_flight.empty()) co_return sent;
    if (sent[in_flight.begin()->first].result.error != ErrorCode::kRequestTimedOut) break;
    again = co_await client_.back_off(deadline_ns);
  }
  Result& failure = sent[in_flight.begin()->first].result;
  // A real client takes this for proof that it may send again, which holds unless the broker has restarted.
  if (batches.size() > 1 && failure.error == ErrorCode::kOutOfOrderSequenceNumber) failure.unknown = false;
  lose_sequence(failure.error);
  co_return sent;
}

// A batch has failed: the broker may or may not have counted it.
void KafkaProducer::lose_sequence(ErrorCode error) {
  if (transactional()) {
    if (error == ErrorCode::kProducerFenced) {
      fail(error);
    } else {
      doom(error);
      needs_epoch_ = true;
    }
  } else if (identity_.epoch == std::numeric_limits<std::int16_t>::max()) {
    identity_ = Identity();
  } else if (identity_.id >= 0) {
    ++identity_.epoch;
  }
  sequences_.clear();
}

}  // namespace wt::clients
