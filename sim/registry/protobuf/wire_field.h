// One field of an encoded Protobuf message.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace wt::registry::proto {

enum class WireType : std::uint8_t { varint, fixed64, delimited, group_start, group_end, fixed32 };

struct WireField {
  std::uint64_t number = 0;
  WireType type = WireType::varint;
  std::uint64_t bits = 0;  // A varint and a number of fixed width have this.
  std::string_view bytes;  // A delimited field and a group have this.
};

// Takes a field off the front of `rest`, and a group with all that it contains. It returns nothing for
// malformed bytes.
std::optional<WireField> take_field(std::string_view& rest);
// Takes a varint or a number of fixed width that has no tag, as in a packed field.
std::optional<std::uint64_t> take_number(std::string_view& rest, WireType type);

std::string tag_bytes(std::uint64_t number, WireType type);

}  // namespace wt::registry::proto
