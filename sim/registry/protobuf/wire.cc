#include "sim/registry/protobuf/wire.h"

#include "sim/formats/schema/protobuf.h"
#include "sim/registry/protobuf/wire_field.h"
#include "sim/registry/values/scalars.h"

namespace wt::registry::proto {

std::optional<WireMessage> WireMessage::read(std::string_view bytes) {
  WireMessage message;
  while (!bytes.empty()) {
    const std::optional<WireField> field = take_field(bytes);
    if (!field) return std::nullopt;
    const bool is_delimited = field->type == WireType::delimited;
    if (is_delimited || field->type == WireType::varint)
      message.entries_.push_back({field->number, is_delimited, field->bits, field->bytes});
  }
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
  out_.text(tag_bytes(number, WireType::varint));
  protobuf::put_varint(out_, static_cast<std::uint64_t>(value));
}

void WireWriter::text(std::uint32_t number, std::string_view value) {
  out_.text(tag_bytes(number, WireType::delimited));
  protobuf::put_varint(out_, value.size());
  out_.text(value);
}

}  // namespace wt::registry::proto
