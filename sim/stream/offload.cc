// The write-ahead log on bookies, and the copying of its committed entries to the object store.
//
// A copy has the key and the bytes of its entry. It counts once the head's `offloaded_end` has passed it, and
// only then may the bookies delete the entry.
#include <algorithm>
#include <utility>

#include "sim/faults/points.h"
#include "sim/ledgers/client.h"
#include "sim/stream/attempt.h"
#include "sim/stream/collect.h"
#include "sim/stream/profiles.h"

namespace wt::stream {
namespace {

constexpr std::int32_t kMaxOffloadBackoffShift = 6;

}  // namespace

Task<StatusOr<objects::GetResponse>> Stream::read_ledger(const CommitRecord& commit) {
  const ledgers::LedgerClient::CopyCheck is_sound = [&commit](const objects::GetResponse& copy) {
    return decode_wal_slice(copy.bytes, commit.target.slice, commit.attempt).ok();
  };
  StatusOr<objects::GetResponse> entry = co_await context_.ledgers->get(object_of(commit), is_sound);
  if (entry.ok() || !offloads(head_.profile)) co_return entry;
  // The entry may have been offloaded and deleted meanwhile, perhaps by a new leader.
  StatusOr<objects::GetResponse> copy = co_await objects_.get(object_of(commit));
  if (copy.status().code() == StatusCode::kNotFound) co_return entry;
  co_return copy;
}

// `latest` is the append that the caller has just committed, whose bytes need not be read back. A caller that
// passes one holds the partition's mutex.
Task<Status> Stream::offload(const Attempt* latest) {
  const std::int64_t end = head_.committed_end;
  const std::int64_t end_bytes = head_.cumulative_size_bytes;
  if (head_.offloaded_end >= end) co_return ok_status();
  for (std::int64_t position = std::max(head_.offloaded_end, head_.dense_start()); position < end;) {
    if (latest != nullptr && latest->commit.start == position) {
      Status copied = co_await copy_entry(latest->commit, latest->wal.bytes);
      if (!copied.ok()) co_return copied;
      break;
    }
    StatusOr<std::vector<CommitRecord>> commits =
        co_await load_index(position, end, context_.limits.index_page);
    if (!commits.ok()) co_return commits.status();
    for (const CommitRecord& commit : *commits) {
      if (commit.start >= end) break;
      StatusOr<objects::GetResponse> entry = co_await read_ledger(commit);
      if (!entry.ok()) co_return entry.status();
      Status copied = co_await copy_entry(commit, entry->bytes);
      if (!copied.ok()) co_return copied;
      position = commit.end;
    }
  }
  co_await at("offload.copied"_point);
  // An append whose outcome is unknown relies on nobody else in this session moving the head.
  Lane::Guard lane;
  if (latest == nullptr) lane = co_await lane_.acquire();
  const HeadChange change = [end, end_bytes](StreamHead& head) {
    if (head.offloaded_end >= end) return false;
    head.offloaded_end = end;
    head.offloaded_size_bytes = end_bytes;
    return true;
  };
  Status published = co_await change_head(change);
  if (!published.ok()) co_return published;
  lane.release();
  process().trace("offload.published"_label, keys_.stream(), end);
  co_await at("offload.published"_point);
  collect_soon();
  co_return ok_status();
}

Task<Status> Stream::copy_entry(const CommitRecord& commit, const SliceList& bytes) {
  if (!writable()) co_return make_status(StatusCode::kFailedPrecondition, "this broker may not offload");
  SliceList own = bytes;
  StatusOr<objects::PutResponse> put =
      co_await objects_.put(object_of(commit), std::move(own), commit.target.checksum);
  if (writable()) co_return put.status();
  // If the stream was deleted during the call, nobody else would delete this copy.
  const Status fresh = co_await refresh();
  if (fresh.code() == StatusCode::kNotFound) {
    StatusOr<objects::DeleteResponse> erased = co_await objects_.erase(object_of(commit));
    if (!erased.ok()) co_return erased.status();
  }
  co_return make_status(StatusCode::kFailedPrecondition, "the right to offload was lost meanwhile");
}

void Stream::offload_soon() {
  if (offloading_ || !writable() || !process().alive()) return;
  offloading_ = true;
  process().spawn(keep_offloading(shared_from_this()));
}

Task<void> Stream::keep_offloading(std::shared_ptr<Stream> stream) {
  Stream& self = *stream;
  std::int32_t failures = 0;
  while (self.writable() && self.head_.offloaded_end < self.head_.committed_end) {
    const Status offloaded = co_await self.offload(nullptr);
    if (offloaded.ok()) {
      failures = 0;
      continue;
    }
    const DurationNs backoff_ns = self.context_.limits.recovery_backoff_ns << failures;
    failures = std::min(failures + 1, kMaxOffloadBackoffShift);
    co_await self.process().back_off(backoff_ns);
  }
  self.offloading_ = false;
  self.collect_soon();
}

// Every kind of garbage is tried, so that one dead bookie does not keep the other stores from being freed.
Task<Status> Stream::free_with_ledgers() {
  const StreamHead head = head_;
  Status failure;
  if (!late_retirements_.empty()) {
    const StreamKeys::AttemptAt late = late_retirements_.back();
    late_retirements_.pop_back();
    failure = co_await free_attempt(late.attempt, late.start);
    if (!failure.ok()) late_retirements_.push_back(late);
  }
  if (!unsettled_from_.empty()) {
    const AppendAttemptId mine(keys_.stream(), session_.epoch, 0);
    const Status freed =
        co_await erase_all(process(), *context_.ledgers, unsettled_from_, keys_.wal_object(mine));
    if (freed.ok()) unsettled_from_.clear();
    failure.Update(freed);
  }
  const std::int64_t kept_from = std::max(head.offloaded_end, head.dense_start());
  if (ledgers_freed_below_ < kept_from) {
    const Status freed = co_await free_ledgers(kept_from);
    if (freed.ok()) ledgers_freed_below_ = kept_from;
    failure.Update(freed);
  }
  if (freed_below_ < head.trim_offset || freed_for_ != head.compacted) {
    const Status freed = co_await free_released();
    failure.Update(freed);
  }
  co_return failure;
}

Task<Status> Stream::free_ledgers(std::int64_t kept_from) {
  AppendAttemptId first = head_.last_commit;
  ++first.sequence;
  if (kept_from < head_.committed_end) {
    StatusOr<std::vector<CommitRecord>> kept = co_await load_index(kept_from, head_.committed_end, 1);
    if (!kept.ok()) co_return kept.status();
    first = kept->front().attempt;
  }
  Status erased =
      co_await erase_all(process(), *context_.ledgers, keys_.wal_prefix(), keys_.wal_object(first));
  co_return erased;
}

}  // namespace wt::stream
