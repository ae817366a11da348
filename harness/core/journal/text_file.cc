#include "harness/core/journal/text_file.h"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <utility>

#include "harness/core/journal/paths.h"
#include "sim/formats/text/utf8.h"

namespace wt::harness {
namespace {

constexpr std::size_t kPiece_bytes = std::size_t{64} << 10;

Status unreadable(const std::string& why) {
  return make_status(StatusCode::kInvalidArgument, why);
}

Status too_large(std::uint64_t limit_bytes) {
  return unreadable("it is larger than " + std::to_string(limit_bytes >> 20) + " MiB");
}

// The column, counted in characters from 1, of the byte that follows `before`.
std::size_t column_after(std::string_view before) {
  const auto begins_character = [](char byte) { return (static_cast<std::uint8_t>(byte) & 0xC0U) != 0x80U; };
  return static_cast<std::size_t>(std::ranges::count_if(before, begins_character)) + 1;
}

}  // namespace

Status open_text_file(const std::string& path, std::ifstream& file) {
  std::error_code ignored;
  if (std::filesystem::is_directory(to_path(path), ignored)) return unreadable("it is a directory");
  file.open(to_path(path), std::ios::binary);
  return file.is_open() ? ok_status() : make_status(StatusCode::kNotFound, std::strerror(errno));
}

Status check_text_size(const std::string& path) {
  std::error_code no_size;
  const bool is_too_large =
      std::filesystem::file_size(to_path(path), no_size) > kMostTextFile_bytes && !no_size;
  return is_too_large ? too_large(kMostTextFile_bytes) : ok_status();
}

StatusOr<std::string> read_text_file(const std::string& path) {
  std::ifstream file;
  if (Status opened = open_text_file(path, file); !opened.ok()) return opened;
  Status size = check_text_size(path);
  TextReader reader(file, kMostTextFile_bytes);
  std::string text;
  for (std::string_view piece = reader.next_piece(); !piece.empty(); piece = reader.next_piece()) {
    if (!size.ok()) return size;
    text += piece;
  }
  if (!reader.status().ok()) return reader.status();
  // Otherwise a comment in the first line would swallow the whole file.
  if (text.find('\n') == std::string::npos) std::ranges::replace(text, '\r', '\n');
  return text;
}

std::string_view TextReader::next_piece() {
  std::string_view piece;
  while (piece.empty() && status_.ok() && input_.good()) {
    raw_.resize(kPiece_bytes);
    input_.read(raw_.data(), kPiece_bytes);
    raw_.resize(static_cast<std::size_t>(input_.gcount()));
    read_bytes_ += raw_.size();
    if (read_bytes_ > limit_bytes_) status_ = too_large(limit_bytes_);
    if (input_.bad()) status_ = unreadable("reading it failed");
    piece = decoder_.decode(raw_, input_.eof());
    status_.Update(decoder_.status());
  }
  return piece;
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
