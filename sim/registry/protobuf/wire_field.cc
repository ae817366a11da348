#include "sim/registry/protobuf/wire_field.h"

#include <vector>

#include "sim/registry/values/scalars.h"

namespace wt::registry::proto {
namespace {

// The start and the end of a group count as fields here.
std::optional<WireField> take_token(std::string_view& rest) {
  const std::uint64_t tag = take_varint(rest).value_or(0);
  WireField field{tag >> 3, static_cast<WireType>(tag & 7), 0, {}};
  if (field.number == 0 || field.type > WireType::fixed32) return std::nullopt;
  if (field.type == WireType::group_start || field.type == WireType::group_end) return field;
  const std::optional<std::uint64_t> bits = take_number(rest, field.type);
  if (!bits) return std::nullopt;
  if (field.type != WireType::delimited) return WireField{field.number, field.type, *bits, {}};
  const std::optional<std::string_view> bytes = take_bytes(rest, *bits);
  if (!bytes) return std::nullopt;
  field.bytes = *bytes;
  return field;
}

}  // namespace

std::optional<WireField> take_field(std::string_view& rest) {
  std::optional<WireField> field = take_token(rest);
  if (!field || field->type == WireType::group_end) return std::nullopt;
  if (field->type != WireType::group_start) return field;
  const std::string_view content = rest;
  for (std::vector<std::uint64_t> open = {field->number}; !open.empty();) {
    field->bytes = content.substr(0, content.size() - rest.size());
    const std::optional<WireField> inner = take_token(rest);
    if (!inner || (inner->type == WireType::group_end && inner->number != open.back())) return std::nullopt;
    if (inner->type == WireType::group_start) open.push_back(inner->number);
    if (inner->type == WireType::group_end) open.pop_back();
  }
  return field;
}

std::optional<std::uint64_t> take_number(std::string_view& rest, WireType type) {
  if (type == WireType::fixed32) return take_little_endian(rest, 4);
  return type == WireType::fixed64 ? take_little_endian(rest, 8) : take_varint(rest);
}

std::string tag_bytes(std::uint64_t number, WireType type) {
  return varint_bytes(number << 3 | static_cast<std::uint64_t>(type));
}

}  // namespace wt::registry::proto
