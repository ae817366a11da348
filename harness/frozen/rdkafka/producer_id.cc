#include "harness/frozen/rdkafka/producer_id.h"

#include <limits>

#include "harness/frozen/rdkafka/producer.h"
#include "sim/kafka/wire/messages/producers.h"

namespace wt::rdkafka {
namespace {

constexpr DurationNs kIdRetryInterval_ns = 500 * kMillisecond_ns;

}  // namespace

ProducerId::ProducerId(Client& client)
    : client_(client),
      is_transactional_(client.settings.producer.transactional_id.has_value()),
      state_(is_transactional_ ? State::absent : State::wanted) {}

void ProducerId::renew() {
  if (state_ == State::absent || state_ == State::usable) state_ = State::draining;
  client_.wake();
}

void ProducerId::note_gap() {
  has_gap_ = true;
  if (!is_transactional_) renew();
}

void ProducerId::bump(Producer& producer, Code code, const std::string& text) {
  note_gap();
  if (is_transactional_) producer.transactions()->require_abort(code, text);
}

// Without a transactional id, a producer chooses its next epoch itself.
void ProducerId::work(Producer& producer) {
  if (state_ == State::draining && !producer.has_requests()) {
    const bool counts_on = !is_transactional_ && value_.epoch < std::numeric_limits<std::int16_t>::max();
    if (counts_on) ++value_.epoch;
    state_ = counts_on ? State::usable : State::wanted;
    has_gap_ = false;
  }
  if (state_ == State::wanted && client_.is_due(retry_at_ns_)) request(producer);
}

void ProducerId::request(Producer& producer) {
  Transactions* const transactions = producer.transactions();
  Connection* const connection =
      is_transactional_ ? transactions->coordinator() : client_.topology.any_broker();
  if (connection == nullptr) return;
  const ProducerSettings& settings = client_.settings.producer;
  kafka::InitProducerIdRequest request;
  request.transactional_id = settings.transactional_id;
  request.transaction_timeout_ms = -1;
  if (is_transactional_) {
    request.transaction_timeout_ms = static_cast<std::int32_t>(to_ms(settings.transaction_timeout_ns));
    request.producer_id = value_.id;
    request.producer_epoch = value_.epoch;
  }
  state_ = State::requested;
  const auto on_response = [this, transactions](Code code, const kafka::InitProducerIdResponse& response) {
    last_error_ = code != kOk ? code : with_fencing_as_one_code(code_of(response.error_code));
    if (last_error_ == kOk) {
      value_ = {response.producer_id, response.producer_epoch};
      state_ = State::usable;
      return;
    }
    state_ = State::wanted;
    retry_at_ns_ = client_.now() + kIdRetryInterval_ns;
    if (transactions != nullptr && is_misdirected(last_error_)) transactions->forget_coordinator();
    if (is_one_of(last_error_, {RD_KAFKA_RESP_ERR__FENCED, RD_KAFKA_RESP_ERR_INVALID_TRANSACTION_TIMEOUT,
                                RD_KAFKA_RESP_ERR_TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                                RD_KAFKA_RESP_ERR_CLUSTER_AUTHORIZATION_FAILED}))
      client_.set_fatal_error(last_error_, "The producer gets no id");
  };
  connection->send<kafka::InitProducerIdResponse>(kInitProducerId, &request, on_response);
}

}  // namespace wt::rdkafka
