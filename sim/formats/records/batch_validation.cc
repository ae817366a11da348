#include "sim/formats/records/batch_validation.h"

#include "sim/formats/byte_reader.h"
#include "sim/formats/records/batch_builder.h"
#include "sim/formats/records/record.h"
#include "sim/formats/records/record_scanner.h"

namespace wt::formats {

namespace {

std::string text(std::int64_t value) {
  return std::to_string(value);
}

// Java arithmetic on longs wraps; so do the windows computed from extreme settings.
std::int64_t wrapping_sub(std::int64_t a, std::int64_t b) {
  return static_cast<std::int64_t>(static_cast<std::uint64_t>(a) - static_cast<std::uint64_t>(b));
}
std::int64_t wrapping_sum(std::int64_t a, std::int64_t b) {
  return static_cast<std::int64_t>(static_cast<std::uint64_t>(a) + static_cast<std::uint64_t>(b));
}

// One validation under way. Each check returns false after having set the verdict's fault.
class Validator {
 public:
  explicit Validator(const ValidationOptions& options) : options_(options) {}

  BatchVerdict run(const Slice& records);

 private:
  [[gnu::cold]] bool fail(BatchFault fault, ErrorCode error_code, std::string message);
  std::string in_partition() const { return " in topic partition " + std::string(options_.topic_partition); }
  bool check_whole(const Slice& batch);
  bool check_counts();
  bool check_producer();
  bool check_content();
  bool check_plain();
  bool check_compressed();
  void look_at(const RecordOutline& record);
  void check_record(const RecordOutline& record);
  bool check_all();
  bool timestamp_outside_window(std::int64_t timestamp) const;
  std::string describe(const RecordOutline& record) const;
  [[gnu::cold]] void add_record_error(std::string message);
  bool report_record_errors();

  const ValidationOptions& options_;
  BatchVerdict verdict_;
  // Of the records so far.
  std::int32_t seen_ = 0;
  std::int64_t max_timestamp_ = kNoTimestamp;
  std::int32_t max_timestamp_offset_delta_ = 0;
  bool timestamp_error_ = false;
};

bool Validator::fail(BatchFault fault, ErrorCode error_code, std::string message) {
  verdict_.fault = fault;
  verdict_.error_code = error_code;
  verdict_.message = std::move(message);
  return false;
}

void report_split(const BatchSplit& split, BatchVerdict& verdict) {
  verdict.error_code = ErrorCode::kCorruptMessage;
  if (split.end == SplitEnd::kLengthTooSmall) {
    verdict.fault = BatchFault::kLengthTooSmall;
    verdict.message =
        "Record size " + text(split.bad_value) + " is less than the minimum record overhead (14)";
  } else {
    verdict.fault = BatchFault::kBadMagic;
    verdict.message = "Invalid magic found in record: " + text(split.bad_value);
  }
}

bool is_corrupt(SplitEnd end) {
  return end == SplitEnd::kLengthTooSmall || end == SplitEnd::kBadMagic;
}

// Fields of a batch that may be shorter than a whole header.
std::int64_t base_offset_of(const Slice& batch) {
  return ByteReader(batch.bytes()).i64();
}
std::uint32_t stored_crc_of(const Slice& batch) {
  return ByteReader(batch.bytes().subspan(kBatchCrcAt)).u32();
}

bool Validator::check_whole(const Slice& batch) {
  if (batch_magic(batch) != 2)
    return fail(BatchFault::kOldMagic, ErrorCode::kInvalidRecord,
                "Batch magic " + text(batch_magic(batch)) + " is not 2");
  if (options_.origin == AppendOrigin::kClient && base_offset_of(batch) != 0)
    return fail(BatchFault::kBaseOffset, ErrorCode::kInvalidRecord,
                "The baseOffset of the record batch in the append to " +
                    std::string(options_.topic_partition) + " should be 0, but it is " +
                    text(base_offset_of(batch)));
  if (static_cast<std::int64_t>(batch.size()) > options_.max_message_bytes)
    return fail(BatchFault::kTooLarge, ErrorCode::kMessageTooLarge,
                "The record batch size in the append to " + std::string(options_.topic_partition) + " is " +
                    text(static_cast<std::int64_t>(batch.size())) +
                    " bytes which exceeds the maximum configured value of " +
                    text(options_.max_message_bytes) + ".");
  const absl::StatusOr<BatchHeader> header = parse_batch_header(batch.bytes());
  if (!header.ok() || compute_batch_crc(batch.bytes()) != header->crc)
    return fail(BatchFault::kChecksum, ErrorCode::kCorruptMessage,
                "Record is corrupt (stored crc = " + text(stored_crc_of(batch)) + ")" + in_partition() + ".");
  if (!is_known_codec(header->codec_id()))
    return fail(BatchFault::kUnknownCodec, ErrorCode::kUnknownServerError,
                "Unknown compression type id: " + text(header->codec_id()));
  verdict_.header = *header;
  verdict_.batch = batch;
  return true;
}

bool Validator::check_counts() {
  const BatchHeader& header = verdict_.header;
  const auto range = [&header] {
    return "[" + text(header.base_offset) + ", " + text(header.last_offset()) + "]";
  };
  const std::int64_t count_from_offsets = std::int64_t{header.last_offset_delta} + 1;
  if (count_from_offsets <= 0)
    return fail(BatchFault::kOffsetRange, ErrorCode::kInvalidRecord,
                "Batch has an invalid offset range: " + range() + in_partition());
  if (header.record_count <= 0)
    return fail(BatchFault::kRecordCount, ErrorCode::kInvalidRecord,
                "Invalid reported count for record batch: " + text(header.record_count) + in_partition());
  if (count_from_offsets != header.record_count)
    return fail(BatchFault::kCountMismatch, ErrorCode::kInvalidRecord,
                "Inconsistent batch offset range " + range() + " and count of records " +
                    text(header.record_count) + in_partition());
  return true;
}

bool Validator::check_producer() {
  const BatchHeader& header = verdict_.header;
  if (header.control())
    return fail(BatchFault::kControlBatch, ErrorCode::kInvalidRecord,
                "Clients are not allowed to write control records" + in_partition());
  if (header.has_producer_id() && header.base_sequence < 0)
    return fail(BatchFault::kSequence, ErrorCode::kInvalidRecord,
                "Invalid sequence number " + text(header.base_sequence) +
                    " in record batch with producerId " + text(header.producer_id) + in_partition());
  return true;
}

bool Validator::timestamp_outside_window(std::int64_t timestamp) const {
  const std::int64_t age_ms = wrapping_sub(options_.now_ms, timestamp);
  return age_ms > options_.timestamp_before_max_ms ||
         wrapping_sub(0, age_ms) > options_.timestamp_after_max_ms;
}

std::string Validator::describe(const RecordOutline& record) const {
  const std::string_view kind = verdict_.header.codec_id() == 0 ? "DefaultRecord" : "PartialDefaultRecord";
  return std::string(kind) + "(offset=" + text(verdict_.header.base_offset + record.offset_delta) +
         ", timestamp=" + text(record.timestamp) +
         ", key=" + text(static_cast<std::int64_t>(record.key_bytes.value_or(0))) +
         " bytes, value=" + text(static_cast<std::int64_t>(record.value_bytes.value_or(0))) + " bytes)";
}

void Validator::add_record_error(std::string message) {
  ++verdict_.record_error_count;
  if (verdict_.record_errors.size() < options_.max_listed_errors)
    verdict_.record_errors.push_back({seen_, std::move(message)});
}

void Validator::check_record(const RecordOutline& record) {
  if (options_.compacted && !record.key_bytes) {
    add_record_error("Compacted topic cannot accept message without key" + in_partition());
    return;
  }
  // A batch that already claims LogAppendTime is refused only where its record times are not judged.
  if (options_.timestamp_type == TimestampType::kCreateTime && record.timestamp != kNoTimestamp) {
    if (!timestamp_outside_window(record.timestamp)) return;
    timestamp_error_ = true;
    add_record_error("Timestamp " + text(record.timestamp) + " of message with offset " +
                     text(verdict_.header.base_offset + record.offset_delta) +
                     " is out of range. The timestamp should be within [" +
                     text(wrapping_sub(options_.now_ms, options_.timestamp_before_max_ms)) + ", " +
                     text(wrapping_sum(options_.now_ms, options_.timestamp_after_max_ms)) + "]");
  } else if (verdict_.header.timestamp_type() == TimestampType::kLogAppendTime) {
    timestamp_error_ = true;
    add_record_error("Invalid timestamp type in message " + describe(record) +
                     ". Producer should not set timestamp type to LogAppendTime.");
  }
}

bool Validator::report_record_errors() {
  verdict_.message_in_response = true;
  if (timestamp_error_)
    return fail(BatchFault::kRecordErrors, ErrorCode::kInvalidTimestamp,
                "One or more records have been rejected due to invalid timestamp");
  std::string shown;
  for (std::size_t i = 0; i < std::min<std::size_t>(3, verdict_.record_errors.size()); ++i) {
    const RecordError& error = verdict_.record_errors[i];
    shown += (i == 0 ? "" : ", ");
    shown += "RecordError(batchIndex=" + text(error.batch_index) + ", message='" + error.message + "')";
  }
  return fail(BatchFault::kRecordErrors, ErrorCode::kInvalidRecord,
              "One or more records have been rejected due to " +
                  text(static_cast<std::int64_t>(verdict_.record_error_count)) +
                  " record errors in total, and only showing the first three errors at most: [" + shown +
                  "]");
}

void Validator::look_at(const RecordOutline& record) {
  check_record(record);
  if (record.timestamp > max_timestamp_) {
    max_timestamp_ = record.timestamp;
    max_timestamp_offset_delta_ = record.offset_delta;
  }
  if (record.offset_delta != seen_) verdict_.contiguous_offsets = false;
  ++seen_;
}

// What can only be said when all records were looked at.
bool Validator::check_all() {
  if (verdict_.record_error_count > 0) return report_record_errors();
  if (!verdict_.contiguous_offsets && options_.require_contiguous_offsets)
    return fail(BatchFault::kRecordOffsets, ErrorCode::kInvalidRecord,
                "Record offset deltas are not contiguous" + in_partition());
  verdict_.needs_rebuild = !verdict_.contiguous_offsets && verdict_.header.codec_id() != 0;
  if (options_.timestamp_type == TimestampType::kCreateTime) {
    verdict_.max_timestamp = max_timestamp_;
    verdict_.max_timestamp_offset_delta = max_timestamp_offset_delta_;
  }
  return true;
}

bool Validator::check_plain() {
  const std::span<const std::uint8_t> content = verdict_.batch.bytes().subspan(kBatchHeader_bytes);
  RecordReader reader(verdict_.header, content);
  RecordView record;
  while (reader.next(record)) look_at(outline_of(record));
  if (!reader.ok()) return fail(BatchFault::kRecordShape, ErrorCode::kInvalidRecord, reader.error());
  verdict_.content_bytes = content.size();
  return true;
}

bool Validator::check_compressed() {
  const std::unique_ptr<Unpacker> content =
      unpack(static_cast<Codec>(verdict_.header.codec_id()),
             verdict_.batch.bytes().subspan(kBatchHeader_bytes), options_.content_limit_bytes);
  RecordScanner scanner(verdict_.header, *content, options_.max_record_bytes);
  RecordOutline record;
  while (scanner.next(record)) look_at(record);
  const std::string status(scanner.status().message());
  if (absl::IsResourceExhausted(scanner.status()))
    return fail(BatchFault::kContentLimit, ErrorCode::kMessageTooLarge, status);
  if (!scanner.status().ok())
    return fail(BatchFault::kUndecodable, ErrorCode::kUnknownServerError,
                "Failed to decompress record stream: " + status);
  if (!scanner.ok()) return fail(BatchFault::kRecordShape, ErrorCode::kInvalidRecord, scanner.error());
  verdict_.content_bytes = scanner.read_bytes();
  return true;
}

bool Validator::check_content() {
  const bool is_whole = verdict_.header.codec_id() == 0 ? check_plain() : check_compressed();
  return is_whole && check_all();
}

BatchVerdict Validator::run(const Slice& records) {
  const BatchSplit split = split_batches(records);
  verdict_.dropped_bytes = split.rest_bytes;
  verdict_.timestamp_type = options_.timestamp_type;
  for (const Slice& batch : split.batches)
    if (!check_whole(batch)) return std::move(verdict_);
  if (is_corrupt(split.end)) {
    report_split(split, verdict_);
    return std::move(verdict_);
  }
  if (split.batches.empty()) {
    fail(BatchFault::kNoBatch, ErrorCode::kInvalidRecord, "Record batch has no batches at all");
    return std::move(verdict_);
  }
  if (split.batches.size() > 1) {
    fail(BatchFault::kSeveralBatches, ErrorCode::kInvalidRecord,
         "Compressed outer record has more than one batch");
    return std::move(verdict_);
  }
  if (options_.origin == AppendOrigin::kClient && (!check_counts() || !check_producer()))
    return std::move(verdict_);
  verdict_.record_count = verdict_.header.record_count;
  verdict_.max_timestamp = options_.timestamp_type == TimestampType::kLogAppendTime
                               ? options_.now_ms
                               : verdict_.header.max_timestamp;
  if (options_.depth == ValidationDepth::kDeep) check_content();
  return std::move(verdict_);
}

}  // namespace

std::string_view fault_name(BatchFault fault) noexcept {
  static constexpr std::string_view kNames[] = {
      "none",         "length_too_small", "bad_magic",       "no_batch",
      "old_magic",    "zstd_not_allowed", "several_batches", "base_offset",
      "too_large",    "checksum",         "unknown_codec",   "offset_range",
      "record_count", "count_mismatch",   "control_batch",   "sequence",
      "undecodable",  "content_limit",    "record_shape",    "record_offsets",
      "record_errors"};
  static_assert(std::size(kNames) == static_cast<std::size_t>(BatchFault::kRecordErrors) + 1);
  return kNames[static_cast<std::size_t>(fault)];
}

BatchVerdict check_produce_records(const Slice& records, int produce_version) {
  BatchVerdict verdict;
  const BatchSplit split = split_batches(records);
  const auto refuse = [&verdict, produce_version](BatchFault fault, ErrorCode code, const char* message) {
    verdict.fault = fault;
    verdict.error_code = code;
    verdict.message = "Produce requests with version " + text(produce_version) + " " + message;
  };
  verdict.dropped_bytes = split.rest_bytes;
  if (split.batches.empty()) {
    if (is_corrupt(split.end))
      report_split(split, verdict);
    else
      refuse(BatchFault::kNoBatch, ErrorCode::kInvalidRecord,
             "must have at least one record batch per partition");
    return verdict;
  }
  const Slice& batch = split.batches.front();
  if (batch_magic(batch) != 2) {
    refuse(BatchFault::kOldMagic, ErrorCode::kInvalidRecord,
           "are only allowed to contain record batches with magic version 2");
    return verdict;
  }
  verdict.batch = batch;
  if (const absl::StatusOr<BatchHeader> header = parse_batch_header(batch.bytes()); header.ok()) {
    verdict.header = *header;
    verdict.record_count = header->record_count;
  }
  if (produce_version < 7 && verdict.header.codec_id() == static_cast<int>(Codec::kZstd))
    refuse(BatchFault::kZstdNotAllowed, ErrorCode::kUnsupportedCompressionType,
           "are not allowed to use ZStandard compression");
  else if (split.batches.size() > 1)
    refuse(BatchFault::kSeveralBatches, ErrorCode::kInvalidRecord,
           "are only allowed to contain exactly one record batch per partition");
  else if (is_corrupt(split.end))
    report_split(split, verdict);
  return verdict;
}

BatchVerdict validate_append(const Slice& records, const ValidationOptions& options) {
  return Validator(options).run(records);
}

absl::StatusOr<Slice> rebuild_batch(const Slice& batch, std::size_t content_limit_bytes,
                                    std::optional<Codec> codec, const CompressionLevels& levels) {
  const absl::StatusOr<BatchHeader> header = parse_batch_header(batch.bytes());
  if (!header.ok()) return header.status();
  const absl::StatusOr<BatchRecords> content = BatchRecords::open(batch, *header, content_limit_bytes);
  if (!content.ok()) return content.status();
  BatchOptions options;
  options.codec = codec.value_or(static_cast<Codec>(header->codec_id()));
  options.levels = levels;
  options.timestamp_type = header->timestamp_type();
  options.append_time_ms = header->max_timestamp;
  options.base_offset = header->base_offset;
  options.leader_epoch = header->partition_leader_epoch;
  options.producer_id = header->producer_id;
  options.producer_epoch = header->producer_epoch;
  options.base_sequence = header->base_sequence;
  options.transactional = header->transactional();
  options.control = header->control();
  BatchBuilder builder(options);
  RecordReader reader(*header, content->bytes());
  RecordView record;
  while (reader.next(record)) builder.add(record);
  if (!reader.ok()) return absl::InvalidArgumentError(reader.error());
  return builder.build();
}

bool meets_oversized_record(const Slice& batch, std::int64_t timestamp, std::int64_t max_record_bytes) {
  if (max_record_bytes >= kMaxRecord_bytes) return false;
  const absl::StatusOr<BatchHeader> header = parse_batch_header(batch.bytes());
  if (!header.ok() || header->codec_id() == 0) return false;
  const std::unique_ptr<Unpacker> content =
      unpack(static_cast<Codec>(header->codec_id()), batch.bytes().subspan(kBatchHeader_bytes),
             ValidationOptions().content_limit_bytes);
  RecordScanner scanner(*header, *content, max_record_bytes);
  RecordOutline record;
  while (scanner.next(record)) {
    if (record.timestamp >= timestamp) return false;
  }
  // The records of a stored batch are well-formed, so only their size can be wrong.
  return !scanner.error().empty();
}

}  // namespace wt::formats
