// The `batch` lines with which `serve --data` keeps a log exactly: its batches, their producers and epochs,
// Pulsar's entry ids, and what no consumer sees, such as markers and open transactions.
//
// A batch of committed records is rebuilt from the lines that follow it. Any other has its bytes in its line.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/cluster/dump/lines.h"
#include "sim/cluster/dump/record_lines.h"
#include "sim/formats/records/entry.h"

namespace wt::cluster::dump {

inline constexpr std::string_view kBatchType = "batch";

// `has_lines` says that lines with all of the entry's records follow.
// `start` has the line up to its first field of a batch.
void append_batch_line(std::string& text, const formats::Entry& entry, bool has_lines, bool has_entry_ids,
                       std::string_view start = R"({"type":"batch")");

// Rebuilds the entries of one log from offset 0 on. Its errors are sentences.
class SavedLog {
 public:
  explicit SavedLog(LogLine line) : line_(std::move(line)) {}

  Status add_batch(const json::object& fields);
  Status add(const RecordLine& line);
  Status add(const PulsarEntryLine& line);
  // These two take the changes since the save. Each first cuts the log back to where the change begins.
  Status change_bounds(const LogLine& bounds);
  Status append(const json::object& batch);
  StatusOr<std::vector<formats::Entry>> finish();
  LogLine& line() noexcept { return line_; }

 private:
  struct OpenBatch {
    formats::EntryHeader header;
    formats::BatchBuilder records;
    std::int64_t next_offset = 0;
    std::string bytes;
  };

  StatusOr<formats::Entry> build_batch();
  Status close_batch();
  Status cut_at(std::int64_t offset);
  // Covers what compaction or retention has removed before this place. An entry id of -1 is unknown.
  Status fill_to(std::int64_t offset, std::int64_t entry_id);

  LogLine line_;
  std::optional<OpenBatch> open_;
  std::vector<formats::Entry> entries_;
  std::int64_t next_offset_ = 0;
  std::int64_t next_entry_id_ = 0;
};

}  // namespace wt::cluster::dump
