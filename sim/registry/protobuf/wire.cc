#include "sim/registry/protobuf/wire.h"

#include "sim/formats/schema/protobuf.h"

namespace wt::registry::proto {
namespace {

constexpr std::uint32_t kWireVarint = 0;
constexpr std::uint32_t kWireFixed64 = 1;
constexpr std::uint32_t kWireDelimited = 2;
constexpr std::uint32_t kWireGroupStart = 3;
constexpr std::uint32_t kWireGroupEnd = 4;
constexpr std::uint32_t kWireFixed32 = 5;

std::optional<std::uint64_t> take_varint(std::string_view& rest) {
  std::uint64_t value = 0;
  for (int shift = 0; shift < 64 && !rest.empty(); shift += 7) {
    const auto byte = static_cast<std::uint8_t>(rest.front());
    rest.remove_prefix(1);
    value |= static_cast<std::uint64_t>(byte & 0x7F) << shift;
    if (byte < 0x80) return value;
  }
  return std::nullopt;
}

}  // namespace

std::optional<WireMessage> WireMessage::read(std::string_view bytes) {
  WireMessage message;
  std::vector<std::uint64_t> open_groups;
  while (!bytes.empty()) {
    const std::uint64_t key = take_varint(bytes).value_or(0);
    const std::uint64_t number = key >> 3;
    const std::uint64_t type = key & 7;
    if (number == 0) return std::nullopt;
    if (type == kWireGroupStart) {
      open_groups.push_back(number);
      continue;
    }
    if (type == kWireGroupEnd && !open_groups.empty() && open_groups.back() == number) {
      open_groups.pop_back();
      continue;
    }
    if (type == kWireFixed64 || type == kWireFixed32) {
      const std::size_t size_bytes = type == kWireFixed64 ? 8 : 4;
      if (size_bytes > bytes.size()) return std::nullopt;
      bytes.remove_prefix(size_bytes);
      continue;
    }
    const std::optional<std::uint64_t> value = take_varint(bytes);
    if (value && type == kWireVarint) {
      message.entries_.push_back({number, false, *value, {}});
    } else if (value && type == kWireDelimited && *value <= bytes.size()) {
      message.entries_.push_back({number, true, 0, bytes.substr(0, *value)});
      bytes.remove_prefix(*value);
    } else {
      return std::nullopt;
    }
    if (!open_groups.empty()) message.entries_.pop_back();
  }
  if (!open_groups.empty()) return std::nullopt;
  return message;
}

std::optional<std::uint64_t> WireMessage::varint(std::uint32_t number) const {
  std::optional<std::uint64_t> last;
  for (const Entry& entry : entries_) {
    if (entry.number == number && !entry.is_delimited) last = entry.varint;
  }
  return last;
}

std::optional<std::string_view> WireMessage::text(std::uint32_t number) const {
  const std::vector<std::string_view> all = texts(number);
  if (all.empty()) return std::nullopt;
  return all.back();
}

std::vector<std::string_view> WireMessage::texts(std::uint32_t number) const {
  std::vector<std::string_view> all;
  for (const Entry& entry : entries_) {
    if (entry.number == number && entry.is_delimited) all.push_back(entry.bytes);
  }
  return all;
}

std::vector<std::uint64_t> WireMessage::varints(std::uint32_t number) const {
  std::vector<std::uint64_t> all;
  for (const Entry& entry : entries_) {
    if (entry.number != number) continue;
    if (!entry.is_delimited) all.push_back(entry.varint);
    std::string_view packed = entry.bytes;
    while (const std::optional<std::uint64_t> value = take_varint(packed)) all.push_back(*value);
  }
  return all;
}

void WireWriter::varint(std::uint32_t number, std::int64_t value) {
  protobuf::put_varint(out_, number << 3 | kWireVarint);
  protobuf::put_varint(out_, static_cast<std::uint64_t>(value));
}

void WireWriter::text(std::uint32_t number, std::string_view value) {
  protobuf::put_varint(out_, number << 3 | kWireDelimited);
  protobuf::put_varint(out_, value.size());
  out_.text(value);
}

}  // namespace wt::registry::proto
