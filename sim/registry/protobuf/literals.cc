#include "sim/registry/protobuf/literals.h"

#include <algorithm>
#include <charconv>

#include "sim/formats/text/utf8.h"

namespace wt::registry::proto {
namespace {

// The character at an index of the first text is written as a backslash and the one of the second text.
constexpr std::string_view kEscapedCharacters = "\a\b\f\n\r\t\v\\'\"";
constexpr std::string_view kEscapeLetters = "abfnrtv\\'\"";

// Removes between `least` and `most` digits from the front of `rest`, and returns their value.
std::optional<std::uint32_t> take_digits(std::string_view& rest, int base, std::size_t least,
                                         std::size_t most) {
  std::uint32_t value = 0;
  const auto result = std::from_chars(rest.data(), rest.data() + std::min(most, rest.size()), value, base);
  const auto count = static_cast<std::size_t>(result.ptr - rest.data());
  if (count < least) return std::nullopt;
  rest.remove_prefix(count);
  return value;
}

// Decodes the escape sequence at the front of `rest`, which follows a backslash and is not empty.
bool take_escape(std::string_view& rest, std::string& out) {
  const char letter = rest.front();
  if (letter >= '0' && letter <= '7') {
    out.push_back(static_cast<char>(*take_digits(rest, 8, 1, 3)));
    return true;
  }
  rest.remove_prefix(1);
  if (letter == 'x' || letter == 'X') {
    const std::optional<std::uint32_t> byte = take_digits(rest, 16, 1, 2);
    if (byte) out.push_back(static_cast<char>(*byte));
    return byte.has_value();
  }
  if (letter == 'u' || letter == 'U') {
    const std::size_t count = letter == 'u' ? 4 : 8;
    const std::optional<std::uint32_t> code = take_digits(rest, 16, count, count);
    if (!code || *code > 0x10FFFF) return false;
    out += utf8_of(*code);
    return true;
  }
  // The registry takes any other character after a backslash literally.
  const std::size_t index = kEscapeLetters.find(letter);
  out.push_back(index == std::string_view::npos ? letter : kEscapedCharacters[index]);
  return true;
}

}  // namespace

bool is_identifier(std::string_view text) {
  return !text.empty() && !is_decimal_digit(text.front()) &&
         std::all_of(text.begin(), text.end(), is_identifier_character);
}

bool is_dotted_name(std::string_view text) {
  for (std::size_t dot = text.find('.'); dot != std::string_view::npos; dot = text.find('.')) {
    if (!is_identifier(text.substr(0, dot))) return false;
    text.remove_prefix(dot + 1);
  }
  return is_identifier(text);
}

std::optional<std::uint64_t> parse_digits(std::string_view digits, int base) {
  std::uint64_t value = 0;
  const char* end = digits.data() + digits.size();
  const auto result = std::from_chars(digits.data(), end, value, base);
  if (result.ec != std::errc() || result.ptr != end) return std::nullopt;
  return value;
}

std::string escape(std::string_view bytes, NonAscii non_ascii) {
  std::string out;
  while (!bytes.empty()) {
    const auto byte = static_cast<std::uint8_t>(bytes.front());
    std::size_t printable_bytes = byte >= 0x20 && byte < 0x7F ? 1 : 0;
    if (byte >= 0x80 && non_ascii == NonAscii::keep_utf8) printable_bytes = utf8_length(bytes);
    if (const std::size_t index = kEscapedCharacters.find(bytes.front()); index != std::string_view::npos) {
      out += '\\';
      out += kEscapeLetters[index];
    } else if (printable_bytes > 0) {
      out += bytes.substr(0, printable_bytes);
    } else {
      out += '\\';
      for (const int shift : {6, 3, 0}) out += static_cast<char>('0' + (byte >> shift & 7));
    }
    bytes.remove_prefix(std::max<std::size_t>(printable_bytes, 1));
  }
  return out;
}

std::optional<std::string> unescape(std::string_view content) {
  std::string out;
  while (!content.empty()) {
    const char c = content.front();
    content.remove_prefix(1);
    if (c != '\\') {
      out += c;
    } else if (content.empty() || !take_escape(content, out)) {
      return std::nullopt;
    }
  }
  return out;
}

}  // namespace wt::registry::proto
