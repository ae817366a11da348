// The numbers and bytes that the binary formats have in common, on the wire and in JSON.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "sim/registry/json/value.h"

namespace wt::registry {

// These take something off the front of `rest`. They return nothing if it ends early or a varint is too long.
std::optional<std::uint64_t> take_varint(std::string_view& rest);
std::optional<std::int64_t> take_zigzag(std::string_view& rest);
std::optional<std::string_view> take_bytes(std::string_view& rest, std::uint64_t size_bytes);
std::optional<std::uint64_t> take_little_endian(std::string_view& rest, std::size_t size_bytes);

std::uint64_t to_zigzag(std::int64_t number);
std::int64_t from_zigzag(std::uint64_t bits);
std::string varint_bytes(std::uint64_t bits);
std::string zigzag_bytes(std::int64_t number);
std::string little_endian_bytes(std::uint64_t bits, std::size_t size_bytes);

// A floating-point number of 4 or 8 bytes is passed as its bits, and nothing calculates with it. Its JSON is
// the shortest text that gives the same bits again, or one of the strings "NaN", "Infinity" and "-Infinity".
std::string floating_json(std::uint64_t bits, std::size_t size_bytes);
// Returns nothing for a value that is not such JSON, or is too large.
std::optional<std::uint64_t> floating_bits(const JsonValue& value, std::size_t size_bytes);

// Bytes are a JSON string in base64.
std::string base64_json(std::string_view bytes);
std::optional<std::string> base64_bytes(const JsonValue& value);

}  // namespace wt::registry
