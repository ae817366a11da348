#include "sim/formats/records/kafka_view.h"

#include <optional>

#include "sim/formats/records/batch_builder.h"
#include "sim/formats/records/pulsar_entry.h"
#include "sim/formats/text/base64.h"

namespace wt::formats {
namespace {

std::string_view text_of(std::span<const std::uint8_t> bytes) {
  // An empty key is not a missing one: it must not have a null pointer.
  return bytes.empty() ? std::string_view("", 0)
                       : std::string_view(reinterpret_cast<const char*>(bytes.data()), bytes.size());
}

// Adds what metadata of one message, or of a plain entry, says about it.
template <class Metadata>
void add_message(BatchBuilder& batch, std::int32_t offset_delta, const Metadata& metadata,
                 std::uint64_t publish_time, const Slice& payload) {
  NewRecord record;
  record.timestamp_ms =
      static_cast<std::int64_t>(metadata.event_time != 0 ? metadata.event_time : publish_time);
  std::vector<std::uint8_t> decoded;
  if (metadata.ordering_key) {
    record.key = text_of(metadata.ordering_key->bytes());
  } else if (metadata.partition_key) {
    record.key = std::string_view(*metadata.partition_key);
    const auto bytes = metadata.partition_key_b64_encoded
                           ? base64_decode(*metadata.partition_key, Base64Alphabet::kStandard)
                           : std::nullopt;
    if (bytes) record.key = text_of(decoded = *bytes);
  }
  if (!metadata.null_value) record.value = text_of(payload.bytes());
  for (const PulsarProperty& property : metadata.properties)
    record.headers.emplace_back(property.key, property.value);
  batch.add_at(offset_delta, record);
}

// False when the messages cannot be read.
bool add_messages(const PulsarPayload& stored, std::int32_t count, BatchBuilder& batch) {
  const MessageMetadata& metadata = stored.metadata;
  if (metadata.marker_type) return false;
  if (!metadata.encryption_keys.empty()) {
    add_message(batch, count - 1, metadata, metadata.publish_time, stored.payload);
    return true;
  }
  const auto content = decompress_pulsar(metadata.compression, stored.payload, metadata.uncompressed_size);
  if (!content.ok()) return false;
  if (!metadata.is_batch()) {
    add_message(batch, 0, metadata, metadata.publish_time, *content);
    return true;
  }
  const auto messages = split_pulsar_batch(*content, count);
  if (!messages.ok()) return false;
  for (std::int32_t i = 0; i < count; ++i) {
    const BatchedMessage& message = (*messages)[static_cast<std::size_t>(i)];
    if (!message.metadata.compacted_out)
      add_message(batch, i, message.metadata, metadata.publish_time, message.payload);
  }
  return true;
}

Slice nothing_to_show(const EntryHeader& header) {
  EndMarker marker;
  marker.producer_id = kNoProducerId;
  marker.producer_epoch = kNoProducerEpoch;
  marker.timestamp_ms = header.max_timestamp;
  return build_end_marker(marker);
}

}  // namespace

Slice kafka_batch_of_pulsar_entry(const Entry& entry) {
  const EntryHeader& header = entry.header;
  BatchBuilder builder;
  const absl::StatusOr<PulsarPayload> stored = read_pulsar_payload(entry.payload);
  const bool shown =
      stored.ok() && add_messages(*stored, header.record_count, builder) && builder.record_count() > 0;
  const Slice batch = shown ? builder.build() : nothing_to_show(header);
  return with_header(batch, [&](BatchHeader& served) {
    served.base_offset = header.base_offset;
    served.partition_leader_epoch = header.leader_epoch;
    // Consumers go on behind the last offset: it must be the entry's, also when its last messages are gone.
    served.last_offset_delta = header.record_count - 1;
  });
}

}  // namespace wt::formats
