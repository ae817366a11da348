// What the producer does with the response to a batch.
#include "absl/strings/str_cat.h"
#include "harness/frozen/rdkafka/producer.h"
#include "sim/formats/records/batch_header.h"

namespace wt::rdkafka {
namespace {

std::int32_t sequence_after(std::int32_t first, const Messages& messages) {
  return formats::increment_sequence(first, static_cast<std::int32_t>(messages.size()));
}

// An earlier attempt may have been written, whatever became of a later one.
void set_status(Message& message, rd_kafka_msg_status_t status) {
  if (status != RD_KAFKA_MSG_STATUS_NOT_PERSISTED) message.status = status;
}

}  // namespace

void Producer::complete(const BatchPtr& batch, Code code, const kafka::ProduceResponse& response) {
  if (batch->messages.empty()) return;  // It was purged.
  Outbox& outbox = *batch->outbox;
  outbox.unanswered -= batch->messages.size();
  batches_.remove(batch);
  kafka::ProduceResponse::PartitionProduceResponse result;
  result.base_offset = RD_KAFKA_OFFSET_INVALID;
  if (!response.responses.empty() && !response.responses.front().partition_responses.empty()) {
    result = response.responses.front().partition_responses.front();
    code = code_of(result.error_code);
    client_.report_throttle(batch->broker, response.throttle_time_ms);
  }
  Verdict verdict = judge(*batch, code);
  if (settings_.is_idempotent) judge_sequence(*batch, verdict);
  if (verdict.retries) {
    requeue(outbox, *batch, verdict);
  } else if (verdict.code != kOk && settings_.is_idempotent) {
    give_up(*batch, verdict.code);
  }
  for (const std::unique_ptr<Message>& message : batch->messages) {
    set_status(*message, verdict.status);
    message->broker = batch->broker;
    message->offset = result.base_offset >= 0 ? result.base_offset++ : result.base_offset;
    if (result.log_append_time_ms < 0) continue;
    message->timestamp_ms = result.log_append_time_ms;
    message->timestamp_type = RD_KAFKA_TIMESTAMP_LOG_APPEND_TIME;
  }
  report(std::exchange(batch->messages, {}),
         verdict.code == RD_KAFKA_RESP_ERR__TIMED_OUT ? RD_KAFKA_RESP_ERR__MSG_TIMED_OUT : verdict.code);
}

Producer::Verdict Producer::judge(const Batch& batch, Code code) const {
  Verdict verdict{code};
  if (code == kOk) {
    verdict.status = batch.outbox->topic->settings.acks == 0 ? RD_KAFKA_MSG_STATUS_POSSIBLY_PERSISTED
                                                             : RD_KAFKA_MSG_STATUS_PERSISTED;
    return verdict;
  }
  const bool has_wrong_leader = is_misdirected(code) || code == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART;
  if (has_wrong_leader || code == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED)
    client_.topology.refresh_soon();
  verdict.retries = has_wrong_leader || is_transient(code);
  verdict.counts_retry =
      batch.is_sent && (!has_wrong_leader || code == RD_KAFKA_RESP_ERR_KAFKA_STORAGE_ERROR);
  if (batch.is_sent && is_one_of(code, {RD_KAFKA_RESP_ERR__TRANSPORT, RD_KAFKA_RESP_ERR__TIMED_OUT,
                                        RD_KAFKA_RESP_ERR__BAD_MSG, RD_KAFKA_RESP_ERR_REQUEST_TIMED_OUT,
                                        RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS_AFTER_APPEND,
                                        RD_KAFKA_RESP_ERR_OUT_OF_ORDER_SEQUENCE_NUMBER,
                                        RD_KAFKA_RESP_ERR_DUPLICATE_SEQUENCE_NUMBER}))
    verdict.status = RD_KAFKA_MSG_STATUS_POSSIBLY_PERSISTED;
  return verdict;
}

void Producer::judge_sequence(const Batch& batch, Verdict& verdict) {
  Outbox& outbox = *batch.outbox;
  const Verdict again{verdict.code, true, false};
  switch (verdict.code) {
    case kOk:
      return acknowledge(outbox, batch);
    case RD_KAFKA_RESP_ERR_DUPLICATE_SEQUENCE_NUMBER:
      verdict = {kOk, false, false, RD_KAFKA_MSG_STATUS_PERSISTED};
      outbox.next_acknowledged = sequence_after(batch.first_sequence, batch.messages);
      break;
    case RD_KAFKA_RESP_ERR_OUT_OF_ORDER_SEQUENCE_NUMBER:
      // A gap is no surprise behind a batch that has failed.
      if (batch.first_sequence <= outbox.next_acknowledged) {
        client_.set_fatal_error(verdict.code,
                                "The broker expects another sequence number than it has acknowledged");
        break;
      }
      verdict = again;
      id_.bump(*this, verdict.code, "An earlier batch has left a gap in the sequence numbers");
      break;
    case RD_KAFKA_RESP_ERR_UNKNOWN_PRODUCER_ID:
      if (transactions_ == nullptr && batch.messages.front()->retries > 0) {
        client_.set_fatal_error(verdict.code, "The broker has forgotten the producer during a retry");
        break;
      }
      if (transactions_ == nullptr) verdict = again;
      id_.bump(*this, verdict.code, "The broker has forgotten the producer");
      break;
    default:
      if (verdict.retries && verdict.status == RD_KAFKA_MSG_STATUS_POSSIBLY_PERSISTED)
        outbox.next_acknowledged = sequence_after(batch.first_sequence, batch.messages);
  }
  outbox.next_answered = sequence_after(batch.first_sequence, batch.messages);
}

// A broker that knows nothing of a producer accepts any sequence number, also behind a first batch that
// failed.
void Producer::acknowledge(Outbox& outbox, const Batch& batch) {
  const bool skips_failed_batch =
      outbox.next_acknowledged != outbox.next_answered && batch.first_sequence == outbox.next_answered;
  if (skips_failed_batch)
    client_.set_fatal_error(RD_KAFKA_RESP_ERR__INCONSISTENT,
                            "A batch was written although the one before it had failed");
  outbox.next_acknowledged = outbox.next_answered = sequence_after(batch.first_sequence, batch.messages);
}

// The messages without retries left stay in the batch.
void Producer::requeue(Outbox& outbox, Batch& batch, const Verdict& verdict) {
  outbox.drains = true;
  const std::int32_t increment = verdict.counts_retry ? 1 : 0;
  for (std::unique_ptr<Message>& message : std::exchange(batch.messages, {})) {
    if (message->retries > settings_.max_retries - increment) {
      batch.messages.push_back(std::move(message));
      continue;
    }
    message->retries += increment;
    message->retry_at_ns = client_.now() + client_.settings.retry_backoff_ns;
    set_status(*message, verdict.status);
    const auto place = std::partition_point(
        outbox.queue.begin(), outbox.queue.end(),
        [&message](const std::unique_ptr<Message>& other) { return other->number < message->number; });
    outbox.queue.insert(place, std::move(message));
  }
}

void Producer::give_up(const Batch& batch, Code code) {
  const std::string text = absl::StrCat("A batch for ", batch.outbox->topic->name, " [",
                                        batch.outbox->partition, "] has failed: ", rd_kafka_err2str(code));
  if (transactions_ != nullptr && code == RD_KAFKA_RESP_ERR_INVALID_PRODUCER_EPOCH) {
    client_.set_fatal_error(RD_KAFKA_RESP_ERR__FENCED, text);
  } else if (transactions_ != nullptr) {
    transactions_->require_abort(code, text);
  } else if (settings_.is_gapless) {
    client_.set_fatal_error(RD_KAFKA_RESP_ERR__GAPLESS_GUARANTEE, text);
  } else {
    id_.bump(*this, code, text);
  }
}

}  // namespace wt::rdkafka
