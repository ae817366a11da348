#include "sim/formats/text/text_decoder.h"

#include <boost/locale/utf.hpp>
#include <iterator>
#include <utility>

#include "sim/formats/text/utf8.h"

namespace wt {

std::string_view TextDecoder::decode(std::string_view bytes, bool is_last) {
  if (!status_.ok()) return {};
  if (encoding_ != Encoding::utf8) {
    undecoded_ += bytes;
    if (encoding_ == Encoding::unknown && undecoded_.size() < kUtf8Mark.size() && !is_last) return {};
    if (encoding_ == Encoding::unknown) take_mark();
    bytes = text_ = take_characters(is_last);
  }
  const std::size_t end = bytes.find('\0');
  if (end != std::string_view::npos)
    status_ =
        make_status(StatusCode::kInvalidArgument, "it is not UTF-8 text; unpack it, or save it as UTF-8");
  return bytes.substr(0, end);
}

void TextDecoder::take_mark() {
  encoding_ = undecoded_.starts_with("\xFF\xFE")   ? Encoding::utf16_little
              : undecoded_.starts_with("\xFE\xFF") ? Encoding::utf16_big
                                                   : Encoding::utf8;
  if (encoding_ != Encoding::utf8 || undecoded_.starts_with(kUtf8Mark))
    undecoded_.erase(0, encoding_ == Encoding::utf8 ? kUtf8Mark.size() : 2);
}

std::string TextDecoder::take_characters(bool is_last) {
  if (encoding_ == Encoding::utf8) return std::exchange(undecoded_, {});
  const std::size_t high = encoding_ == Encoding::utf16_little ? 1 : 0;
  std::u16string units(undecoded_.size() / 2, 0);
  for (std::size_t i = 0; i < units.size(); ++i)
    units[i] = static_cast<char16_t>(static_cast<std::uint8_t>(undecoded_[2 * i + high]) << 8 |
                                     static_cast<std::uint8_t>(undecoded_[2 * i + 1 - high]));
  namespace utf = boost::locale::utf;
  std::string text;
  auto rest = units.cbegin();
  utf::code_point character = 0;
  // The text before an error is returned, so that the error has its line, however the pieces are cut.
  for (auto next = rest;
       utf::is_valid_codepoint(character = utf::utf_traits<char16_t>::decode(next, units.cend()));
       rest = next)
    utf::utf_traits<char>::encode(character, std::back_inserter(text));
  undecoded_.erase(0, 2 * static_cast<std::size_t>(rest - units.cbegin()));
  if (character == utf::illegal || (is_last && !undecoded_.empty()))
    status_ = make_status(StatusCode::kInvalidArgument, "it begins as UTF-16 but is not valid UTF-16");
  return text;
}

}  // namespace wt
