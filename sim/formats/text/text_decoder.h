// Turns the bytes of a text file into UTF-8, piece by piece.
//
// A file is UTF-8 unless its byte order mark says UTF-16, which is what Windows PowerShell writes. No text
// has a NUL character, so archives, recordings and UTF-16 without a mark are refused.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "sim/kernel/status.h"

namespace wt {

class TextDecoder {
 public:
  // Returns the text of the next bytes. It is valid as long as they are, and until the next call. UTF-8 is
  // passed on unchecked.
  std::string_view decode(std::string_view bytes, bool is_last);
  // An error is a clause without the file's name, such as "it is not UTF-8 text".
  const Status& status() const noexcept { return status_; }

 private:
  enum class Encoding : std::uint8_t { unknown, utf8, utf16_little, utf16_big };

  void take_mark();
  std::string take_characters(bool is_last);

  Encoding encoding_ = Encoding::unknown;
  std::string undecoded_;
  std::string text_;
  Status status_;
};

}  // namespace wt
