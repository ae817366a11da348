// The log of one partition as a file describes it, in the entries that will be appended.
//
// A log has no holes, so the offsets between two batches belong to a control batch, which every consumer
// skips. A batch ends at each gap, because some Pulsar clients deliver an empty message for a gap inside one.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include <set>
#include <string>
#include "sim/cluster/dump/lines.h"
#include "sim/cluster/dump/record_lines.h"
#include "sim/formats/records/entry.h"

namespace wt::cluster::dump {

// The batch was built here, so it needs no validation. A topic's limits apply to new records only.
formats::Entry entry_of_batch(Slice batch, std::int64_t base_offset);
// Appends the entries that cover the offsets from `begin` to before `end`.
void append_gap(std::vector<formats::Entry>& entries, std::int64_t begin, std::int64_t end);

class StagedLog {
 public:
  explicit StagedLog(std::int64_t first_line) : first_line_(first_line) {}

  // The errors of these four are sentences. A record without a timestamp gets `now_ms`.
  Status add(RecordLine& line, std::int64_t now_ms);
  Status add(const PulsarEntryLine& line);
  Status add(Numbered<PartitionLine> bounds);
  Status add(Numbered<SubscriptionLine> subscription);
  // Takes a whole log whose entries are as they were before a restart.
  Status restore(Numbered<PartitionLine> bounds, std::vector<formats::Entry> entries);
  // Call it after the last line. The error names a line.
  Status finish();
  // Moves the timestamps that the file has given to Kafka's records.
  void shift_timestamps(std::int64_t by_ms);

  std::int64_t first_line() const noexcept { return first_line_; }
  // Unless a line has named an offset, the records are appended wherever the log ends.
  bool has_offsets() const noexcept { return has_offsets_; }
  // The log that this one is loaded into must not end behind this offset.
  std::int64_t first_offset() const noexcept {
    return entries_.empty() ? next_offset_ : entries_.front().header.base_offset;
  }
  std::int64_t start_offset() const noexcept { return bounds_ ? bounds_->line.start_offset : first_offset(); }
  bool is_terminated() const noexcept { return bounds_ && bounds_->line.terminated.value_or(false); }
  std::vector<formats::Entry>& entries() noexcept { return entries_; }
  const std::vector<Numbered<SubscriptionLine>>& subscriptions() const noexcept { return subscriptions_; }

  std::int64_t record_count() const noexcept { return record_count_; }
  std::int64_t size_bytes() const noexcept { return size_bytes_; }
  // The beginnings of keys and values, and the headers, that look like the name of a schema.
  const std::set<std::string, std::less<>>& framings() const noexcept { return framings_; }
  struct Times {
    std::int64_t oldest_ms = 0;
    std::int64_t newest_ms = 0;
  };
  // These cover the timestamps that shift_timestamps() moves.
  const std::optional<Times>& times() const noexcept { return times_; }

 private:
  // The batch that takes the next record.
  struct OpenBatch {
    formats::BatchOptions options;
    std::int64_t base_offset = 0;
    bool is_dated = false;
  };

  bool is_transactional() const noexcept { return bounds_ && bounds_->line.in_transactions.value_or(false); }
  Status place(std::int64_t offset);
  void note_time(std::int64_t time_ms);
  void note_framings(const formats::NewRecord& record);
  void close_batch();
  void push(formats::Entry entry);

  std::int64_t first_line_;
  bool has_offsets_ = false;
  std::int64_t next_offset_ = 0;
  std::vector<formats::Entry> entries_;
  std::vector<std::size_t> dated_entries_;
  std::optional<OpenBatch> open_;
  formats::BatchBuilder builder_;
  std::optional<Numbered<PartitionLine>> bounds_;
  std::vector<Numbered<SubscriptionLine>> subscriptions_;
  std::int64_t record_count_ = 0;
  std::int64_t size_bytes_ = 0;
  std::optional<Times> times_;
  std::set<std::string, std::less<>> framings_;
};

}  // namespace wt::cluster::dump
