// Turns the bytes of a text file into UTF-8, piece by piece.
//
// Editors and shells save text in several ways. UTF-8 may begin with a byte order mark, and Windows
// PowerShell writes UTF-16. A file of another kind is rejected by its beginning.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "sim/kernel/status.h"

namespace wt {

inline constexpr std::string_view kUtf8Mark = "\xEF\xBB\xBF";

class TextDecoder {
 public:
  // Returns the text of the next bytes. It is valid as long as they are, and until the next call. UTF-8 is
  // passed on unchecked.
  std::string_view decode(std::string_view bytes, bool is_last);
  // An error is a clause without the file's name, such as "it is compressed; unpack it first".
  const Status& status() const noexcept { return status_; }

 private:
  enum class Encoding : std::uint8_t { unknown, utf8, utf16_little, utf16_big };

  void detect_encoding();
  void decode_utf16(bool is_last);

  Encoding encoding_ = Encoding::unknown;
  std::string undecoded_;
  std::string text_;
  Status status_;
};

}  // namespace wt
