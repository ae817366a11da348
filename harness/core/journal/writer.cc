#include "harness/core/journal/writer.h"

#include "harness/core/journal/payloads.h"
#include "sim/formats/crc32c.h"
#include "sim/kernel/finding.h"

namespace wt::harness {

namespace {

constexpr std::size_t kFrameHead_bytes = 8;
constexpr std::size_t kFlushAbove_bytes = 16 * 1024 * 1024;
// A quarter of a read block: what a recording in memory keeps is at most four times its size.
constexpr std::size_t kCarriedFrom_bytes = kReadBlock_bytes / 4;
// Kept free of entries, so that the marker of an overflow always fits.
constexpr std::uint64_t kMarkerRoom_bytes = 256;

class StringSink final : public JournalSink {
 public:
  explicit StringSink(std::string& out) : out_(out) {}
  Status write(std::span<const std::uint8_t> bytes) override {
    out_.append(bytes.begin(), bytes.end());
    return ok_status();
  }

 private:
  std::string& out_;
};

}  // namespace

JournalWriter::JournalWriter(std::unique_ptr<JournalSink> sink, std::uint64_t limit_bytes)
    : sink_(std::move(sink)), limit_bytes_(std::max<std::uint64_t>(limit_bytes, 4096)) {}

void JournalWriter::start(const JournalHead& head) {
  last_step_ = head.start_step;
  last_time_ns_ = head.epoch_ns;
  std::string magic(kJournalMagic);
  magic.back() = static_cast<char>('0' + head.format);
  status_ = sink_->write({reinterpret_cast<const std::uint8_t*>(magic.data()), magic.size()});
  written_bytes_ += magic.size();
  frame_.clear();
  frame_.u64(0);
  frame_.u8('H');
  encode(frame_, head);
  write_frame();
}

void JournalWriter::begin_frame() {
  frame_.clear();
  frame_.u64(0);  // length and CRC, patched in write_frame
  frame_.u8('E');
  put_number(frame_, next_sequence_);
}

void JournalWriter::encode_head(const Entry& entry, std::size_t payload_bytes) {
  WT_INVARIANT(entry.step >= last_step_ && entry.time_ns >= last_time_ns_, "journal.order",
               "an entry at step " + std::to_string(entry.step) + " comes after one at step " +
                   std::to_string(last_step_));
  if (entries_in_frame_ == 0) begin_frame();
  ++entries_in_frame_;
  ++next_sequence_;
  frame_.u8(
      static_cast<std::uint8_t>(static_cast<std::uint8_t>(entry.kind) | (entry.first_of_batch ? 0x80U : 0U)));
  if (entry.first_of_batch) frame_.u32(entry.trace_hash_low);
  put_number(frame_, entry.step - last_step_);
  put_number(frame_, static_cast<std::uint64_t>(entry.time_ns) - static_cast<std::uint64_t>(last_time_ns_));
  put_number(frame_, entry.connection);
  put_number(frame_, payload_bytes);
  last_step_ = entry.step;
  last_time_ns_ = entry.time_ns;
}

bool JournalWriter::make_room(const Entry& entry, std::size_t payload_bytes) {
  if (ended_ || !intact_) return false;
  const std::uint64_t needed_bytes = written_bytes_ + frame_bytes() + payload_bytes + 64 + kMarkerRoom_bytes;
  if (needed_bytes <= limit_bytes_) return true;
  Entry marker = entry;
  marker.kind = EntryKind::overflow;
  marker.first_of_batch = false;
  marker.connection = 0;
  encode_head(marker, 0);
  flush();
  intact_ = false;
  status_ = make_status(StatusCode::kResourceExhausted,
                        "the recording reached its limit of " + std::to_string(limit_bytes_) + " bytes");
  return false;
}

void JournalWriter::added(const Entry& entry) {
  ended_ = entry.kind == EntryKind::end;
  if (frame_bytes() > kFlushAbove_bytes) flush();
}

void JournalWriter::append(const Entry& entry, std::span<const std::uint8_t> payload) {
  if (!make_room(entry, payload.size())) return;
  encode_head(entry, payload.size());
  frame_.bytes(payload);
  added(entry);
}

void JournalWriter::append(const Entry& entry) {
  if (entry.payload.size() < kCarriedFrom_bytes) return append(entry, entry.payload.bytes());
  if (!make_room(entry, entry.payload.size())) return;
  encode_head(entry, entry.payload.size());
  carried_.push_back({frame_.size(), entry.payload});
  carried_bytes_ += entry.payload.size();
  added(entry);
}

void JournalWriter::flush() {
  if (entries_in_frame_ == 0 || !intact_) return;
  entries_in_frame_ = 0;
  write_frame();
}

std::string JournalWriter::frame_of(const Entry& entry, std::span<const std::uint8_t> payload) const {
  std::string frame;
  if (ended_ || !intact_) return frame;
  JournalWriter branch(std::make_unique<StringSink>(frame), limit_bytes_);
  branch.next_sequence_ = next_sequence_;
  branch.last_step_ = last_step_;
  branch.last_time_ns_ = last_time_ns_;
  branch.append(entry, payload);
  branch.flush();
  return frame;
}

// The frame with what it carries, piece by piece.
void JournalWriter::write_frame() {
  std::uint32_t crc = 0;
  std::size_t at = kFrameHead_bytes;
  for (const Carried& carried : carried_) {
    crc = formats::crc32c_extend(crc, frame_.view().subspan(at, carried.at - at));
    crc = formats::crc32c_extend(crc, carried.bytes.bytes());
    at = carried.at;
  }
  crc = formats::crc32c_extend(crc, frame_.view().subspan(at));
  frame_.patch_i32(0, static_cast<std::int32_t>(frame_bytes() - kFrameHead_bytes));
  frame_.patch_i32(4, static_cast<std::int32_t>(crc));
  at = 0;
  for (const Carried& carried : carried_) {
    if (status_.ok()) status_ = sink_->write(frame_.view().subspan(at, carried.at - at));
    if (status_.ok()) status_ = sink_->write_shared(carried.bytes);
    at = carried.at;
  }
  if (status_.ok()) status_ = sink_->write(frame_.view().subspan(at));
  if (!status_.ok()) intact_ = false;
  written_bytes_ += frame_bytes();
  frame_.clear();
  carried_.clear();
  carried_bytes_ = 0;
}

}  // namespace wt::harness
