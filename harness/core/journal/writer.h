// Writing a recording.
//
// The file: the magic "WTJOURN" and the format's digit, then frames. A frame is a length and a CRC32C (four
// bytes each, big endian) and a body: the head, or the entries of one flush. Step and time of an entry are
// differences to the entry before. A file cut anywhere is readable up to its last whole frame, and a
// recording without an `end` entry is partial.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "harness/core/journal/entry.h"
#include "sim/formats/byte_writer.h"
#include "sim/kernel/status.h"

namespace wt::harness {

// Where the bytes of a recording go.
class JournalSink {
 public:
  virtual ~JournalSink() = default;
  virtual Status write(std::span<const std::uint8_t> bytes) = 0;
  // The same; the sink may keep the slice instead of copying it.
  virtual Status write_shared(const Slice& bytes) { return write(bytes.bytes()); }
};

inline constexpr std::string_view kJournalMagic = "WTJOURN2";
static_assert(kJournalMagic.back() == '0' + kRecordingFormat);
inline constexpr std::uint64_t kDefaultJournalLimit_bytes = 256ULL * 1024 * 1024;

class JournalWriter {
 public:
  // No recording gets longer than `limit_bytes`.
  JournalWriter(std::unique_ptr<JournalSink> sink, std::uint64_t limit_bytes);

  void start(const JournalHead& head);
  // Numbers the entry and keeps it until flush(). Ignored once the recording has ended. `payload` may be
  // given apart from the entry, to save a copy.
  void append(const Entry& entry, std::span<const std::uint8_t> payload);
  // With its own payload, which is not copied when it is large.
  void append(const Entry& entry);
  // One write to the sink.
  void flush();
  // Returns the frame that this entry would be after a flush, and changes nothing. It is empty once the
  // recording has ended.
  std::string frame_of(const Entry& entry, std::span<const std::uint8_t> payload) const;

  // False after an overflow or a failed write: the recording is partial for good.
  bool intact() const noexcept { return intact_; }
  const Status& status() const noexcept { return status_; }
  std::uint64_t written_bytes() const noexcept { return written_bytes_; }

 private:
  // False when there is no room.
  bool make_room(const Entry& entry, std::size_t payload_bytes);
  void encode_head(const Entry& entry, std::size_t payload_bytes);
  void added(const Entry& entry);
  void begin_frame();
  std::size_t frame_bytes() const noexcept { return frame_.size() + carried_bytes_; }
  void write_frame();

  std::unique_ptr<JournalSink> sink_;
  std::uint64_t limit_bytes_;
  std::uint64_t written_bytes_ = 0;
  struct Carried {
    std::size_t at;  // in the frame without them
    Slice bytes;
  };
  ByteWriter frame_;
  std::vector<Carried> carried_;  // large payloads
  std::size_t carried_bytes_ = 0;
  std::size_t entries_in_frame_ = 0;
  std::uint64_t next_sequence_ = 0;
  std::uint64_t last_step_ = 0;
  TimeNs last_time_ns_ = 0;
  bool intact_ = true;
  bool ended_ = false;
  Status status_;
};

}  // namespace wt::harness
