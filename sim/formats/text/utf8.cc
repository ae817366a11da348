#include "sim/formats/text/utf8.h"

#include <cstdint>
#include <cstring>

namespace wt {

std::size_t utf8_length(std::string_view text) noexcept {
  const auto byte = [&](std::size_t i) { return static_cast<std::uint8_t>(text[i]); };
  const auto continues = [&](std::size_t from, std::size_t to) {
    if (text.size() < to) return false;
    for (std::size_t i = from; i < to; ++i) {
      if ((byte(i) & 0xC0) != 0x80) return false;
    }
    return true;
  };
  const std::uint8_t first = byte(0);
  if (first < 0x80) return 1;
  if (first >= 0xC2 && first <= 0xDF) return continues(1, 2) ? 2 : 0;
  if (first >= 0xE0 && first <= 0xEF) {
    if (!continues(1, 3)) return 0;
    if (first == 0xE0 && byte(1) < 0xA0) return 0;
    return first == 0xED && byte(1) > 0x9F ? 0 : 3;
  }
  if (first >= 0xF0 && first <= 0xF4) {
    if (!continues(1, 4)) return 0;
    if (first == 0xF0 && byte(1) < 0x90) return 0;
    return first == 0xF4 && byte(1) > 0x8F ? 0 : 4;
  }
  return 0;
}

namespace {

bool begins_with_ascii_word(std::string_view text) noexcept {
  std::uint64_t word = 0;
  if (text.size() < sizeof word) return false;
  std::memcpy(&word, text.data(), sizeof word);
  return (word & 0x8080808080808080ULL) == 0;
}

// How much of the text's beginning is well-formed.
std::size_t good_length(std::string_view text) noexcept {
  std::size_t good = 0;
  while (good < text.size()) {
    if (begins_with_ascii_word(text.substr(good))) {
      good += sizeof(std::uint64_t);
      continue;
    }
    const std::size_t length = utf8_length(text.substr(good));
    if (length == 0) break;
    good += length;
  }
  return good;
}

}  // namespace

bool is_utf8(std::string_view text) noexcept {
  return good_length(text) == text.size();
}

std::string as_utf8(std::string text) {
  const std::size_t good = good_length(text);
  if (good == text.size()) return text;
  std::string out = text.substr(0, good);
  for (std::string_view rest = std::string_view(text).substr(good); !rest.empty();) {
    const std::size_t length = utf8_length(rest);
    if (length == 0) {
      out += "\xEF\xBF\xBD";
    } else {
      out += rest.substr(0, length);
    }
    rest.remove_prefix(length == 0 ? 1 : length);
  }
  return out;
}

}  // namespace wt
