#include "harness/core/journal/reader.h"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <new>

#include "harness/core/journal/build_info.h"
#include "harness/core/journal/number_reader.h"
#include "harness/core/journal/paths.h"
#include "harness/core/journal/payloads.h"
#include "harness/core/journal/writer.h"
#include "sim/formats/crc32c.h"

namespace wt::harness {

namespace {

// The format that the first bytes of a file name, or 0 if they are not those of a recording.
int format_of(std::string_view start) {
  const std::size_t digit_at = kJournalMagic.size() - 1;
  if (start.size() <= digit_at || !start.starts_with(kJournalMagic.substr(0, digit_at))) return 0;
  return std::max(0, static_cast<std::uint8_t>(start[digit_at]) - '0');
}

std::size_t read_up_to(std::istream& file, void* room, std::size_t size_bytes) {
  file.read(static_cast<char*>(room), static_cast<std::streamsize>(size_bytes));
  return static_cast<std::size_t>(file.gcount());
}

// Reads the rest of a file behind `start`. A regular file is read into one block of its size; a pipe needs
// growing ones.
Slice read_rest(std::istream& file, const std::string& path, std::string_view start) {
  std::error_code no_size;
  const std::uintmax_t file_bytes = std::filesystem::file_size(to_path(path), no_size);
  // The room beyond the size shows that the end has been reached.
  std::size_t capacity_bytes = start.size() + (no_size ? 65536 : static_cast<std::size_t>(file_bytes));
  Slice bytes = Slice::copy_of(start);
  for (;; capacity_bytes *= 2) {
    Block* const block = Block::create(capacity_bytes);
    std::uint8_t* const rest = std::copy(bytes.data(), bytes.data() + bytes.size(), block->data());
    const std::size_t size_bytes = bytes.size() + read_up_to(file, rest, capacity_bytes - bytes.size());
    bytes = Slice(block, block->data(), size_bytes);
    block->unref();
    if (size_bytes < capacity_bytes) return bytes;
  }
}

}  // namespace

StatusOr<JournalReader> JournalReader::open(Slice file) {
  JournalReader reader(std::move(file));
  const int format = format_of(reader.file_.text());
  if (format == 0) return make_status(StatusCode::kInvalidArgument, "not a recording");
  reader.at_ = kJournalMagic.size();
  Slice body;
  const bool has_head = reader.next_frame(body) && body.data()[0] == 'H';
  if (format > kRecordingFormat) {
    // The head of every format begins with the version of the program that wrote it.
    ByteReader in(has_head ? body.bytes().subspan(1) : body.bytes().first(0));
    const std::string version = take_string(in);
    return make_status(StatusCode::kInvalidArgument,
                       newer_format_message("recording", format, kRecordingFormat, version));
  }
  if (!has_head || !decode(body.bytes().subspan(1), reader.head_)) {
    return make_status(StatusCode::kInvalidArgument, "the head of the recording is broken");
  }
  reader.head_.format = format;
  reader.last_step_ = reader.head_.start_step;
  reader.last_time_ns_ = reader.head_.epoch_ns;
  return reader;
}

StatusOr<JournalReader> JournalReader::open_file(const std::string& path) {
  if (std::error_code ignored; std::filesystem::is_directory(to_path(path), ignored))
    return make_status(StatusCode::kNotFound, "cannot read " + path + ": " + std::strerror(EISDIR));
  std::ifstream file(to_path(path), std::ios::binary);
  if (!file.is_open()) {
    return make_status(StatusCode::kNotFound, "cannot open " + path + ": " + std::strerror(errno));
  }
  // A large file of another kind is rejected by its first bytes.
  std::string magic(kJournalMagic.size(), '\0');
  magic.resize(read_up_to(file, magic.data(), magic.size()));
  Slice bytes = Slice::copy_of(magic);
  try {
    if (format_of(magic) != 0) bytes = read_rest(file, path, magic);
  } catch (const std::bad_alloc&) {
    return make_status(StatusCode::kResourceExhausted, "the recording does not fit into memory");
  }
  if (file.bad()) {
    return make_status(StatusCode::kNotFound, "cannot read " + path + ": " + std::strerror(errno));
  }
  return open(std::move(bytes));
}

constexpr const char* kNoEnd = "the recording has no end";
constexpr const char* kLimitReached = "the recording reached its size limit";

bool JournalReader::is_damaged() const noexcept {
  return !problem_.empty() && problem_ != kNoEnd && problem_ != kLimitReached;
}

bool JournalReader::stop(std::string problem) {
  problem_ = std::move(problem);
  at_ = file_.size();
  frame_ = {};
  frame_at_ = 0;
  return false;
}

// The body of the next frame: at least one byte.
bool JournalReader::next_frame(Slice& body) {
  if (at_ == file_.size()) return ended_ ? false : stop(kNoEnd);
  ByteReader in(file_.bytes().subspan(at_));
  const std::uint32_t size_bytes = in.u32();
  const std::uint32_t crc = in.u32();
  if (!in.ok() || size_bytes > in.remaining()) return stop("the recording is cut off");
  if (size_bytes == 0) return ended_ ? false : stop(kNoEnd);  // zeros: see file_sink.h
  body = file_.sub(at_ + in.position(), size_bytes);
  if (formats::crc32c(body.bytes()) != crc) return stop("the recording is damaged: wrong checksum");
  at_ += in.position() + size_bytes;
  return true;
}

bool JournalReader::begin_entries() {
  if (!next_frame(frame_)) return false;
  ByteReader in(frame_.bytes());
  if (in.u8() != 'E') return stop("the recording has a frame of unknown kind");
  if (take_number(in) != next_sequence_ || !in.ok()) return stop("entries are missing in the recording");
  frame_at_ = in.position();
  return true;
}

bool JournalReader::next(Entry& entry) {
  if (!problem_.empty()) return false;
  while (frame_at_ == frame_.size()) {
    if (!begin_entries()) return false;
  }
  if (ended_) return stop("the recording goes on after its end");
  ByteReader in(frame_.bytes().subspan(frame_at_));
  const std::uint8_t kind = in.u8();
  entry.first_of_batch = (kind & 0x80) != 0;
  entry.trace_hash_low = entry.first_of_batch ? in.u32() : 0;
  entry.kind = static_cast<EntryKind>(kind & 0x7F);
  entry.step = last_step_ + take_number(in);
  entry.time_ns = static_cast<TimeNs>(static_cast<std::uint64_t>(last_time_ns_) + take_number(in));
  entry.connection = take_number(in);
  const std::uint64_t size_bytes = take_number(in);
  if (!in.ok() || size_bytes > in.remaining() || (kind & 0x7F) == 0 || (kind & 0x7F) > kLastEntryKind) {
    return stop("the recording has a broken entry");
  }
  if (entry.step < last_step_ || entry.time_ns < last_time_ns_)
    return stop("the recording goes back in time");
  entry.payload = frame_.sub(frame_at_ + in.position(), static_cast<std::size_t>(size_bytes));
  frame_at_ += in.position() + static_cast<std::size_t>(size_bytes);
  entry.sequence = next_sequence_++;
  last_step_ = entry.step;
  last_time_ns_ = entry.time_ns;
  ended_ = entry.kind == EntryKind::end;
  if (entry.kind == EntryKind::overflow) stop(kLimitReached);
  return true;
}

}  // namespace wt::harness
