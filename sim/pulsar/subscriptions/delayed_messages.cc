#include "sim/pulsar/subscriptions/delayed_messages.h"

#include <algorithm>
#include <bit>
#include <limits>

#include "sim/formats/byte_reader.h"

namespace wt::pulsar {
namespace {

constexpr std::uint64_t kDeliverAtTime = 19;  // the number of the field

std::uint64_t take_number(ByteReader& in) {
  std::uint64_t value = 0;
  for (int shift = 0; shift < 64 && in.remaining() > 0; shift += 7) {
    const std::uint8_t byte = in.u8();
    value |= static_cast<std::uint64_t>(byte & 0x7F) << shift;
    if (byte < 0x80) return value;
  }
  in.fail();
  return 0;
}

// By Protobuf's wire types.
void skip(ByteReader& in, std::uint64_t wire_type) {
  if (wire_type == 0) {
    take_number(in);
  } else if (wire_type == 1 || wire_type == 5) {
    in.take(wire_type == 1 ? 8 : 4);
  } else if (wire_type == 2) {
    in.take(take_number(in));
  } else {
    in.fail();
  }
}

std::int64_t precision_ms(std::int64_t tick_ms) {
  return static_cast<std::int64_t>(
      std::bit_floor(static_cast<std::uint64_t>(std::max<std::int64_t>(tick_ms, 1))));
}

}  // namespace

std::int64_t DelayTick::rounded_ms(std::int64_t deliver_at_ms) const {
  const std::int64_t step_ms = precision_ms(tick_ms);
  const std::int64_t time_ms = std::min(deliver_at_ms, std::numeric_limits<std::int64_t>::max() - step_ms);
  return (is_strict ? time_ms + step_ms - 1 : time_ms) / step_ms * step_ms;
}

std::int64_t DelayTick::due_ms(std::int64_t now_ms) const {
  return is_strict ? now_ms : cutoff_ms(now_ms) - precision_ms(tick_ms) + 1;
}

std::int64_t DelayTick::firing_ms(std::int64_t time_ms) const {
  return (std::min(time_ms, std::numeric_limits<std::int64_t>::max() - wheel_ms) + wheel_ms - 1) / wheel_ms *
         wheel_ms;
}

std::int64_t deliver_at_ms(const Slice& entry) {
  ByteReader in(entry.bytes());
  ByteReader metadata(in.take(in.u32()));
  while (metadata.remaining() > 0) {
    const std::uint64_t key = take_number(metadata);
    if (key == kDeliverAtTime << 3) return static_cast<std::int64_t>(take_number(metadata));
    skip(metadata, key & 7);
  }
  return 0;
}

void DelayedMessages::add(std::int64_t due_ms, std::int64_t ordinal) {
  if (due_ms_.emplace(ordinal, due_ms).second) waiting_.emplace(due_ms, ordinal);
}

void DelayedMessages::erase(std::int64_t ordinal) {
  const auto found = due_ms_.find(ordinal);
  if (found == due_ms_.end()) return;
  waiting_.erase({found->second, ordinal});
  due_ms_.erase(found);
}

void DelayedMessages::erase_before(std::int64_t ordinal) {
  while (!due_ms_.empty() && due_ms_.begin()->first < ordinal) erase(due_ms_.begin()->first);
}

void DelayedMessages::clear() {
  waiting_.clear();
  due_ms_.clear();
}

std::optional<std::int64_t> DelayedMessages::next_due_ms() const {
  if (waiting_.empty()) return std::nullopt;
  return waiting_.begin()->first;
}

std::optional<std::int64_t> DelayedMessages::take(std::int64_t now_ms) {
  if (!is_due(now_ms)) return std::nullopt;
  const std::int64_t ordinal = waiting_.begin()->second;
  erase(ordinal);
  return ordinal;
}

}  // namespace wt::pulsar
