// What is kept of one settled append (rows.h). A log of single records is mostly these, so they are small.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "sim/metadata/store.h"
#include "sim/stream/types.h"

namespace wt::stream {

// The numbers of an append that do not follow from its entries.
struct CommitNumbers {
  AppendAttemptId attempt;
  AppendAttemptId previous;
  std::int64_t previous_start = -1;
  std::int64_t cumulative_size_bytes = 0;
  std::int64_t commit_version = 0;
  metadata::Version version = 0;  // This is the index record's. The commit's is two less.

  friend bool operator==(const CommitNumbers&, const CommitNumbers&) = default;
};

// Appends that follow each other in one session share a run, and keep only their distance from its first one.
struct CommitRun {
  CommitNumbers first;
  std::vector<formats::Entry> others;  // Only the first append of a run may have more than one entry.
};

class CommitRow {
 public:
  formats::Entry entry;

  // Makes this the first append of the run.
  void begin(CommitRun& run) noexcept {
    run_ = &run;
    step_ = 0;
  }
  // Makes this a later append of the run. Returns false if the numbers cannot be expressed that way.
  bool join(CommitRun& run, const CommitNumbers& wanted) noexcept {
    const CommitNumbers& first = run.first;
    run_ = &run;
    step_ = static_cast<std::uint8_t>(wanted.attempt.sequence - first.attempt.sequence);
    previous_records_ = static_cast<std::uint16_t>(entry.header.base_offset - wanted.previous_start);
    added_bytes_ = static_cast<std::uint16_t>(wanted.cumulative_size_bytes - first.cumulative_size_bytes);
    added_versions_ = static_cast<std::uint16_t>(wanted.version - first.version);
    return step_ > 0 && numbers() == wanted;
  }

  const CommitRun* run() const noexcept { return run_; }
  CommitNumbers numbers() const noexcept {
    CommitNumbers own = run_->first;
    if (step_ == 0) return own;
    own.attempt.sequence += step_;
    own.previous = own.attempt;
    --own.previous.sequence;
    own.previous_start = entry.header.base_offset - previous_records_;
    own.cumulative_size_bytes += added_bytes_;
    own.commit_version += step_;
    own.version += added_versions_;
    return own;
  }
  // The entries that were appended with the first one.
  std::span<const formats::Entry> others() const noexcept {
    return step_ == 0 ? std::span<const formats::Entry>(run_->others) : std::span<const formats::Entry>();
  }
  const formats::Entry& last() const noexcept { return others().empty() ? entry : others().back(); }
  void drop_payloads() noexcept {
    entry.payload = {};
    if (step_ == 0) run_->others = std::vector<formats::Entry>();
  }

 private:
  CommitRun* run_ = nullptr;
  std::uint16_t previous_records_ = 0;
  std::uint16_t added_bytes_ = 0;
  std::uint16_t added_versions_ = 0;
  std::uint8_t step_ = 0;

 public:
  std::uint8_t parts = 0;  // It says what is still here (CommitRows::Part). A row without any is dead.
};
static_assert(sizeof(CommitRow) <= sizeof(formats::Entry) + 16);

}  // namespace wt::stream
