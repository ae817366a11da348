#include "sim/cluster/dump/staged_log.h"

#include <algorithm>
#include <limits>
#include <set>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "sim/cluster/dump/transactional_log.h"
#include "sim/formats/crc32c.h"
#include "sim/formats/records/external_ids.h"
#include "sim/formats/records/pulsar_entry.h"

namespace wt::cluster::dump {
namespace {

using formats::TimestampType;

// This is the default batch.size of Kafka's Java producer. Share groups and Pulsar's shared subscriptions
// hand out whole batches, so larger ones would give most records to one consumer.
constexpr std::size_t kStagedBatch_bytes = 16'384;
// A Pulsar consumer's queue takes so many messages by default.
constexpr std::int64_t kStagedBatchOffsets = 1000;
constexpr std::size_t kMostFramings = 1000;
// No broker opens a batch that is larger than 64 MiB.
constexpr std::size_t kMaxStagedRecord_bytes = (std::size_t{64} << 20) - 2 * kStagedBatch_bytes;

Status invalid_line(const std::string& sentence) {
  return make_status(StatusCode::kInvalidArgument, sentence);
}

// The marker belongs to no producer. It takes the last offset, so that a consumer that skips it has passed
// the whole gap.
Slice gap_batch(std::int32_t offsets) {
  formats::EndMarker marker;
  marker.producer_id = formats::kNoProducerId;
  marker.producer_epoch = formats::kNoProducerEpoch;
  marker.timestamp_ms = formats::kNoTimestamp;
  const Slice single = formats::build_end_marker(marker);
  formats::RecordReader reader(*formats::parse_batch_header(single.bytes()),
                               single.bytes().subspan(formats::kBatchHeader_bytes));
  formats::RecordView record;
  reader.next(record);
  formats::BatchOptions options;
  options.transactional = true;
  options.control = true;
  return formats::BatchBuilder(options).add_at(offsets - 1, record).build();
}

std::size_t content_bytes(const formats::NewRecord& record) {
  constexpr std::size_t kLengths_bytes = 10;
  std::size_t sum = record.key.value_or("").size() + record.value.value_or("").size();
  for (const auto& [name, value] : record.headers)
    sum += kLengths_bytes + name.size() + value.value_or("").size();
  return sum;
}

Status check_ranges(const SubscriptionLine& line) {
  if (!line.acknowledged) return ok_status();
  std::int64_t lowest = line.offset;
  for (const std::vector<std::int64_t>& range : *line.acknowledged) {
    if (range.size() != 2 || range[0] < lowest || range[1] < range[0] || range[1] >= kMaxOffset)
      return invalid_line("The field 'acknowledged' must list ascending pairs of a first and a last offset.");
    lowest = range[1] + 1;
  }
  return ok_status();
}

}  // namespace

formats::Entry entry_of_batch(Slice batch, std::int64_t base_offset) {
  formats::BatchVerdict verdict;
  verdict.header = *formats::parse_batch_header(batch.bytes());
  verdict.batch = std::move(batch);
  verdict.max_timestamp = verdict.header.max_timestamp;
  verdict.timestamp_type = verdict.header.timestamp_type();
  formats::EntryStamp stamp;
  stamp.base_offset = base_offset;
  return formats::make_kafka_entry(verdict, stamp);
}

void append_gap(std::vector<formats::Entry>& entries, std::int64_t begin, std::int64_t end) {
  while (begin < end) {
    const std::int64_t offsets =
        std::min<std::int64_t>(end - begin, std::numeric_limits<std::int32_t>::max());
    entries.push_back(entry_of_batch(gap_batch(static_cast<std::int32_t>(offsets)), begin));
    begin += offsets;
  }
}

Status StagedLog::place(std::int64_t offset) {
  if (offset >= kMaxOffset) return invalid_line(absl::StrCat("Offsets must be below ", kMaxOffset, "."));
  if (offset >= next_offset_ || record_count_ == 0) return ok_status();
  return invalid_line(absl::StrCat("The offset ", offset, " follows the offset ", next_offset_ - 1,
                                   " of the same partition. Offsets must ascend."));
}

void StagedLog::push(formats::Entry entry) {
  if (!entries_.empty()) append_gap(entries_, entries_.back().header.next_offset(), entry.header.base_offset);
  size_bytes_ += static_cast<std::int64_t>(entry.payload.size());
  entries_.push_back(std::move(entry));
}

void StagedLog::close_batch() {
  if (!open_) return;
  push(entry_of_batch(builder_.build(), open_->base_offset));
  if (open_->is_dated) dated_entries_.push_back(entries_.size() - 1);
  open_.reset();
}

void StagedLog::note_time(std::int64_t time_ms) {
  const Times known = times_.value_or(Times{time_ms, time_ms});
  times_ = Times{std::min(known.oldest_ms, time_ms), std::max(known.newest_ms, time_ms)};
}

void StagedLog::note_framings(const formats::NewRecord& record) {
  constexpr std::size_t kWithId_bytes = 5;
  constexpr std::size_t kWithGuid_bytes = 17;
  const auto note = [this](std::string_view framing) {
    if (framings_.size() < kMostFramings && !framings_.contains(framing)) framings_.emplace(framing);
  };
  for (const std::string_view data : {record.key.value_or(""), record.value.value_or("")}) {
    // A number of eight bytes, such as a count or a time, begins with zeros too. No registry has the id 0, or
    // one above 2^24.
    if (data.size() < kWithId_bytes || data[0] != 0 || data[1] != 0) continue;
    const bool is_number = data.size() == sizeof(std::int64_t) && data[2] != 0;
    if (!is_number && data.find_first_not_of('\0') < kWithId_bytes) note(data.substr(0, kWithId_bytes));
  }
  for (const auto& [name, value] : record.headers) {
    if (value && (name == "__key_schema_id" || name == "__value_schema_id"))
      note(value->substr(0, kWithGuid_bytes));
  }
}

Status StagedLog::restore(Numbered<PartitionLine> bounds, std::vector<formats::Entry> entries) {
  if (Status added = add(std::move(bounds)); !added.ok()) return added;
  entries_ = std::move(entries);
  for (const auto& [header, payload] : entries_) {
    if (header.control) continue;
    record_count_ += header.record_count;
    size_bytes_ += static_cast<std::int64_t>(payload.size());
    if (header.kind == formats::PayloadKind::kKafkaBatch && header.max_timestamp >= 0)
      note_time(header.is_loaded ? std::max(header.max_timestamp, header.append_time_ms)
                                 : header.max_timestamp);
  }
  return ok_status();
}

Status StagedLog::add(RecordLine& line, std::int64_t now_ms) {
  const std::int64_t offset = line.offset.value_or(next_offset_);
  if (Status placed = place(offset); !placed.ok()) return placed;
  const std::size_t record_bytes = content_bytes(line.record);
  if (record_bytes > kMaxStagedRecord_bytes) return invalid_line("A record must be smaller than 64 MiB.");
  if (!line.has_timestamp) line.record.timestamp_ms = now_ms;
  const std::int64_t time_ms = line.record.timestamp_ms;
  const bool is_dated = line.has_timestamp && time_ms >= 0;
  // With LogAppendTime, all records of a batch have the same timestamp.
  const bool fits =
      open_ && !is_transactional() && offset == next_offset_ && open_->is_dated == is_dated &&
      offset - open_->base_offset < kStagedBatchOffsets &&
      builder_.size_bytes() + record_bytes <= kStagedBatch_bytes &&
      open_->options.timestamp_type == line.timestamp_type &&
      (line.timestamp_type == TimestampType::kCreateTime || open_->options.append_time_ms == time_ms);
  if (!fits) {
    close_batch();
    formats::BatchOptions options;
    options.timestamp_type = line.timestamp_type;
    options.append_time_ms = time_ms;
    open_ = OpenBatch{options, offset, is_dated};
    builder_ = formats::BatchBuilder(options);
  }
  builder_.add_at(static_cast<std::int32_t>(offset - open_->base_offset), line.record);
  if (is_dated) note_time(time_ms);
  note_framings(line.record);
  has_offsets_ = has_offsets_ || line.offset.has_value();
  next_offset_ = offset + 1;
  ++record_count_;
  return ok_status();
}

Status StagedLog::add(const PulsarEntryLine& line) {
  if (Status placed = place(line.offset); !placed.ok()) return placed;
  std::string bytes;
  if (!absl::Base64Unescape(line.entry_base64, &bytes))
    return invalid_line("The field 'entry_base64' must be in base64.");
  const Slice payload = Slice::copy_of(bytes);
  const StatusOr<formats::PulsarPayload> message = formats::read_pulsar_payload(payload);
  std::optional<std::string_view> fault =
      message.ok() ? formats::pulsar_fault(message->metadata) : message_of(message.status());
  if (!fault && message->metadata.marker_type) fault = "a marker";
  if (fault)
    return invalid_line("The field 'entry_base64' holds no Pulsar message: " + std::string(*fault) + ".");
  const formats::ExternalIds ids = formats::external_ids(message->metadata);
  for (const std::string& id : {ids.key, ids.value}) {
    if (!id.empty() && framings_.size() < kMostFramings) framings_.insert(id);
  }
  formats::EntryStamp stamp;
  stamp.base_offset = line.offset;
  formats::Entry entry =
      formats::make_pulsar_entry(message->metadata, payload, formats::crc32c(payload.bytes()), stamp);
  close_batch();
  has_offsets_ = true;
  next_offset_ = entry.header.next_offset();
  record_count_ += entry.header.record_count;
  push(std::move(entry));
  return ok_status();
}

Status StagedLog::add(Numbered<PartitionLine> bounds) {
  if (bounds_) return invalid_line(absl::StrCat("Line ", bounds_->number, " describes the same partition."));
  if (record_count_ == 0) next_offset_ = bounds.line.start_offset;
  has_offsets_ = true;
  bounds_ = std::move(bounds);
  return ok_status();
}

Status StagedLog::add(Numbered<SubscriptionLine> subscription) {
  if (Status valid = check_ranges(subscription.line); !valid.ok()) return valid;
  has_offsets_ = true;
  subscriptions_.push_back(std::move(subscription));
  return ok_status();
}

Status StagedLog::finish() {
  close_batch();
  builder_ = formats::BatchBuilder();
  std::set<std::string_view> names;
  for (const auto& [number, line] : subscriptions_) {
    if (!names.insert(line.subscription).second)
      return refuse_line(number, "An earlier line describes the same subscription of this partition.");
  }
  if (!bounds_) return ok_status();
  const PartitionLine& bounds = bounds_->line;
  // A log can start in the middle of a Pulsar entry, which cannot be cut.
  const bool is_cut = !entries_.empty() && entries_.front().header.kind == formats::PayloadKind::kPulsarEntry;
  const std::int64_t first = is_cut ? entries_.front().header.last_offset() : first_offset();
  if (first < bounds.start_offset)
    return refuse_line(bounds_->number,
                       absl::StrCat("The partition starts after its record at offset ", first, "."));
  if (is_transactional() && !entries_.empty()) {
    entries_ = in_transactions(entries_);
    next_offset_ = entries_.back().header.next_offset();
    dated_entries_.clear();
    for (std::size_t index = 0; index < entries_.size(); ++index) {
      const formats::EntryHeader& header = entries_[index].header;
      if (header.kind == formats::PayloadKind::kKafkaBatch && header.max_timestamp >= 0)
        dated_entries_.push_back(index);
    }
  }
  const std::int64_t end_offset = bounds.end_offset.value_or(next_offset_);
  if (end_offset < next_offset_) {
    return refuse_line(bounds_->number,
                       absl::StrCat("The field 'end_offset' must be at least ", next_offset_, "."));
  }
  if (!entries_.empty()) append_gap(entries_, next_offset_, end_offset);
  next_offset_ = end_offset;
  return ok_status();
}

void StagedLog::shift_timestamps(std::int64_t by_ms) {
  if (!times_) return;
  times_ = Times{times_->oldest_ms + by_ms, times_->newest_ms + by_ms};
  const auto shift = [by_ms](formats::BatchHeader& header) {
    header.base_timestamp += by_ms;
    header.max_timestamp += by_ms;
  };
  for (const std::size_t index : dated_entries_) {
    formats::Entry& entry = entries_[index];
    entry = entry_of_batch(formats::with_header(entry.payload, shift), entry.header.base_offset);
  }
}

}  // namespace wt::cluster::dump
