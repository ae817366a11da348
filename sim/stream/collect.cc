// Frees what a stream has let go: aborted attempts, everything before its start, and what was compacted.
//
// There is no journal of it: what is to be freed follows from the head, so whoever holds the session goes on
// where another one stopped. Nobody needs what is freed: reads and searches of the chain of commits end at
// the start of the stream or of what is not compacted, and an attempt that is proven uncommitted is never
// published.
#include "sim/stream/collect.h"

#include <algorithm>
#include <utility>

#include "sim/stream/attempt.h"
#include "sim/stream/profiles.h"

namespace wt::stream {
namespace {

constexpr std::int32_t kMaxCollectBackoffShift = 6;
// More than these are left to the next session.
constexpr std::size_t kMaxLateRetirements = 1024;

}  // namespace

// Takes back what an attempt has left that is proven uncommitted.
Task<void> Stream::retire(AppendAttemptId attempt, std::int64_t start) {
  process().trace("append.retired"_label, attempt.stream, start, attempt.sequence);
  // Deleting from bookies waits for the slowest of them, so the collector does it.
  if (context_.ledgers == nullptr) {
    const Status freed = co_await free_attempt(attempt, start);
    if (freed.ok()) co_return;
  }
  if (late_retirements_.size() >= kMaxLateRetirements) co_return;
  late_retirements_.push_back({attempt, start});
  collect_soon();
}

// The evidence goes last: while it is there, a later session knows what is left to do.
Task<Status> Stream::free_attempt(AppendAttemptId attempt, std::int64_t start) {
  const std::string key = keys_.wal_object(attempt);
  if (context_.ledgers != nullptr) {
    Status deleted = co_await erase_all(process(), *context_.ledgers, key, end_of(key));
    if (!deleted.ok()) co_return deleted;
  } else {
    StatusOr<objects::DeleteResponse> deleted = co_await objects_.erase(key);
    if (!deleted.ok()) co_return deleted.status();
  }
  metadata::Operations operations;
  operations.push_back(metadata::Operation::erase(keys_.commit(attempt, start), metadata::kAny));
  operations.push_back(metadata::Operation::erase(keys_.protection(attempt, start), metadata::kAny));
  StatusOr<metadata::WriteResponse> erased = co_await metadata_.multi(std::move(operations));
  co_return erased.status();
}

// One task at a time.
void Stream::collect_soon() {
  if (collecting_ || !has_garbage() || !writable() || !process().alive()) return;
  collecting_ = true;
  process().spawn(collect(shared_from_this()));
}

Task<void> Stream::collect(std::shared_ptr<Stream> stream) {
  Stream& self = *stream;
  std::int32_t failures = 0;
  while (self.writable() && self.has_garbage()) {
    Status freed = co_await self.free_some();
    if (freed.ok()) {
      failures = 0;
      continue;
    }
    const DurationNs backoff_ns = self.context_.limits.recovery_backoff_ns
                                  << std::min(failures, kMaxCollectBackoffShift);
    ++failures;
    co_await self.process().back_off(backoff_ns);
  }
  self.collecting_ = false;
}

Task<Status> Stream::free_some() {
  if (context_.ledgers != nullptr) {
    Status freed = co_await free_with_ledgers();
    co_return freed;
  }
  if (!late_retirements_.empty()) {
    const StreamKeys::AttemptAt late = late_retirements_.back();
    late_retirements_.pop_back();
    Status freed = co_await free_attempt(late.attempt, late.start);
    if (!freed.ok()) late_retirements_.push_back(late);
    co_return freed;
  }
  Status freed = co_await free_released();
  co_return freed;
}

// Frees what was trimmed or compacted.
Task<Status> Stream::free_released() {
  const std::int64_t trim_offset = head_.trim_offset;
  const CompactedRef compacted = head_.compacted;
  Status freed = co_await free_dense(head_.dense_start());
  if (freed.ok() && compacted.end > 0) freed = co_await free_compacted(compacted, trim_offset);
  if (freed.ok()) {
    freed_below_ = trim_offset;
    freed_for_ = compacted;
  }
  co_return freed;
}

// Everything below the first commit that stays. Attempts are numbered in the order in which they can commit,
// so that what lies below its number is freed or was never committed.
Task<Status> Stream::free_dense(std::int64_t kept_from) {
  std::int64_t start = head_.committed_end;
  AppendAttemptId first = head_.last_commit;
  ++first.sequence;
  if (kept_from < start) {
    StatusOr<std::vector<CommitRecord>> kept = co_await load_index(kept_from, start, 1);
    if (!kept.ok()) co_return kept.status();
    start = kept->front().start;
    first = kept->front().attempt;
  }
  // Commits first: from them a reader would write the index again.
  Status erased = co_await erase_all(process(), metadata_, keys_.commit_prefix(), keys_.commits_from(start));
  if (!erased.ok()) co_return erased;
  erased = co_await erase_all(process(), metadata_, keys_.index_prefix(), keys_.index(kept_from + 1));
  if (!erased.ok()) co_return erased;
  erased = co_await erase_all(process(), metadata_, keys_.protection_prefix(), keys_.protections_from(start));
  if (!erased.ok()) co_return erased;
  if (context_.ledgers == nullptr || offloads(head_.profile))
    erased = co_await erase_all(process(), objects_, keys_.wal_prefix(), keys_.wal_object(first));
  if (erased.ok()) process().trace("stream.freed"_label, keys_.stream(), kept_from);
  co_return erased;
}

}  // namespace wt::stream
