// Identifiers, integers and string literals of the Protobuf language.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace wt::registry::proto {

inline bool is_decimal_digit(char c) {
  return c >= '0' && c <= '9';
}
inline bool is_identifier_character(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || is_decimal_digit(c);
}
bool is_identifier(std::string_view text);
// Returns whether the text consists of identifiers with dots between them.
bool is_dotted_name(std::string_view text);

// Returns nothing unless all of `digits` is a number in this base that fits.
std::optional<std::uint64_t> parse_digits(std::string_view digits, int base);

enum class NonAscii : std::uint8_t { keep_utf8, escape_all };

// Returns the content of a string literal for these bytes, without the quotes. The result is valid UTF-8.
std::string escape(std::string_view bytes, NonAscii non_ascii);
// Returns the bytes for the content of a string literal, or nothing if an escape sequence is malformed.
std::optional<std::string> unescape(std::string_view content);

}  // namespace wt::registry::proto
