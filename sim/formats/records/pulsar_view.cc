#include "sim/formats/records/pulsar_view.h"

#include <algorithm>

#include "sim/formats/compression/compression.h"
#include "sim/formats/crc32c.h"
#include "sim/formats/records/pulsar_entry.h"
#include "sim/formats/records/pulsar_headers.h"
#include "sim/formats/records/record.h"
#include "sim/formats/text/base64.h"

namespace wt::formats {
namespace {

constexpr std::size_t kContentLimit_bytes = std::size_t{64} << 20;
// A Kafka batch may unpack to more than a Pulsar client takes in one frame. Packed again it is small enough.
constexpr std::size_t kMostPlain_bytes = std::size_t{1} << 20;

std::uint64_t event_time_of(std::int64_t timestamp_ms) {
  return timestamp_ms > 0 ? static_cast<std::uint64_t>(timestamp_ms) : 0;
}

// The fields that metadata of one message and of a plain entry share.
template <class Metadata>
void describe(const RecordView& record, Metadata& metadata) {
  metadata.properties = properties_of(record.headers());
  metadata.event_time = event_time_of(record.timestamp);
  metadata.null_value = !record.value;
  if (!record.key) return;
  metadata.partition_key = base64_encode(*record.key, Base64Alphabet::kStandard);
  metadata.partition_key_b64_encoded = true;
  metadata.ordering_key = Slice::copy_of(*record.key);
}

class Projection {
 public:
  Projection(const Entry& entry, const BatchHeader& batch) : entry_(entry), batch_(batch) {}

  // One entry with all messages. Slots without a record, which Kafka's compaction leaves, are said to be
  // compacted.
  void add_batch(RecordReader& records, std::vector<PulsarView>& out) const {
    const std::int32_t slots = entry_.header.record_count;
    std::vector<std::int64_t> filled;
    if (!is_whole()) filled.resize((static_cast<std::size_t>(slots) + 63) / 64);
    ByteWriter content;
    RecordView record;
    std::int32_t next = 0;
    std::optional<Slice> first_key;
    while (records.next(record)) {
      const bool is_first = next == 0;
      for (; next < record.offset_delta; ++next) add_gap(content);
      const auto word = static_cast<std::size_t>(next) / 64;
      if (word < filled.size()) filled[word] |= static_cast<std::int64_t>(std::uint64_t{1} << (next % 64));
      SingleMessageMetadata metadata;
      describe(record, metadata);
      if (is_first) first_key = metadata.ordering_key;
      metadata.sequence_id = sequence_of(record);
      metadata.payload_size = record.value ? static_cast<std::int32_t>(record.value->size()) : 0;
      append_batched_message(content, metadata, record.value.value_or(std::span<const std::uint8_t>()));
      ++next;
    }
    for (; next < slots; ++next) add_gap(content);
    MessageMetadata metadata = common();
    metadata.num_messages_in_batch = slots;
    metadata.uncompressed_size = static_cast<std::uint32_t>(content.size());
    out.push_back(finish(metadata, content.to_slice(), 0, 0));
    out.back().filled = std::move(filled);
    out.back().first_key = std::move(first_key);
  }

  // A record keeps its place when compaction takes those before it.
  void add_each(RecordReader& records, std::vector<PulsarView>& out) const {
    RecordView record;
    std::int32_t next = 0;
    while (records.next(record)) {
      const std::int32_t place = is_whole() ? next : std::max(next, record.offset_delta);
      if (place >= entry_.header.pulsar_ordinal_count) return;
      next = place + 1;
      MessageMetadata metadata = common();
      describe(record, metadata);
      metadata.sequence_id = sequence_of(record);
      const Slice value = record.value ? Slice::copy_of(*record.value) : Slice();
      if (!value.empty()) metadata.uncompressed_size = static_cast<std::uint32_t>(value.size());
      out.push_back(finish(metadata, value, place, record.offset_delta));
    }
  }

  // For clients that know Kafka's format.
  void add_opaque(std::vector<PulsarView>& out) const {
    MessageMetadata metadata = common();
    PulsarProperty& format = metadata.properties.emplace_back();
    format.key = "entry.format";
    format.value = "kafka";
    metadata.num_messages_in_batch = entry_.header.record_count;
    out.push_back(finish(metadata, flatten(project_kafka(entry_)), 0, 0));
  }

 private:
  bool is_whole() const { return batch_.record_count == entry_.header.record_count; }
  // The broker's clock is the time of publishing: with the clients' times expiry and seeks would act on the
  // past.
  MessageMetadata common() const {
    MessageMetadata metadata;
    metadata.publish_time = event_time_of(entry_.header.append_time_ms);
    return metadata;
  }
  std::uint64_t sequence_of(const RecordView& record) const {
    if (batch_.base_sequence < 0) return 0;
    return static_cast<std::uint64_t>(increment_sequence(batch_.base_sequence, record.offset_delta));
  }
  static void add_gap(ByteWriter& content) {
    SingleMessageMetadata gap;
    gap.compacted_out = true;
    append_batched_message(content, gap, {});
  }
  static Slice packed(MessageMetadata metadata, const Slice& content) {
    metadata.compression = PulsarCodec::zstd;
    return make_pulsar_payload(metadata, Slice::copy_of(compress(Codec::kZstd, content.bytes())));
  }
  PulsarView finish(const MessageMetadata& metadata, const Slice& content, std::int64_t index,
                    std::int32_t offset_delta) const {
    PulsarView view;
    view.ordinal = entry_.header.base_ordinal + index;
    view.base_offset = entry_.header.base_offset + offset_delta;
    view.message_count = metadata.message_count();
    view.is_batch = metadata.is_batch();
    view.payload = content.size() > kMostPlain_bytes ? packed(metadata, content)
                                                     : make_pulsar_payload(metadata, content);
    view.crc = crc32c(view.payload.bytes());
    return view;
  }

  const Entry& entry_;
  const BatchHeader& batch_;
};

void project_batch(const Entry& entry, std::vector<PulsarView>& out) {
  // As a Kafka consumer gets it: with the topic's timestamps.
  const Slice served = flatten(project_kafka(entry));
  const absl::StatusOr<BatchHeader> header = parse_batch_header(served.bytes());
  if (!header.ok()) return;
  const Projection projection(entry, *header);
  if (header->record_count == 0) return;  // compaction has emptied it
  if (entry.header.format == EntryFormat::kKafka) return projection.add_opaque(out);
  const absl::StatusOr<BatchRecords> content = BatchRecords::open(served, *header, kContentLimit_bytes);
  if (!content.ok()) return;
  RecordReader records(*header, content->bytes());
  if (entry.header.format == EntryFormat::kPulsar) {
    projection.add_batch(records, out);
  } else {
    projection.add_each(records, out);
  }
}

}  // namespace

std::vector<PulsarView> project_pulsar(const Entry& entry) {
  std::vector<PulsarView> out;
  if (entry.header.control) return out;
  if (entry.header.kind == PayloadKind::kKafkaBatch) {
    project_batch(entry, out);
    return out;
  }
  const absl::StatusOr<PulsarPayload> stored = read_pulsar_payload(entry.payload);
  if (!stored.ok() || stored->metadata.marker_type) return out;
  PulsarView& view = out.emplace_back();
  view.ordinal = entry.header.base_ordinal;
  view.base_offset = entry.header.base_offset;
  view.message_count = entry.header.record_count;
  view.is_batch = stored->metadata.is_batch();
  view.is_chunk = stored->metadata.num_chunks_from_msg.value_or(1) > 1;
  view.crc = entry.header.crc;
  view.payload = entry.payload;
  return out;
}

bool is_too_large_for_pulsar(const Entry& entry) {
  if (entry.header.kind != PayloadKind::kKafkaBatch || entry.header.format == EntryFormat::kKafka)
    return false;
  const absl::StatusOr<BatchHeader> batch = parse_batch_header(entry.payload.bytes());
  return batch.ok() &&
         absl::IsResourceExhausted(BatchRecords::open(entry.payload, *batch, kContentLimit_bytes).status());
}

std::optional<PulsarPlace> last_place(const Entry& entry) {
  const EntryHeader& header = entry.header;
  if (header.control) return std::nullopt;
  if (header.kind == PayloadKind::kPulsarEntry) {
    const std::vector<PulsarView> views = project_pulsar(entry);
    if (views.empty()) return std::nullopt;
    return PulsarPlace{header.base_ordinal, views.back().is_batch ? header.record_count - 1 : -1};
  }
  std::int32_t last = header.record_count - 1;
  const absl::StatusOr<BatchHeader> batch = parse_batch_header(entry.payload.bytes());
  if (!batch.ok()) return std::nullopt;
  if (batch->record_count != header.record_count) {
    const absl::StatusOr<BatchRecords> content =
        BatchRecords::open(entry.payload, *batch, kContentLimit_bytes);
    if (!content.ok()) return std::nullopt;
    last = -1;
    RecordReader records(*batch, content->bytes());
    for (RecordView record; records.next(record);) last = record.offset_delta;
  }
  if (last < 0) return std::nullopt;
  if (header.format == EntryFormat::kPulsarNonBatched) return PulsarPlace{header.base_ordinal + last, -1};
  return PulsarPlace{header.base_ordinal, last};
}

}  // namespace wt::formats
