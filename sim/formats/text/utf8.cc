#include "sim/formats/text/utf8.h"

#include <boost/locale/utf.hpp>
#include <cstring>
#include <iterator>

namespace wt {
namespace {

namespace utf = boost::locale::utf;
using Utf8 = utf::utf_traits<char>;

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

std::string utf8_of(std::uint32_t code_point) {
  std::string text;
  Utf8::encode(utf::is_valid_codepoint(code_point) ? code_point : 0xFFFD, std::back_inserter(text));
  return text;
}

std::uint32_t first_code_point(std::string_view text) noexcept {
  const char* next = text.data();
  return Utf8::decode(next, text.data() + text.size());
}

std::size_t utf8_length(std::string_view text) noexcept {
  const char* next = text.data();
  const utf::code_point point = Utf8::decode(next, text.data() + text.size());
  return point == utf::illegal || point == utf::incomplete ? 0 : static_cast<std::size_t>(next - text.data());
}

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
