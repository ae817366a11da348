#include "sim/formats/records/pulsar_entry.h"

#include <algorithm>
#include <limits>

#include "sim/formats/byte_reader.h"
#include "sim/formats/records/pulsar_batch_scan.h"
#include "sim/formats/schema/protobuf.h"

namespace wt::formats {

// clang-format off
WT_STRUCT(PulsarProperty,
    WT_FIELD(key).required(1),
    WT_FIELD(value).required(2));
WT_STRUCT(EncryptionKey,
    WT_FIELD(key).required(1),
    WT_FIELD(value).required(2),
    WT_FIELD(metadata).maybe(3));
WT_STRUCT(MessageMetadata,
    WT_FIELD(producer_name).required(1),
    WT_FIELD(sequence_id).required(2),
    WT_FIELD(publish_time).required(3),
    WT_FIELD(properties).maybe(4),
    WT_FIELD(partition_key).maybe(6),
    WT_FIELD(compression).maybe(8),
    WT_FIELD(uncompressed_size).maybe(9),
    WT_FIELD(num_messages_in_batch).maybe(11),
    WT_FIELD(event_time).maybe(12),
    WT_FIELD(encryption_keys).maybe(13),
    WT_FIELD(schema_version).maybe(16),
    WT_FIELD(partition_key_b64_encoded).maybe(17),
    WT_FIELD(ordering_key).maybe(18),
    WT_FIELD(deliver_at_time).maybe(19),
    WT_FIELD(marker_type).maybe(20),
    WT_FIELD(txnid_least_bits).maybe(22),
    WT_FIELD(txnid_most_bits).maybe(23),
    WT_FIELD(highest_sequence_id).maybe(24),
    WT_FIELD(null_value).maybe(25),
    WT_FIELD(uuid).maybe(26),
    WT_FIELD(num_chunks_from_msg).maybe(27),
    WT_FIELD(total_chunk_msg_size).maybe(28),
    WT_FIELD(chunk_id).maybe(29),
    WT_FIELD(null_partition_key).maybe(30));
WT_STRUCT(SingleMessageMetadata,
    WT_FIELD(properties).maybe(1),
    WT_FIELD(partition_key).maybe(2),
    WT_FIELD(payload_size).required(3),
    WT_FIELD(compacted_out).maybe(4),
    WT_FIELD(event_time).maybe(5),
    WT_FIELD(partition_key_b64_encoded).maybe(6),
    WT_FIELD(ordering_key).maybe(7),
    WT_FIELD(sequence_id).maybe(8),
    WT_FIELD(null_value).maybe(9),
    WT_FIELD(null_partition_key).maybe(10));
// clang-format on

absl::StatusOr<PulsarPayload> read_pulsar_payload(const Slice& entry) {
  ByteReader in(entry.bytes());
  const std::uint32_t metadata_bytes = in.u32();
  if (!in.ok() || metadata_bytes > in.remaining()) return absl::InvalidArgumentError("metadata size");
  auto metadata = protobuf::decode<MessageMetadata>(entry.sub(4, metadata_bytes));
  if (!metadata.ok()) return metadata.status();
  return PulsarPayload{std::move(*metadata), entry.from(4 + metadata_bytes)};
}

Slice make_pulsar_payload(const MessageMetadata& metadata, const Slice& payload) {
  const std::size_t metadata_bytes = protobuf::encoded_size(metadata);
  ByteWriter out(4 + metadata_bytes + payload.size());
  out.u32(static_cast<std::uint32_t>(metadata_bytes));
  protobuf::encode_into(out, MessageMetadata::kTable, &metadata);
  out.bytes(payload.bytes());
  return out.to_slice();
}

std::optional<std::string_view> pulsar_fault(const MessageMetadata& metadata) {
  if (metadata.message_count() < 1) return "a batch without messages";
  // Nobody checks the claim, and acknowledgements take a bit for each.
  constexpr std::int32_t kMostMessages = 1 << 22;
  if (metadata.message_count() > kMostMessages) return "more messages than a batch can hold";
  if (metadata.highest_sequence_id != 0 && metadata.highest_sequence_id < metadata.sequence_id)
    return "highest sequence id below the lowest";
  return std::nullopt;
}

namespace {

// Returns the latest timestamp that Kafka consumers see, or nothing when the messages cannot be read.
std::optional<std::uint64_t> latest_record_time(const MessageMetadata& metadata, const Slice& entry) {
  const auto time_of = [&metadata](std::uint64_t event_time) {
    return event_time != 0 ? event_time : metadata.publish_time;
  };
  const bool is_plain = !metadata.is_batch() && metadata.compression == PulsarCodec::none;
  if (is_plain || !metadata.encryption_keys.empty()) return time_of(metadata.event_time);
  const absl::StatusOr<PulsarPayload> stored = read_pulsar_payload(entry);
  if (!stored.ok()) return std::nullopt;
  const auto content = decompress_pulsar(metadata.compression, stored->payload, metadata.uncompressed_size);
  if (!content.ok()) return std::nullopt;
  if (!metadata.is_batch()) return time_of(metadata.event_time);
  if (const auto scanned =
          scan_latest_time(content->bytes(), metadata.message_count(), metadata.publish_time))
    return scanned;
  const auto messages = split_pulsar_batch(*content, metadata.message_count());
  if (!messages.ok()) return std::nullopt;
  std::uint64_t latest_ms = 0;
  for (const BatchedMessage& message : *messages)
    latest_ms = std::max(latest_ms, time_of(message.metadata.event_time));
  return latest_ms;
}

}  // namespace

Entry make_pulsar_entry(const MessageMetadata& metadata, const Slice& payload, std::uint32_t crc,
                        const EntryStamp& stamp, bool* is_readable) {
  Entry entry;
  entry.header.base_offset = stamp.base_offset;
  entry.header.leader_epoch = stamp.leader_epoch;
  entry.header.append_time_ms = stamp.append_time_ms;
  entry.header.kind = PayloadKind::kPulsarEntry;
  entry.header.format = stamp.format;
  entry.header.record_count = metadata.message_count();
  const std::optional<std::uint64_t> latest_ms = latest_record_time(metadata, payload);
  if (is_readable != nullptr) *is_readable = latest_ms.has_value();
  const std::uint64_t time_ms = latest_ms.value_or(metadata.publish_time);
  constexpr auto kLatest_ms = static_cast<std::uint64_t>(std::numeric_limits<std::int64_t>::max());
  entry.header.max_timestamp = static_cast<std::int64_t>(std::min(time_ms, kLatest_ms));
  entry.header.crc = crc;
  entry.payload = payload;
  return entry;
}

absl::StatusOr<std::vector<BatchedMessage>> split_pulsar_batch(const Slice& content, std::int32_t count) {
  std::vector<BatchedMessage> messages;
  ByteReader in(content.bytes());
  for (std::int32_t i = 0; i < count; ++i) {
    const std::uint32_t metadata_bytes = in.u32();
    const std::size_t at = in.position();
    in.take(metadata_bytes);
    if (!in.ok()) return absl::InvalidArgumentError("the batch ends early");
    auto metadata = protobuf::decode<SingleMessageMetadata>(content.sub(at, metadata_bytes));
    if (!metadata.ok()) return metadata.status();
    if (metadata->payload_size < 0) return absl::InvalidArgumentError("a message of negative size");
    const auto payload_bytes = static_cast<std::size_t>(metadata->payload_size);
    in.take(payload_bytes);
    if (!in.ok()) return absl::InvalidArgumentError("the batch ends early");
    messages.push_back({std::move(*metadata), content.sub(at + metadata_bytes, payload_bytes)});
  }
  return messages;
}

void append_batched_message(ByteWriter& out, const SingleMessageMetadata& metadata,
                            std::span<const std::uint8_t> payload) {
  out.u32(static_cast<std::uint32_t>(protobuf::encoded_size(metadata)));
  protobuf::encode_into(out, SingleMessageMetadata::kTable, &metadata);
  out.bytes(payload);
}

}  // namespace wt::formats
