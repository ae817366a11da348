#include "sim/formats/records/record_scanner.h"

#include <algorithm>
#include <utility>

#include "sim/formats/byte_reader.h"

namespace wt::formats {

RecordOutline outline_of(const RecordView& record) {
  RecordOutline outline;
  outline.offset_delta = record.offset_delta;
  outline.timestamp = record.timestamp;
  if (record.key) outline.key_bytes = record.key->size();
  if (record.value) outline.value_bytes = record.value->size();
  return outline;
}

RecordScanner::RecordScanner(const BatchHeader& header, Unpacker& content, std::int64_t max_record_bytes)
    : content_(content),
      base_timestamp_(header.base_timestamp),
      left_(header.record_count),
      max_record_bytes_(max_record_bytes) {
  if (header.timestamp_type() == TimestampType::kLogAppendTime) append_time_ = header.max_timestamp;
  if (left_ < 0) fail("Found invalid record count " + std::to_string(left_) + " in magic v2 batch");
}

// What the codec has to say comes first: the records may only seem to end.
bool RecordScanner::fail(std::string error) {
  if (status_.ok()) error_ = std::move(error);
  left_ = 0;
  return false;
}

bool RecordScanner::has_more() {
  if (!piece_.empty()) return true;
  if (!status_.ok()) return false;
  const absl::StatusOr<std::span<const std::uint8_t>> piece = content_.next();
  status_ = piece.status();
  if (piece.ok()) piece_ = *piece;
  return !piece_.empty();
}

std::span<const std::uint8_t> RecordScanner::take_varint() {
  std::size_t size_bytes = 0;
  while (size_bytes < std::size(number_) && has_more()) {
    number_[size_bytes] = piece_.front();
    piece_ = piece_.subspan(1);
    ++read_bytes_;
    if ((number_[size_bytes++] & 0x80) == 0) break;
  }
  return {number_, size_bytes};
}

std::int32_t RecordScanner::varint() {
  ByteReader in(take_varint());
  const std::int32_t value = in.varint();
  good_ = good_ && in.ok();
  return value;
}

std::int64_t RecordScanner::varlong() {
  ByteReader in(take_varint());
  const std::int64_t value = in.varlong();
  good_ = good_ && in.ok();
  return value;
}

void RecordScanner::skip(std::size_t size_bytes) {
  good_ = good_ && read_bytes_ <= body_end_bytes_ && size_bytes <= body_end_bytes_ - read_bytes_;
  while (good_ && size_bytes > 0) {
    good_ = has_more();
    const std::size_t part_bytes = std::min(size_bytes, piece_.size());
    piece_ = piece_.subspan(part_bytes);
    read_bytes_ += part_bytes;
    size_bytes -= part_bytes;
  }
}

// Any negative length means null.
std::optional<std::size_t> RecordScanner::skip_nullable() {
  const std::int32_t size_bytes = varint();
  if (size_bytes < 0 || !good_) return std::nullopt;
  skip(static_cast<std::size_t>(size_bytes));
  return static_cast<std::size_t>(size_bytes);
}

bool RecordScanner::next(RecordOutline& record) {
  if (left_ <= 0) return false;
  const std::int32_t body_bytes = varint();
  if (!good_) return fail("Incorrect declared batch size, premature EOF reached");
  if (body_bytes <= 0) return fail("Found invalid record structure");
  if (body_bytes > max_record_bytes_) {
    return fail("Invalid record size: " + std::to_string(body_bytes) +
                " exceeds the configured maximum record size of " + std::to_string(max_record_bytes_) + ".");
  }
  body_end_bytes_ = read_bytes_ + static_cast<std::size_t>(body_bytes);
  if (!read_body(record)) return false;
  if (read_bytes_ != body_end_bytes_)
    return fail("Invalid record size: expected to read " + std::to_string(body_bytes) +
                " bytes in record payload, but instead read " +
                std::to_string(read_bytes_ + static_cast<std::size_t>(body_bytes) - body_end_bytes_));
  if (--left_ > 0) return true;
  if (has_more()) return fail("Incorrect declared batch size, records still remaining in file");
  return status_.ok();
}

bool RecordScanner::read_body(RecordOutline& record) {
  skip(1);  // record attributes: no bit is in use
  const auto timestamp_delta = static_cast<std::uint64_t>(varlong());
  const auto base_timestamp = static_cast<std::uint64_t>(base_timestamp_);
  record.timestamp = append_time_.value_or(static_cast<std::int64_t>(base_timestamp + timestamp_delta));
  record.offset_delta = varint();
  record.key_bytes = skip_nullable();
  record.value_bytes = skip_nullable();
  const std::int32_t header_count = varint();
  if (!good_ || read_bytes_ > body_end_bytes_) return fail("Found invalid record structure");
  return skip_headers(header_count);
}

bool RecordScanner::skip_headers(std::int32_t count) {
  if (count < 0) return fail("Found invalid number of record headers " + std::to_string(count));
  if (static_cast<std::size_t>(count) > body_end_bytes_ - read_bytes_)
    return fail("Found invalid number of record headers. " + std::to_string(count) +
                " is larger than the remaining size of the buffer");
  for (std::int32_t i = 0; i < count; ++i) {
    const std::int32_t key_bytes = varint();
    if (good_ && key_bytes < 0) return fail("Invalid negative header key size " + std::to_string(key_bytes));
    skip(static_cast<std::size_t>(std::max(key_bytes, 0)));
    skip_nullable();
    if (!good_ || read_bytes_ > body_end_bytes_) return fail("Found invalid record structure");
  }
  return true;
}

}  // namespace wt::formats
