#include "harness/journal/text_file.h"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <utility>

#include "sim/formats/text/utf8.h"

namespace wt::harness {
namespace {

using namespace std::string_view_literals;

constexpr std::size_t kPiece_bytes = std::size_t{64} << 10;
constexpr std::string_view kUtf8Mark = "\xEF\xBB\xBF";

Status unreadable(const std::string& why) {
  return make_status(StatusCode::kInvalidArgument, why);
}

Status too_large(std::uint64_t limit_bytes) {
  return unreadable("it is larger than " + std::to_string(limit_bytes >> 20) + " MiB");
}

void append_code_point(std::string& out, std::uint32_t point) {
  if (point < 0x80) return out.push_back(static_cast<char>(point));
  const int continuations = point < 0x800 ? 1 : point < 0x10000 ? 2 : 3;
  out.push_back(static_cast<char>((0xFF80U >> continuations) | (point >> (6 * continuations))));
  for (int i = continuations - 1; i >= 0; --i)
    out.push_back(static_cast<char>(0x80U | ((point >> (6 * i)) & 0x3FU)));
}

// The column, counted in characters from 1, of the byte that follows `before`.
std::size_t column_after(std::string_view before) {
  const auto begins_character = [](char byte) { return (static_cast<std::uint8_t>(byte) & 0xC0U) != 0x80U; };
  return static_cast<std::size_t>(std::ranges::count_if(before, begins_character)) + 1;
}

}  // namespace

Status open_text_file(const std::string& path, std::ifstream& file) {
  std::error_code ignored;
  if (std::filesystem::is_directory(path, ignored)) return unreadable("it is a directory");
  file.open(path, std::ios::binary);
  return file.is_open() ? ok_status() : make_status(StatusCode::kNotFound, std::strerror(errno));
}

Status check_text_size(const std::string& path) {
  std::error_code no_size;
  const bool is_too_large = std::filesystem::file_size(path, no_size) > kMostTextFile_bytes && !no_size;
  return is_too_large ? too_large(kMostTextFile_bytes) : ok_status();
}

StatusOr<std::string> read_text_file(const std::string& path) {
  std::ifstream file;
  if (Status opened = open_text_file(path, file); !opened.ok()) return opened;
  const Status size = check_text_size(path);
  TextReader reader(file, kMostTextFile_bytes);
  std::string text;
  for (std::string_view piece = reader.next_piece(); !piece.empty(); piece = reader.next_piece()) {
    if (piece.find('\0') != std::string_view::npos) return unreadable("it is not a text file");
    if (!size.ok()) return size;
    text += piece;
  }
  if (!reader.status().ok()) return reader.status();
  // Otherwise a comment in the first line would swallow the whole file.
  if (text.find('\n') == std::string::npos) std::ranges::replace(text, '\r', '\n');
  return text;
}

std::string_view TextReader::next_piece() {
  piece_.clear();
  while (piece_.empty() && status_.ok() && input_.good()) {
    const std::size_t kept_bytes = raw_.size();
    raw_.resize(kept_bytes + kPiece_bytes);
    input_.read(raw_.data() + kept_bytes, kPiece_bytes);
    raw_.resize(kept_bytes + static_cast<std::size_t>(input_.gcount()));
    read_bytes_ += static_cast<std::uint64_t>(input_.gcount());
    if (read_bytes_ > limit_bytes_) status_ = too_large(limit_bytes_);
    if (input_.bad()) status_ = unreadable("reading it failed");
    if (encoding_ == Encoding::unknown) detect_encoding();
    if (encoding_ == Encoding::utf8) {
      piece_ = std::exchange(raw_, {});
    } else if (status_.ok()) {
      decode_utf16(input_.eof());
    }
  }
  return piece_;
}

// All these files begin with an ASCII character, so a zero beside it shows UTF-16 even without a mark.
void TextReader::detect_encoding() {
  const std::string_view start = std::string_view(raw_).substr(0, 4);
  if (start == "\xFF\xFE\0\0"sv || start == "\0\0\xFE\xFF"sv) {
    status_ = unreadable("it is encoded as UTF-32; save it as UTF-8");
  } else if (start.starts_with("\x1F\x8B") || start == "\x28\xB5\x2F\xFD" || start == "PK\x03\x04") {
    status_ = unreadable("it is compressed; unpack it first");
  } else if (start.starts_with("WTJO") && raw_.starts_with("WTJOURN")) {
    status_ = unreadable("it is a recording, which `wavetank replay`, `inspect` and `report` open");
  } else if (start.starts_with("\xFF\xFE") || start.starts_with("\xFE\xFF")) {
    encoding_ = start[0] == '\xFF' ? Encoding::utf16_little : Encoding::utf16_big;
    raw_.erase(0, 2);
  } else if (start.size() == 4 && (start[0] == 0) != (start[1] == 0) && (start[0] == 0) == (start[2] == 0) &&
             (start[1] == 0) == (start[3] == 0)) {
    encoding_ = start[1] == 0 ? Encoding::utf16_little : Encoding::utf16_big;
  } else {
    encoding_ = Encoding::utf8;
    if (start.starts_with(kUtf8Mark)) raw_.erase(0, kUtf8Mark.size());
  }
}

void TextReader::decode_utf16(bool at_end) {
  const std::size_t high_at = encoding_ == Encoding::utf16_little ? 1 : 0;
  const auto unit_at = [&](std::size_t at) {
    return std::uint32_t{static_cast<std::uint8_t>(raw_[at + high_at])} << 8 |
           static_cast<std::uint8_t>(raw_[at + 1 - high_at]);
  };
  const auto is_half = [](std::uint32_t unit, std::uint32_t first) { return (unit & 0xFC00U) == first; };
  std::size_t at = 0;
  bool well_formed = true;
  while (well_formed && at + 2 <= raw_.size()) {
    std::uint32_t point = unit_at(at);
    if (is_half(point, 0xD800)) {
      if (at + 4 > raw_.size()) break;  // The other half of the surrogate pair is in the next piece.
      at += 2;
      well_formed = is_half(unit_at(at), 0xDC00);
      point = 0x10000 + ((point & 0x3FFU) << 10) + (unit_at(at) & 0x3FFU);
    } else {
      well_formed = !is_half(point, 0xDC00);
    }
    if (well_formed) append_code_point(piece_, point);
    at += 2;
  }
  raw_.erase(0, at);
  if (!well_formed || (at_end && !raw_.empty()))
    status_ = unreadable("it begins as UTF-16 but is not valid UTF-16");
}

bool TextReader::next_line(std::string& line) {
  line.clear();
  for (;;) {
    if (unread_.empty()) unread_ = next_piece();
    if (unread_.empty()) {
      if (line.empty() || !status_.ok()) return false;
      break;
    }
    if (std::exchange(after_return_, false) && unread_.front() == '\n') unread_.remove_prefix(1);
    const auto is_end = [](char byte) { return byte == '\n' || byte == '\r'; };
    const auto end = static_cast<std::size_t>(std::ranges::find_if(unread_, is_end) - unread_.begin());
    if (!in_long_line_) line += unread_.substr(0, end);
    if (end == unread_.size()) {
      unread_ = {};
      if (line.size() <= kMostLine_bytes) continue;
      in_long_line_ = true;
      break;
    }
    after_return_ = unread_[end] == '\r';
    unread_.remove_prefix(end + 1);
    if (!std::exchange(in_long_line_, false)) break;
  }
  // Files that were concatenated have a mark at the beginning of each.
  if (line.starts_with(kUtf8Mark) && !in_long_line_) line.erase(0, kUtf8Mark.size());
  ++line_number_;
  return true;
}

StatusOr<cluster::json::object> parse_json_line(std::string_view line) {
  if (line.size() > kMostLine_bytes)
    return unreadable("The line is longer than the limit of " + std::to_string(kMostLine_bytes >> 20) +
                      " MiB.");
  cluster::json::stream_parser parser;
  boost::system::error_code error;
  const std::size_t parsed_bytes = parser.write(line.data(), line.size(), error);
  if (!error) parser.finish(error);
  if (error && !is_utf8(line)) return unreadable("The line is not valid UTF-8; save the file as UTF-8.");
  if (error) {
    return unreadable("The line is not valid JSON at column " +
                      std::to_string(column_after(line.substr(0, parsed_bytes))) + ": " + error.message() +
                      ".");
  }
  cluster::json::value value = parser.release();
  if (!value.is_object()) return unreadable("The line must be one JSON object.");
  return std::move(value.get_object());
}

}  // namespace wt::harness
