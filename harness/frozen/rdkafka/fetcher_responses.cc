// Turns the response to a Fetch into messages.
#include <limits>

#include "absl/strings/str_cat.h"
#include "harness/frozen/rdkafka/fetcher.h"
#include "sim/formats/records/batch_header.h"
#include "sim/formats/records/record.h"

namespace wt::rdkafka {
namespace {

constexpr std::size_t kMaxUnpacked_bytes = std::numeric_limits<std::int32_t>::max();

std::unique_ptr<Message> to_message(const Cursor& cursor, const formats::BatchHeader& header,
                                    const formats::RecordView& record) {
  auto message = std::make_unique<Message>(cursor.topic->shared_from_this(), cursor.id.number);
  message->offset = header.base_offset + record.offset_delta;
  message->leader_epoch = header.partition_leader_epoch;
  message->timestamp_ms = record.timestamp;
  message->timestamp_type = header.timestamp_type() == formats::TimestampType::kLogAppendTime
                                ? RD_KAFKA_TIMESTAMP_LOG_APPEND_TIME
                                : RD_KAFKA_TIMESTAMP_CREATE_TIME;
  if (record.key) message->copy_key(record.key->data(), record.key->size());
  if (record.value) message->copy_value(record.value->data(), record.value->size());
  if (record.header_count == 0) return message;
  message->headers = std::make_unique<rd_kafka_headers_s>();
  for (const formats::HeaderView& view : record.headers()) {
    message->headers->all.push_back({std::string(view.key), {}});
    if (view.value) message->headers->all.back().value.emplace(view.value->begin(), view.value->end());
  }
  return message;
}

// It follows which producers are inside an aborted transaction, batch by batch.
class AbortedProducers {
 public:
  explicit AbortedProducers(std::vector<kafka::FetchResponse::AbortedTransaction> all)
      : waiting_(std::move(all)) {}

  bool hides(const formats::BatchHeader& header) {
    std::erase_if(waiting_, [&](const kafka::FetchResponse::AbortedTransaction& transaction) {
      const bool has_begun = transaction.first_offset <= header.last_offset();
      if (has_begun) inside_.insert(transaction.producer_id);
      return has_begun;
    });
    if (header.control()) inside_.erase(header.producer_id);
    return header.transactional() && inside_.contains(header.producer_id);
  }

 private:
  std::vector<kafka::FetchResponse::AbortedTransaction> waiting_;
  std::set<std::int64_t> inside_;
};

}  // namespace

void Fetcher::on_fetched(Cursor& cursor, const Fetched& fetched, std::int32_t broker) {
  cursor.is_at_end = false;
  if (fetched.error_code != ErrorCode::kNone) return on_fetch_error(cursor, code_of(fetched.error_code));
  cursor.reported_error = kOk;
  cursor.low_watermark = fetched.log_start_offset;
  cursor.high_watermark = fetched.high_watermark;
  const std::int64_t end = settings_.reads_committed ? fetched.last_stable_offset : fetched.high_watermark;
  if (end == cursor.offset && std::exchange(cursor.eof_offset, end) != end && settings_.reports_eof)
    report_error(cursor, RD_KAFKA_RESP_ERR__PARTITION_EOF, absl::StrCat("The partition ends at offset ", end),
                 end);
  if (fetched.records) take_batches(cursor, fetched, broker);
  cursor.is_at_end = cursor.offset >= fetched.high_watermark;
}

void Fetcher::on_fetch_error(Cursor& cursor, Code code) {
  cursor.retry_at_ns = client_.now() + settings_.fetch_backoff_ns;
  if (code == RD_KAFKA_RESP_ERR_OFFSET_OUT_OF_RANGE) return reset(cursor, cursor.offset);
  if (is_one_of(code, {RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART, RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE,
                       RD_KAFKA_RESP_ERR_NOT_LEADER_FOR_PARTITION, RD_KAFKA_RESP_ERR_BROKER_NOT_AVAILABLE,
                       RD_KAFKA_RESP_ERR_REPLICA_NOT_AVAILABLE, RD_KAFKA_RESP_ERR_KAFKA_STORAGE_ERROR,
                       RD_KAFKA_RESP_ERR_FENCED_LEADER_EPOCH, RD_KAFKA_RESP_ERR_OFFSET_NOT_AVAILABLE}))
    return client_.topology.refresh_soon();
  if (std::exchange(cursor.reported_error, code) == code &&
      code == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED)
    return;
  report_error(cursor, code, absl::StrCat("Fetch has failed: ", rd_kafka_err2str(code)), cursor.offset);
}

void Fetcher::take_batches(Cursor& cursor, const Fetched& fetched, std::int32_t broker) {
  AbortedProducers aborted(settings_.reads_committed && fetched.aborted_transactions
                               ? *fetched.aborted_transactions
                               : std::vector<kafka::FetchResponse::AbortedTransaction>());
  for (const Slice& batch : formats::split_batches(flatten(*fetched.records)).batches) {
    const absl::StatusOr<formats::BatchHeader> header = formats::parse_batch_header(batch.bytes());
    if (!header.ok()) return on_fetch_error(cursor, RD_KAFKA_RESP_ERR__BAD_MSG);
    if (settings_.checks_crcs && header->crc != formats::compute_batch_crc(batch.bytes()))
      return on_fetch_error(cursor, RD_KAFKA_RESP_ERR__BAD_MSG);
    const bool is_hidden = aborted.hides(*header);
    const absl::StatusOr<formats::BatchRecords> content =
        formats::BatchRecords::open(batch, *header, kMaxUnpacked_bytes);
    if (!content.ok()) return on_fetch_error(cursor, RD_KAFKA_RESP_ERR__BAD_COMPRESSION);
    formats::RecordReader reader(*header, content->bytes());
    formats::RecordView record;
    while (!is_hidden && reader.next(record)) {
      if (header->base_offset + record.offset_delta < cursor.offset) continue;
      std::unique_ptr<Message> message = to_message(cursor, *header, record);
      message->broker = broker;
      enqueue(cursor, header->control() ? Event::Kind::marker : Event::Kind::record, std::move(message));
    }
    cursor.offset = std::max(cursor.offset, header->last_offset() + 1);
  }
}

void Fetcher::enqueue(Cursor& cursor, Event::Kind kind, std::unique_ptr<Message> message) {
  auto event = std::make_unique<Event>(kind, client_);
  event->cursor = &cursor;
  event->error = message->err;
  if (kind == Event::Kind::consumer_error) {
    event->text = message->value_copy;
  } else {
    ++cursor.queued_records;
    cursor.queued_bytes += static_cast<std::int64_t>(message->len);
  }
  event->messages.push_back(std::move(message));
  client_.push(*cursor.queue, std::move(event));
}

}  // namespace wt::rdkafka
