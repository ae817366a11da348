// The log under a partition, whatever its kind.
//
// A broker appends, reads and trims through this; it never asks how many copies there are or where.
// `SharedLog` puts one copy on the stream storage; a replicated log is a cluster of its own kind.
#pragma once

#include <cstdint>
#include <limits>
#include <span>
#include <vector>

#include "sim/broker/derived_state.h"
#include "sim/formats/records/entry.h"
#include "sim/kernel/status.h"
#include "sim/kernel/task.h"

namespace wt::broker {

enum class AppendOutcome : std::uint8_t {
  committed,
  not_committed,  // proven; the same records may be appended again
  unknown,        // may have committed: settle() before anything else is appended
  fenced,         // somebody else is the writer now; nothing was appended
};

struct AppendResult {
  AppendOutcome outcome = AppendOutcome::not_committed;
  std::int64_t base_offset = -1;
  std::int64_t base_ordinal = -1;
};

// The log as Pulsar counts it: under the number of its stream, which no other log ever has, entries from
// `start` on, the next one at `end`.
struct Ordinals {
  std::uint32_t stream = 0;
  std::int64_t start = 0;
  std::int64_t end = 0;
};

struct LogRead {
  // In order; the first one holds the offset asked for, or is the next one where that was compacted away.
  std::vector<formats::Entry> entries;
  std::size_t size_bytes = 0;  // as a Kafka consumer gets them
};

struct LogReadLimits {
  std::int64_t upper_offset = 0;  // entries must begin below it
  std::size_t max_bytes = 0;
  bool first_may_overflow = false;  // one entry larger than max_bytes is returned all the same
  bool by_ordinal = false;          // the position to read from is an ordinal
};

class PartitionLog {
 public:
  virtual ~PartitionLog() = default;

  // Becomes the writer under this leader epoch, fencing every older one, and makes `state` that of the whole
  // log: from the newest checkpoint and the entries behind it, else from all entries. Unavailable: try again.
  // FailedPrecondition: a newer leader epoch is the writer. DataLoss: the log was trimmed, and nothing tells
  // any more what was known before.
  virtual Task<Status> open(std::int32_t leader_epoch, DerivedState& state) = 0;
  // Keeps the state as it is now, for a later open.
  virtual Task<Status> save_checkpoint(const DerivedState& state) = 0;
  // Appends the entries at the end, all or none; the result tells where the first one begins. One append at a
  // time.
  virtual Task<AppendResult> append(const std::vector<formats::Entry>& entries) = 0;
  // Whether nothing could come between the steps of an append that begins now.
  virtual bool is_clear() const { return false; }
  // Then the same append in this call; its outcome is known.
  virtual AppendResult append_now(std::span<formats::Entry> /*entries*/) { return {}; }
  // After `unknown`: waits until the outcome of that append is proven. Never `unknown` again unless
  // the services stay unreachable; call again then.
  virtual Task<AppendResult> settle() = 0;
  // OutOfRange: below the log start or beyond the end. An empty read at the end.
  virtual Task<StatusOr<LogRead>> read(std::int64_t offset, const LogReadLimits& limits) = 0;
  // The same without a coroutine, when the answer is in memory; false, and `out` untouched, when not.
  virtual bool read_cached(std::int64_t offset, const LogReadLimits& limits, LogRead& out) const = 0;
  // Moves the log start forward; idempotent. The state is kept first where a later open would miss what the
  // entries told that go now.
  virtual Task<Status> trim(std::int64_t new_start_offset, const DerivedState& state) = 0;
  // Retention has let go of the segments that end at or before the offset, whose entries are trimmed.
  virtual void trim_segments(std::int64_t /*offset*/) {}

  // Where the first entry begins that somebody still holds on to, whoever may be connected. What is before it
  // may go.
  virtual Task<StatusOr<std::int64_t>> held_from() { co_return std::numeric_limits<std::int64_t>::max(); }
  // Nothing is appended any more, by no later leader either.
  virtual Task<Status> seal() { co_return make_status(StatusCode::kUnimplemented, "this log has no end"); }
  virtual bool is_sealed() const { return false; }

  // --- compaction: one copy at a time is written beside the log, then takes its place ---
  virtual Task<Status> begin_copy() = 0;
  // The next entries that stay, with their offsets.
  virtual Task<Status> write_copy(const std::vector<formats::Entry>& entries) = 0;
  // The copy takes the place of everything below its end, where its last entry ends. `state` is that of the
  // log as it was, and kept first where a later open would miss what the entries told that go.
  virtual Task<Status> activate_copy(const CompactedState& compacted, const DerivedState& state) = 0;

  // No longer the writer. Late completions of what is in flight can publish nothing.
  virtual void close() = 0;
  // Whether the log has seen that a later leader has taken it.
  virtual bool is_fenced() const { return false; }

  virtual std::int64_t start_offset() const = 0;
  virtual std::int64_t end_offset() const = 0;
  virtual Ordinals ordinals() const { return {}; }
};

}  // namespace wt::broker
