#include "sim/pulsar/cursors/cursor_record.h"

#include "sim/formats/byte_reader.h"
#include "sim/formats/byte_writer.h"

namespace wt::pulsar {
namespace {

// It precedes pending acknowledgements, and differs from the first byte of an encoded AckState.
constexpr std::uint8_t kPendingTag = 0xff;
constexpr std::int64_t kNoOffset = -1;

void put_text(ByteWriter& out, std::string_view text) {
  out.u32(static_cast<std::uint32_t>(text.size()));
  out.text(text);
}
std::string take_text(ByteReader& in) {
  const std::uint32_t size_bytes = in.u32();
  return std::string(in.take_text(size_bytes));
}

}  // namespace

Slice CursorRecord::encode(std::size_t most_ranges) const {
  ByteWriter out;
  out.i64(acks.mark());
  out.i64(copy ? copy->horizon_offset : kNoOffset);
  if (copy) {
    out.i32(copy->leader_epoch);
    out.u32(copy->run);
    out.u32(copy->parts);
    out.i64(copy->horizon);
  }
  out.i32(leader_epoch);
  out.u64(write);
  out.i64(last_active_ms);
  out.u32(static_cast<std::uint32_t>(properties.size()));
  for (const auto& [key, value] : properties) {
    put_text(out, key);
    put_text(out, value);
  }
  if (!pending.empty()) {
    out.u8(kPendingTag);
    pending.encode(out);
  }
  out.bytes(acks.encode(most_ranges).bytes());
  return out.to_slice();
}

absl::StatusOr<CursorRecord> CursorRecord::decode(const Slice& bytes) {
  ByteReader in(bytes.bytes());
  CursorRecord record;
  in.i64();
  if (const std::int64_t held_offset = in.i64(); held_offset != kNoOffset) {
    CopyName& copy = record.copy.emplace();
    copy.horizon_offset = held_offset;
    copy.leader_epoch = in.i32();
    copy.run = in.u32();
    copy.parts = in.u32();
    copy.horizon = in.i64();
  }
  record.leader_epoch = in.i32();
  record.write = in.u64();
  record.last_active_ms = in.i64();
  for (std::uint32_t left = in.u32(); left > 0 && in.ok(); --left) {
    std::string key = take_text(in);
    record.properties[std::move(key)] = take_text(in);
  }
  if (in.ok() && in.remaining() > 0 && bytes.bytes()[in.position()] == kPendingTag) {
    in.u8();
    record.pending.decode(in);
  }
  if (!in.ok()) return absl::InvalidArgumentError("no record of a subscription");
  absl::StatusOr<AckState> acks = AckState::decode(bytes.from(in.position()));
  if (!acks.ok()) return acks.status();
  record.acks = std::move(*acks);
  return record;
}

}  // namespace wt::pulsar
