#include "sim/registry/values/scalars.h"

#include <array>
#include <bit>
#include <charconv>
#include <limits>

#include "absl/strings/charconv.h"
#include "absl/strings/escaping.h"

namespace wt::registry {
namespace {

// Converts between the bits of an IEEE 754 number and JSON. Both directions have one correct result, so they
// are the same in every build.
template <class Number, class Bits>
struct Floating {
  static constexpr Bits kSign = Bits{1} << (8 * sizeof(Bits) - 1);
  static constexpr Bits kInfinity = std::bit_cast<Bits>(std::numeric_limits<Number>::infinity());
  static constexpr Bits kQuietNan = kInfinity | Bits{1} << (std::numeric_limits<Number>::digits - 2);

  static std::string json_of(Bits bits) {
    if ((bits & ~kSign) > kInfinity) return R"("NaN")";
    if ((bits & ~kSign) == kInfinity) return bits == kInfinity ? R"("Infinity")" : R"("-Infinity")";
    std::array<char, 32> buffer{};
    std::string text(
        buffer.data(),
        std::to_chars(buffer.data(), buffer.data() + buffer.size(), std::bit_cast<Number>(bits)).ptr);
    // Without the fraction, languages with two kinds of numbers would read an integer.
    if (text.find_first_of(".e") == std::string::npos) text += ".0";
    return text;
  }

  static std::optional<std::uint64_t> bits_of(const JsonValue& value) {
    const std::string& text = value.text();
    if (text == "NaN") return kQuietNan;
    if (text == "Infinity") return kInfinity;
    if (text == "-Infinity") return kInfinity | kSign;
    if (!value.is_number()) return std::nullopt;
    Number number = 0;
    const bool is_in_range =
        absl::from_chars(text.data(), text.data() + text.size(), number).ec == std::errc();
    const auto bits = std::bit_cast<Bits>(number);
    // A number that is too small is out of range as well, and becomes zero.
    if (!is_in_range && (bits & ~kSign) != 0) return std::nullopt;
    return bits;
  }
};

using Floating32 = Floating<float, std::uint32_t>;   // float-ok: it is only converted from and to text.
using Floating64 = Floating<double, std::uint64_t>;  // float-ok: it is only converted from and to text.

}  // namespace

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

std::optional<std::int64_t> take_zigzag(std::string_view& rest) {
  const std::optional<std::uint64_t> bits = take_varint(rest);
  return bits ? std::optional(from_zigzag(*bits)) : std::nullopt;
}

std::optional<std::string_view> take_bytes(std::string_view& rest, std::uint64_t size_bytes) {
  if (size_bytes > rest.size()) return std::nullopt;
  const std::string_view bytes = rest.substr(0, static_cast<std::size_t>(size_bytes));
  rest.remove_prefix(bytes.size());
  return bytes;
}

std::optional<std::uint64_t> take_little_endian(std::string_view& rest, std::size_t size_bytes) {
  const std::optional<std::string_view> bytes = take_bytes(rest, size_bytes);
  if (!bytes) return std::nullopt;
  std::uint64_t bits = 0;
  for (std::size_t at = size_bytes; at > 0; --at)
    bits = bits << 8 | static_cast<std::uint8_t>((*bytes)[at - 1]);
  return bits;
}

std::uint64_t to_zigzag(std::int64_t number) {
  return static_cast<std::uint64_t>(number) << 1 ^ static_cast<std::uint64_t>(number >> 63);
}

std::int64_t from_zigzag(std::uint64_t bits) {
  return static_cast<std::int64_t>(bits >> 1 ^ (0 - (bits & 1)));
}

std::string varint_bytes(std::uint64_t bits) {
  std::string bytes;
  for (; bits >= 0x80; bits >>= 7) bytes += static_cast<char>(bits | 0x80);
  bytes += static_cast<char>(bits);
  return bytes;
}

std::string zigzag_bytes(std::int64_t number) {
  return varint_bytes(to_zigzag(number));
}

std::string little_endian_bytes(std::uint64_t bits, std::size_t size_bytes) {
  std::string bytes;
  for (; bytes.size() < size_bytes; bits >>= 8) bytes += static_cast<char>(bits);
  return bytes;
}

std::string floating_json(std::uint64_t bits, std::size_t size_bytes) {
  return size_bytes == 4 ? Floating32::json_of(static_cast<std::uint32_t>(bits)) : Floating64::json_of(bits);
}

std::optional<std::uint64_t> floating_bits(const JsonValue& value, std::size_t size_bytes) {
  return size_bytes == 4 ? Floating32::bits_of(value) : Floating64::bits_of(value);
}

std::string base64_json(std::string_view bytes) {
  return '"' + absl::Base64Escape({bytes.data(), bytes.size()}) + '"';
}

std::optional<std::string> base64_bytes(const JsonValue& value) {
  std::string bytes;
  if (!value.is_string()) return std::nullopt;
  if (!absl::Base64Unescape(value.text(), &bytes) && !absl::WebSafeBase64Unescape(value.text(), &bytes))
    return std::nullopt;
  return bytes;
}

}  // namespace wt::registry
