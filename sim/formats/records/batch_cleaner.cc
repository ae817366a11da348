#include "sim/formats/records/batch_cleaner.h"

#include <utility>
#include <vector>

#include "sim/formats/records/batch_builder.h"

namespace wt::formats {
namespace {

constexpr std::size_t kCleanedContentLimit_bytes = std::size_t{64} << 20;

// The same entry with another batch.
Entry with_batch(const Entry& entry, Slice batch) {
  Entry changed{entry.header, std::move(batch)};
  const absl::StatusOr<BatchHeader> header = parse_batch_header(changed.payload.bytes());
  changed.header.max_timestamp = header->max_timestamp;
  changed.header.crc = header->crc;
  return changed;
}

Entry without_records(const Entry& entry) {
  const Slice served = flatten(project_kafka(entry));
  const Slice head = served.sub(0, kBatchHeader_bytes);
  return with_batch(
      entry, with_header(head, [](BatchHeader& header) {
        header.batch_length = static_cast<std::int32_t>(kBatchHeader_bytes - kBatchPrefix_bytes);
        header.attributes = static_cast<std::int16_t>(header.attributes & ~(kCodecMask | kDeleteHorizonBit));
        header.base_timestamp = kNoTimestamp;
        header.record_count = 0;
      }));
}

// As consumers get it, so that records have the times that they had.
Entry with_records(const Entry& entry, const std::vector<bool>& kept,
                   std::optional<std::int64_t> horizon_ms) {
  const Slice served = flatten(project_kafka(entry));
  const absl::StatusOr<BatchHeader> header = parse_batch_header(served.bytes());
  const absl::StatusOr<BatchRecords> records =
      BatchRecords::open(served, *header, kCleanedContentLimit_bytes);
  BatchOptions options;
  options.codec = static_cast<Codec>(header->codec_id());
  options.timestamp_type = header->timestamp_type();
  options.append_time_ms = header->max_timestamp;
  options.base_offset = header->base_offset;
  options.leader_epoch = header->partition_leader_epoch;
  options.producer_id = header->producer_id;
  options.producer_epoch = header->producer_epoch;
  options.base_sequence = header->base_sequence;
  options.transactional = header->transactional();
  options.control = header->control();
  options.delete_horizon_ms = horizon_ms;
  BatchBuilder builder(options);
  RecordReader reader(*header, records->bytes());
  RecordView record;
  for (std::size_t i = 0; reader.next(record); ++i) {
    if (kept[i]) builder.add_at(record.offset_delta, record);
  }
  return with_batch(entry, builder.end_at(header->last_offset_delta).build());
}

std::optional<std::int64_t> horizon_of(const BatchHeader& header) {
  if (!header.has_delete_horizon()) return std::nullopt;
  return header.base_timestamp;
}

}  // namespace

std::optional<std::int64_t> delete_horizon_of(const Entry& entry) {
  if (entry.header.kind != PayloadKind::kKafkaBatch) return std::nullopt;
  const absl::StatusOr<BatchHeader> header = parse_batch_header(entry.payload.bytes());
  return header.ok() ? horizon_of(*header) : std::nullopt;
}

std::optional<Entry> clean_batch(const Entry& entry, const BatchCleaning& cleaning) {
  if (entry.header.kind != PayloadKind::kKafkaBatch) return entry;
  const absl::StatusOr<BatchHeader> header = parse_batch_header(entry.payload.bytes());
  if (!header.ok()) return entry;
  const absl::StatusOr<BatchRecords> records =
      BatchRecords::open(entry.payload, *header, kCleanedContentLimit_bytes);
  if (!records.ok()) return entry;
  std::vector<bool> kept;
  std::size_t count = 0;
  bool has_tombstones = false;
  RecordReader reader(*header, records->bytes());
  RecordView record;
  while (reader.next(record)) {
    const bool keeps = cleaning.keeps(record);
    kept.push_back(keeps);
    count += keeps ? 1 : 0;
    has_tombstones = has_tombstones || (keeps && !record.value);
  }
  if (!reader.ok()) return entry;
  if (count == 0) {
    if (!cleaning.keeps_empty) return std::nullopt;
    return kept.empty() ? entry : without_records(entry);
  }
  std::optional<std::int64_t> horizon_ms = horizon_of(*header);
  const bool is_new = !horizon_ms && (has_tombstones || cleaning.sets_horizon);
  if (is_new) horizon_ms = cleaning.horizon_ms;
  if (count == kept.size() && !is_new) return entry;
  return with_records(entry, kept, horizon_ms);
}

}  // namespace wt::formats
