#include "sim/cluster/dump/saved_log.h"

#include <algorithm>
#include <limits>
#include <map>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "sim/cluster/dump/staged_log.h"
#include "sim/formats/crc32c.h"
#include "sim/formats/records/pulsar_entry.h"

namespace wt::cluster::dump {
namespace {

Status unfit_batch() {
  return make_status(StatusCode::kInvalidArgument, "The batch does not fit its log or its records.");
}

// What a line has besides the entry's header.
struct BatchEncoding {
  formats::Codec codec = formats::Codec::kNone;
  std::int64_t delete_horizon_ms = -1;
};

// Calls `visit(name, member, default, lowest, highest)`. A file may have millions of these lines, so they do
// not go through the tables of lines.h, and leave their defaults out.
template <class Visit>
void visit_batch_fields(formats::EntryHeader& header, BatchEncoding& encoding, const Visit& visit) {
  visit("offset", header.base_offset, -1, 0, kMaxOffset);
  visit("offsets", header.record_count, 1, 1, INT32_MAX);
  visit("entry_id", header.base_ordinal, -1, -1, kMaxOffset);
  visit("entry_ids", header.pulsar_ordinal_count, 1, 0, INT32_MAX);
  visit("leader_epoch", header.leader_epoch, 0, 0, kMaxLeaderEpoch);
  visit("appended_ms", header.append_time_ms, -1, -1, INT64_MAX);
  visit("max_timestamp_ms", header.max_timestamp, header.append_time_ms, INT64_MIN, INT64_MAX);
  visit("log_append_time", header.log_append_time, 0, 0, 1);
  visit("producer_id", header.producer_id, -1, INT64_MIN, INT64_MAX);
  visit("producer_epoch", header.producer_epoch, -1, INT16_MIN, INT16_MAX);
  visit("sequence", header.base_sequence, -1, INT32_MIN, INT32_MAX);
  visit("transactional", header.transactional, 0, 0, 1);
  visit("control", header.control, 0, 0, 1);
  visit("loaded", header.is_loaded, 0, 0, 1);
  visit("pulsar", header.kind, 0, 0, 1);
  visit("entry_format", header.format, 1, 0, 2);
  visit("codec", encoding.codec, 0, 0, static_cast<std::int64_t>(formats::Codec::kZstd));
  visit("delete_horizon_ms", encoding.delete_horizon_ms, -1, INT64_MIN, INT64_MAX);
}

formats::BatchOptions options_of_saved(const formats::EntryHeader& header, const BatchEncoding& encoding) {
  formats::BatchOptions options;
  options.codec = encoding.codec;
  if (header.log_append_time) options.timestamp_type = formats::TimestampType::kLogAppendTime;
  options.append_time_ms = header.max_timestamp;
  options.producer_id = header.producer_id;
  options.producer_epoch = header.producer_epoch;
  options.base_sequence = header.base_sequence;
  options.transactional = header.transactional;
  if (encoding.delete_horizon_ms >= 0) options.delete_horizon_ms = encoding.delete_horizon_ms;
  return options;
}

// A producer that had expired may have come back with an older epoch. No producer expires during a load, so
// its leader must not learn of the newer one. Consumers still see it in the batch itself.
void forget_expired_epochs(std::vector<formats::Entry>& entries) {
  std::map<std::int64_t, std::int16_t> later_epochs;
  for (auto entry = entries.rbegin(); entry != entries.rend(); ++entry) {
    formats::EntryHeader& header = entry->header;
    if (header.producer_id < 0) continue;
    std::int16_t& later = later_epochs.try_emplace(header.producer_id, header.producer_epoch).first->second;
    header.producer_epoch = later = std::min(later, header.producer_epoch);
  }
}

}  // namespace

void append_batch_line(std::string& text, const formats::Entry& entry, bool has_lines, bool has_entry_ids,
                       std::string_view start) {
  formats::EntryHeader header = entry.header;
  if (!has_entry_ids) header.base_ordinal = -1;
  BatchEncoding encoding;
  if (header.kind == formats::PayloadKind::kKafkaBatch) {
    const StatusOr<formats::BatchHeader> batch = formats::parse_batch_header(entry.payload.bytes());
    has_lines = has_lines && batch.ok() && batch->record_count > 0;
    if (has_lines) encoding.codec = static_cast<formats::Codec>(batch->codec_id());
    if (has_lines && (batch->attributes & formats::kDeleteHorizonBit) != 0)
      encoding.delete_horizon_ms = batch->base_timestamp;
  }
  text += start;
  visit_batch_fields(header, encoding,
                     [&text](const char* name, auto member, std::int64_t usual, std::int64_t, std::int64_t) {
                       const auto number = static_cast<std::int64_t>(member);
                       if (number != usual) absl::StrAppend(&text, ",\"", name, "\":", number);
                     });
  if (!has_lines) {
    const std::string_view bytes = entry.payload.text();
    absl::StrAppend(&text, R"(,"data_base64":")", absl::Base64Escape({bytes.data(), bytes.size()}), "\"");
  }
  text += "}\n";
}

Status SavedLog::add_batch(const json::object& fields) {
  if (Status closed = close_batch(); !closed.ok()) return closed;
  formats::EntryHeader header;
  BatchEncoding encoding;
  bool is_valid = true;
  visit_batch_fields(header, encoding,
                     [&]<class Member>(const char* name, Member& member, std::int64_t usual, std::int64_t low,
                                       std::int64_t high) {
                       const json::value* const given = fields.if_contains(name);
                       const std::int64_t* const number = given == nullptr ? &usual : given->if_int64();
                       is_valid = is_valid && number != nullptr && *number >= low && *number <= high;
                       if (is_valid) member = static_cast<Member>(*number);
                     });
  std::string bytes;
  if (const json::value* const data = fields.if_contains("data_base64"))
    is_valid = is_valid && data->is_string() && absl::Base64Unescape(data->get_string().c_str(), &bytes);
  if (!is_valid) return unfit_batch();
  // A new leader may have written while the log was saved.
  line_.leader_epoch = std::max(line_.leader_epoch, header.leader_epoch);
  open_ = OpenBatch{header, formats::BatchBuilder(options_of_saved(header, encoding)), header.base_offset,
                    std::move(bytes)};
  return fill_to(header.base_offset, header.base_ordinal);
}

Status SavedLog::cut_at(std::int64_t offset) {
  Status status = close_batch();
  if (status.ok()) status = fill_to(*line_.end_offset, line_.end_entry_id.value_or(-1));
  for (; !entries_.empty() && next_offset_ > offset; entries_.pop_back()) {
    next_offset_ = entries_.back().header.base_offset;
    next_entry_id_ -= entries_.back().header.pulsar_ordinal_count;
  }
  return status;
}

Status SavedLog::change_bounds(const LogLine& bounds) {
  if (!bounds.end_offset) return unfit_batch();
  if (Status cut = cut_at(*bounds.end_offset); !cut.ok()) return cut;
  LogLine changed = bounds;
  changed.cursors = std::move(line_.cursors);
  changed.leader_epoch = std::max(line_.leader_epoch, bounds.leader_epoch);
  changed.end_offset = std::max(next_offset_, bounds.start_offset);
  changed.end_entry_id = bounds.start_offset > next_offset_ ? bounds.start_entry_id : std::nullopt;
  line_ = std::move(changed);
  return ok_status();
}

Status SavedLog::append(const json::object& batch) {
  const json::value* const offset = batch.if_contains("offset");
  Status status = offset != nullptr && offset->is_int64() ? cut_at(offset->get_int64()) : unfit_batch();
  if (status.ok()) status = add_batch(batch);
  if (!status.ok()) return status;
  line_.end_offset = open_->header.next_offset();
  line_.end_entry_id.reset();
  return ok_status();
}

Status SavedLog::add(const RecordLine& line) {
  if (!open_ || !line.offset || *line.offset < open_->next_offset ||
      *line.offset > open_->header.last_offset())
    return unfit_batch();
  open_->next_offset = *line.offset + 1;
  open_->records.add_at(static_cast<std::int32_t>(*line.offset - open_->header.base_offset), line.record);
  return ok_status();
}

Status SavedLog::add(const PulsarEntryLine& line) {
  return open_ && absl::Base64Unescape(line.entry_base64, &open_->bytes) ? ok_status() : unfit_batch();
}

StatusOr<formats::Entry> SavedLog::build_batch() {
  formats::Entry entry{open_->header, Slice::copy_of(open_->bytes)};
  formats::EntryHeader& header = entry.header;
  if (header.kind == formats::PayloadKind::kPulsarEntry) {
    if (!formats::read_pulsar_payload(entry.payload).ok()) return unfit_batch();
    header.crc = formats::crc32c(entry.payload.bytes());
    return entry;
  }
  if (open_->bytes.empty()) entry.payload = open_->records.end_at(header.record_count - 1).build();
  const StatusOr<formats::BatchHeader> batch = formats::parse_batch_header(entry.payload.bytes());
  if (!batch.ok() || batch->last_offset_delta != header.record_count - 1) return unfit_batch();
  formats::BatchVerdict verdict;
  verdict.header = *batch;
  verdict.batch = entry.payload;
  verdict.max_timestamp = header.max_timestamp;
  verdict.timestamp_type = options_of_saved(header, {}).timestamp_type;
  formats::Entry made = formats::make_kafka_entry(verdict, {});
  header.crc = made.header.crc;
  entry.payload = std::move(made.payload);
  return entry;
}

Status SavedLog::close_batch() {
  if (!open_) return ok_status();
  StatusOr<formats::Entry> entry = build_batch();
  open_.reset();
  if (!entry.ok()) return entry.status();
  next_offset_ = entry->header.next_offset();
  next_entry_id_ += entry->header.pulsar_ordinal_count;
  entries_.push_back(*std::move(entry));
  return ok_status();
}

Status SavedLog::fill_to(std::int64_t offset, std::int64_t entry_id) {
  if (next_offset_ < line_.start_offset && line_.start_offset < offset) {
    if (Status filled = fill_to(line_.start_offset, line_.start_entry_id.value_or(-1)); !filled.ok())
      return filled;
  }
  if (offset < next_offset_ || (entry_id >= 0 && entry_id < next_entry_id_)) return unfit_batch();
  const std::size_t first = entries_.size();
  append_gap(entries_, std::exchange(next_offset_, offset), offset);
  for (std::size_t index = first; index < entries_.size(); ++index) {
    formats::EntryHeader& gap = entries_[index].header;
    gap.leader_epoch = index == 0 ? 0 : entries_[index - 1].header.leader_epoch;
    gap.append_time_ms = open_ ? open_->header.append_time_ms : formats::kNoTimestamp;
    if (entry_id >= 0)
      gap.pulsar_ordinal_count =
          static_cast<std::int32_t>(std::min<std::int64_t>(entry_id - next_entry_id_, gap.record_count));
    next_entry_id_ += gap.pulsar_ordinal_count;
  }
  return entry_id < 0 || entry_id == next_entry_id_ ? ok_status() : unfit_batch();
}

StatusOr<std::vector<formats::Entry>> SavedLog::finish() {
  Status status = line_.start_offset <= line_.end_offset ? close_batch() : unfit_batch();
  if (status.ok()) status = fill_to(*line_.end_offset, line_.end_entry_id.value_or(-1));
  if (!status.ok()) return status;
  forget_expired_epochs(entries_);
  return std::move(entries_);
}

}  // namespace wt::cluster::dump
