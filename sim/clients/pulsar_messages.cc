#include "sim/clients/pulsar_messages.h"

#include <algorithm>

#include "sim/formats/records/record_batch.h"

namespace wt::clients {
namespace {

constexpr std::size_t kMostUnpacked_bytes = std::size_t{1} << 26;

template <class Metadata>
Received message_from(const Metadata& metadata, const Slice& payload, std::int32_t index) {
  Received message;
  message.batch_index = index;
  if (index >= 0) message.packing = History::Packing::pulsar_batch;
  message.timestamp_ms = static_cast<std::int64_t>(metadata.event_time);
  message.key = metadata.partition_key;
  message.key_is_base64 = metadata.partition_key_b64_encoded;
  if (!metadata.null_value) message.value = std::string(payload.text());
  for (const formats::PulsarProperty& property : metadata.properties)
    message.headers.emplace_back(property.key, property.value);
  return message;
}

// What Kafka's payload processor does for real clients.
void unpack_kafka(const Slice& batch, std::vector<Received>& out) {
  const auto header = formats::parse_batch_header(batch.bytes());
  if (!header.ok()) return;
  const auto content = formats::BatchRecords::open(batch, *header, kMostUnpacked_bytes);
  if (!content.ok()) return;
  formats::RecordReader reader(*header, content->bytes());
  for (formats::RecordView record; reader.next(record);) {
    Received& message = out.emplace_back();
    message.batch_index = std::clamp(record.offset_delta, 0, std::max(header->last_offset_delta, 0));
    if (record.key) message.key.emplace(record.key->begin(), record.key->end());
    if (record.value) message.value.emplace(record.value->begin(), record.value->end());
    message.headers = copy_headers(record);
    message.timestamp_ms = record.timestamp;
    message.packing = History::Packing::kafka_batch;
  }
}

}  // namespace

std::vector<Received> unpack_messages(const formats::PulsarPayload& entry) {
  const formats::MessageMetadata& metadata = entry.metadata;
  std::vector<Received> out;
  StatusOr<Slice> content = entry.payload;
  if (metadata.compression != formats::PulsarCodec::none)
    content = formats::decompress_pulsar(metadata.compression, entry.payload, metadata.uncompressed_size);
  if (!content.ok()) return out;
  const auto says_kafka = [](const auto& one) { return one.key == "entry.format" && one.value == "kafka"; };
  if (!metadata.is_batch()) {
    out.push_back(message_from(metadata, *content, -1));
  } else if (std::any_of(metadata.properties.begin(), metadata.properties.end(), says_kafka)) {
    unpack_kafka(*content, out);
  } else if (const auto batch = formats::split_pulsar_batch(*content, metadata.message_count()); batch.ok()) {
    std::int32_t index = 0;
    for (const formats::BatchedMessage& one : *batch) {
      if (!one.metadata.compacted_out) out.push_back(message_from(one.metadata, one.payload, index));
      ++index;
    }
  }
  return out;
}

}  // namespace wt::clients
