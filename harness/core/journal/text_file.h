// Reads the text files that users give to the program: scenarios, histories and the output of fuzzing runs.
//
// All encodings that TextDecoder knows come out of here as plain UTF-8. Files are read piece by piece, so
// that a large file of another kind is rejected by its beginning.
#pragma once

#include <cstdint>
#include <fstream>
#include <istream>
#include <limits>
#include <string>
#include <string_view>

#include "sim/cluster/json_fields.h"
#include "sim/formats/text/text_decoder.h"
#include "sim/kernel/status.h"

namespace wt::harness {

inline constexpr std::size_t kMostLine_bytes = std::size_t{1} << 20;
inline constexpr std::size_t kMostTextFile_bytes = std::size_t{256} << 20;

// All errors here are clauses without the file's name, such as "it is a directory".
Status open_text_file(const std::string& path, std::ifstream& file);
// Rejects a file that is larger than kMostTextFile_bytes. A pipe has no size, so its reader needs that limit.
Status check_text_size(const std::string& path);
// The whole text, in which lines end with LF or CRLF.
StatusOr<std::string> read_text_file(const std::string& path);

class TextReader {
 public:
  // The reading ends with an error once more than `limit_bytes` have come.
  explicit TextReader(std::istream& input,
                      std::uint64_t limit_bytes = std::numeric_limits<std::uint64_t>::max())
      : input_(input), limit_bytes_(limit_bytes) {}

  // Returns the next piece of UTF-8. It is empty at the end and after an error, and valid until the next
  // call.
  std::string_view next_piece();

  // Reads the next line without its end, which may be LF, CRLF or CR. Of a line longer than kMostLine_bytes
  // only the beginning is returned, which is still longer than that. Returns false at the end and after an
  // error.
  bool next_line(std::string& line);
  // The number of the line that was read last, from 1.
  std::uint64_t line_number() const noexcept { return line_number_; }

  // Why the reading ended early.
  const Status& status() const noexcept { return status_; }

 private:
  std::istream& input_;
  std::uint64_t limit_bytes_;
  std::uint64_t read_bytes_ = 0;
  std::string raw_;
  TextDecoder decoder_;
  std::string_view unread_;    // what next_line() has left of the piece
  bool after_return_ = false;  // The last line ended with CR, to which an LF may belong.
  bool in_long_line_ = false;  // The rest of the last line is still to be skipped.
  std::uint64_t line_number_ = 0;
  Status status_;
};

// The JSON object that a line consists of. The error is a sentence that names the column or the limit.
StatusOr<cluster::json::object> parse_json_line(std::string_view line);

}  // namespace wt::harness
