#include "sim/pulsar/wire/frame.h"

#include "sim/formats/byte_reader.h"
#include "sim/formats/byte_writer.h"
#include "sim/formats/schema/protobuf.h"

namespace wt::pulsar {
namespace {

constexpr std::uint16_t kChecksumMagic = 0x0E01;
constexpr std::size_t kChecksum_bytes = 6;
constexpr std::uint8_t kTypeKey = 1 << 3;  // field 1, a number

// The command around the message: `type`, then the message under the type's number.
struct Envelope {
  std::int32_t type = 0;
  WT_HAS_TABLE;
};
WT_STRUCT(Envelope, WT_FIELD(type).required(1));

std::uint64_t message_key(CommandType type) {
  return static_cast<std::uint64_t>(type) << 3 | 2;
}

// A frame up to the end of its command, behind which so many bytes will follow.
ByteWriter begin_frame(CommandType type, const schema::Table& table, const void* command,
                       std::size_t more_bytes) {
  constexpr std::size_t kUsual_bytes = 64;
  ByteWriter out(kUsual_bytes);
  out.u64(0);  // both sizes
  out.u8(kTypeKey);
  protobuf::put_varint(out, static_cast<std::uint64_t>(type));
  protobuf::put_varint(out, message_key(type));
  protobuf::encode_delimited(out, table, command);
  out.patch_i32(0, static_cast<std::int32_t>(out.size() - 4 + more_bytes));
  out.patch_i32(4, static_cast<std::int32_t>(out.size() - 8));
  return out;
}

}  // namespace

absl::StatusOr<Frame> parse_frame(const Slice& bytes) {
  ByteReader in(bytes.bytes());
  const std::uint32_t command_bytes = in.u32();
  if (!in.ok() || command_bytes > in.remaining()) return absl::InvalidArgumentError("command size");
  auto envelope = protobuf::decode<Envelope>(bytes.sub(4, command_bytes));
  if (!envelope.ok()) return envelope.status();
  Frame frame;
  frame.type = envelope->type;
  frame.message = bytes.from(4 + command_bytes);
  for (const schema::UnknownTag& field : envelope->unknown_tags) {
    if (field.tag != message_key(static_cast<CommandType>(frame.type))) continue;
    // The field's bytes begin with its length, which the decoder has checked.
    std::size_t length_bytes = 0;
    while (field.bytes.data()[length_bytes++] >= 0x80) {
    }
    frame.command = field.bytes.from(length_bytes);
  }
  return frame;
}

absl::StatusOr<MessageFrame> parse_message(const Slice& message) {
  MessageFrame parts;
  ByteReader in(message.bytes());
  parts.entry = message;
  if (message.size() >= kChecksum_bytes && in.u16() == kChecksumMagic) {
    parts.checksum = in.u32();
    parts.entry = message.from(kChecksum_bytes);
  }
  ByteReader entry(parts.entry.bytes());
  const std::uint32_t metadata_bytes = entry.u32();
  if (!entry.ok() || metadata_bytes > entry.remaining()) return absl::InvalidArgumentError("metadata size");
  parts.metadata = parts.entry.sub(4, metadata_bytes);
  parts.payload = parts.entry.from(4 + metadata_bytes);
  return parts;
}

void append_frame(SliceList& out, CommandType type, const schema::Table& table, const void* command) {
  out.push_back(begin_frame(type, table, command, 0).to_slice());
}

void append_message_frame(SliceList& out, CommandType type, const schema::Table& table, const void* command,
                          std::uint32_t checksum, const Slice& entry) {
  ByteWriter bytes = begin_frame(type, table, command, kChecksum_bytes + entry.size());
  bytes.u16(kChecksumMagic);
  bytes.u32(checksum);
  out.push_back(bytes.to_slice());
  out.push_back(entry);
}

}  // namespace wt::pulsar
