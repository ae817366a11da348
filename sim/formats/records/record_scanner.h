// Looking through the records of a compressed batch while it is being unpacked.
//
// Keys, values and headers are counted and passed over, as a broker does it that only wants to know whether
// the batch may go to the log. The first record that is wrong ends it: nothing behind that is unpacked, and
// of what is unpacked no more than a piece is there at a time.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <string>

#include "absl/status/status.h"
#include "sim/formats/compression/unpacker.h"
#include "sim/formats/records/batch_header.h"
#include "sim/formats/records/record.h"

namespace wt::formats {

// What can be said of a record without its bytes.
struct RecordOutline {
  std::int32_t offset_delta = 0;
  std::int64_t timestamp = 0;  // as in RecordView
  std::optional<std::size_t> key_bytes;
  std::optional<std::size_t> value_bytes;
};
RecordOutline outline_of(const RecordView& record);

// Takes the same batches as RecordReader, and is used like it.
class RecordScanner {
 public:
  // `content` must outlive it.
  RecordScanner(const BatchHeader& header, Unpacker& content,
                std::int64_t max_record_bytes = std::numeric_limits<std::int64_t>::max());

  bool next(RecordOutline& record);
  bool ok() const noexcept { return status_.ok() && error_.empty(); }
  // What the codec says; ok when it is the records that are wrong.
  const absl::Status& status() const noexcept { return status_; }
  // What is wrong with the records, in a real broker's words.
  const std::string& error() const noexcept { return error_; }
  // Of the content, as far as it was looked at.
  std::size_t read_bytes() const noexcept { return read_bytes_; }

 private:
  bool fail(std::string error);
  // Whether there is another byte; gets the next piece when this one is used up.
  bool has_more();
  // Up to ten bytes that are one number; fewer at the end of the content.
  std::span<const std::uint8_t> take_varint();
  std::int32_t varint();
  std::int64_t varlong();
  void skip(std::size_t size_bytes);
  std::optional<std::size_t> skip_nullable();
  bool read_body(RecordOutline& record);
  bool skip_headers(std::int32_t count);

  Unpacker& content_;
  std::int64_t base_timestamp_;
  std::optional<std::int64_t> append_time_;
  std::int32_t left_;
  std::int64_t max_record_bytes_;
  absl::Status status_;
  std::string error_;
  std::span<const std::uint8_t> piece_;
  std::uint8_t number_[10];
  std::size_t read_bytes_ = 0;
  std::size_t body_end_bytes_ = 0;  // where the record ends by its own account
  bool good_ = true;                // all fields so far were there
};

}  // namespace wt::formats
