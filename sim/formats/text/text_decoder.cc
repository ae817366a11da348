#include "sim/formats/text/text_decoder.h"

#include <utility>

namespace wt {
namespace {

using namespace std::string_view_literals;

// The longest beginning that tells a kind of file has this size.
constexpr std::size_t kTelling_bytes = 8;

Status unreadable(const std::string& why) {
  return make_status(StatusCode::kInvalidArgument, why);
}

void append_code_point(std::string& out, std::uint32_t point) {
  if (point < 0x80) return out.push_back(static_cast<char>(point));
  const int continuations = point < 0x800 ? 1 : point < 0x10000 ? 2 : 3;
  out.push_back(static_cast<char>((0xFF80U >> continuations) | (point >> (6 * continuations))));
  for (int i = continuations - 1; i >= 0; --i)
    out.push_back(static_cast<char>(0x80U | ((point >> (6 * i)) & 0x3FU)));
}

}  // namespace

std::string_view TextDecoder::decode(std::string_view bytes, bool is_last) {
  if (!status_.ok()) return {};
  if (encoding_ == Encoding::utf8) return bytes;
  text_.clear();
  undecoded_ += bytes;
  if (encoding_ == Encoding::unknown) {
    if (undecoded_.size() < kTelling_bytes && !is_last) return {};
    detect_encoding();
  }
  if (encoding_ == Encoding::utf8) {
    text_ = std::exchange(undecoded_, {});
  } else if (status_.ok()) {
    decode_utf16(is_last);
  }
  return text_;
}

// All these files begin with an ASCII character, so a zero beside it shows UTF-16 even without a mark.
void TextDecoder::detect_encoding() {
  const std::string_view start = std::string_view(undecoded_).substr(0, 4);
  if (start == "\xFF\xFE\0\0"sv || start == "\0\0\xFE\xFF"sv) {
    status_ = unreadable("it is encoded as UTF-32; save it as UTF-8");
  } else if (start.starts_with("\x1F\x8B") || start == "\x28\xB5\x2F\xFD" || start == "PK\x03\x04") {
    status_ = unreadable("it is compressed; unpack it first");
  } else if (start.starts_with("WTJO") && undecoded_.starts_with("WTJOURN")) {
    status_ = unreadable("it is a recording, which `wavetank replay`, `inspect` and `report` open");
  } else if (start.starts_with("\xFF\xFE") || start.starts_with("\xFE\xFF")) {
    encoding_ = start[0] == '\xFF' ? Encoding::utf16_little : Encoding::utf16_big;
    undecoded_.erase(0, 2);
  } else if (start.size() == 4 && (start[0] == 0) != (start[1] == 0) && (start[0] == 0) == (start[2] == 0) &&
             (start[1] == 0) == (start[3] == 0)) {
    encoding_ = start[1] == 0 ? Encoding::utf16_little : Encoding::utf16_big;
  } else {
    encoding_ = Encoding::utf8;
    if (start.starts_with(kUtf8Mark)) undecoded_.erase(0, kUtf8Mark.size());
  }
}

void TextDecoder::decode_utf16(bool is_last) {
  const std::size_t high_at = encoding_ == Encoding::utf16_little ? 1 : 0;
  const auto unit_at = [&](std::size_t at) {
    return std::uint32_t{static_cast<std::uint8_t>(undecoded_[at + high_at])} << 8 |
           static_cast<std::uint8_t>(undecoded_[at + 1 - high_at]);
  };
  const auto is_half = [](std::uint32_t unit, std::uint32_t first) { return (unit & 0xFC00U) == first; };
  std::size_t at = 0;
  bool well_formed = true;
  while (well_formed && at + 2 <= undecoded_.size()) {
    std::uint32_t point = unit_at(at);
    if (is_half(point, 0xD800)) {
      if (at + 4 > undecoded_.size()) break;  // The other half of the surrogate pair is in the next piece.
      at += 2;
      well_formed = is_half(unit_at(at), 0xDC00);
      point = 0x10000 + ((point & 0x3FFU) << 10) + (unit_at(at) & 0x3FFU);
    } else {
      well_formed = !is_half(point, 0xDC00);
    }
    if (well_formed) append_code_point(text_, point);
    at += 2;
  }
  undecoded_.erase(0, at);
  if (!well_formed || (is_last && !undecoded_.empty()))
    status_ = unreadable("it begins as UTF-16 but is not valid UTF-16");
}

}  // namespace wt
