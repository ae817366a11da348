// What a Pulsar producer sends: metadata, then one message or a batch of them.
//
// The stored payload of such an entry is what followed the checksum in the client's frame, untouched:
// metadata size (4 bytes), metadata, payload. Its checksum is the client's own. A batch is repeated
// {size (4 bytes), metadata of one message, message}, compressed and encrypted as a whole.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/formats/byte_writer.h"
#include "sim/formats/records/entry.h"
#include "sim/formats/schema/schema.h"
#include "sim/formats/slice.h"

namespace wt::formats {

struct PulsarProperty {
  std::string key;
  std::string value;
  WT_HAS_TABLE;
};

struct EncryptionKey {
  std::string key;
  Slice value;
  std::vector<PulsarProperty> metadata;
  WT_HAS_TABLE;
};

enum class PulsarCodec : std::int32_t { none = 0, lz4 = 1, zlib = 2, zstd = 3, snappy = 4 };

struct MessageMetadata {
  std::string producer_name;
  std::uint64_t sequence_id = 0;
  std::uint64_t publish_time = 0;
  std::vector<PulsarProperty> properties;
  std::optional<std::string> partition_key;
  PulsarCodec compression = PulsarCodec::none;
  std::optional<std::uint32_t> uncompressed_size;     // Some clients leave it out unless they compress.
  std::optional<std::int32_t> num_messages_in_batch;  // set, even to 1: the payload is a batch
  std::uint64_t event_time = 0;                       // 0: none
  std::vector<EncryptionKey> encryption_keys;
  std::optional<Slice> schema_version;
  bool partition_key_b64_encoded = false;
  std::optional<Slice> ordering_key;
  std::optional<std::int64_t> deliver_at_time;
  std::optional<std::int32_t> marker_type;
  std::optional<std::uint64_t> txnid_least_bits;
  std::optional<std::uint64_t> txnid_most_bits;
  std::uint64_t highest_sequence_id = 0;
  bool null_value = false;
  std::optional<std::string> uuid;  // of a message in chunks
  std::optional<std::int32_t> num_chunks_from_msg;
  std::optional<std::int32_t> total_chunk_msg_size;
  std::optional<std::int32_t> chunk_id;
  bool null_partition_key = false;
  WT_HAS_TABLE;

  bool is_batch() const noexcept { return num_messages_in_batch.has_value(); }
  std::int32_t message_count() const noexcept { return num_messages_in_batch.value_or(1); }
  // A chunk that is not its message's last one. Clients send any numbers.
  bool has_more_chunks() const noexcept {
    return chunk_id && num_chunks_from_msg && std::int64_t{*chunk_id} + 1 != *num_chunks_from_msg;
  }
};

// Of one message of a batch.
struct SingleMessageMetadata {
  std::vector<PulsarProperty> properties;
  std::optional<std::string> partition_key;
  std::int32_t payload_size = 0;
  bool compacted_out = false;
  std::uint64_t event_time = 0;
  bool partition_key_b64_encoded = false;
  std::optional<Slice> ordering_key;
  std::optional<std::uint64_t> sequence_id;
  bool null_value = false;
  bool null_partition_key = false;
  WT_HAS_TABLE;
};

// An entry's payload taken apart; the parts share its bytes.
struct PulsarPayload {
  MessageMetadata metadata;
  Slice payload;
};
absl::StatusOr<PulsarPayload> read_pulsar_payload(const Slice& entry);
Slice make_pulsar_payload(const MessageMetadata& metadata, const Slice& payload);

// The entry to append. `payload` as above with its CRC32C; the stamp's format does not matter. The counts of
// the metadata must be sane: see pulsar_fault(). `is_readable` is told whether Kafka consumers can get it.
Entry make_pulsar_entry(const MessageMetadata& metadata, const Slice& payload, std::uint32_t crc,
                        const EntryStamp& stamp, bool* is_readable = nullptr);
// What is wrong with metadata that a client sent, or nothing.
std::optional<std::string_view> pulsar_fault(const MessageMetadata& metadata);

// One message of a batch, from its uncompressed bytes.
struct BatchedMessage {
  SingleMessageMetadata metadata;
  Slice payload;
};
// All of them; InvalidArgument when the bytes hold fewer than `count`.
absl::StatusOr<std::vector<BatchedMessage>> split_pulsar_batch(const Slice& content, std::int32_t count);
void append_batched_message(ByteWriter& out, const SingleMessageMetadata& metadata,
                            std::span<const std::uint8_t> payload);

// Pulsar's codecs are not Kafka's: bare LZ4 and Snappy blocks of a known size, and ZLIB.
absl::StatusOr<Slice> decompress_pulsar(PulsarCodec codec, const Slice& compressed,
                                        std::optional<std::uint32_t> declared_size);

}  // namespace wt::formats
