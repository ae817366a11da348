#include "sim/broker/shared_log.h"

#include <algorithm>
#include <utility>

#include "sim/faults/points.h"

namespace wt::broker {
namespace {

// Of one read, in which nobody else is served. A megabyte never has more.
constexpr std::int32_t kMostEntries = 16'384;

stream::ReadRequest to_request(std::int64_t offset, const LogReadLimits& limits) {
  stream::ReadRequest request;
  request.from = offset;
  if (limits.by_ordinal) request.coordinate = stream::Coordinate::kOrdinal;
  request.first_overflow =
      limits.first_may_overflow ? stream::FirstOverflow::kAllow : stream::FirstOverflow::kStrict;
  request.max_bytes = static_cast<std::int64_t>(limits.max_bytes);
  request.max_entries = kMostEntries;
  request.offset_limit = limits.upper_offset;
  return request;
}

LogRead to_read(stream::ReadResult result) {
  LogRead read;
  read.entries = std::move(result.entries);
  for (const formats::Entry& entry : read.entries) read.size_bytes += formats::kafka_size_bytes(entry);
  return read;
}

}  // namespace

SharedLog::SharedLog(stream::StreamStorage& storage, const stream::PartitionKey& key, std::string topic,
                     std::optional<stream::Profile> profile)
    : storage_(storage), key_(key), topic_(std::move(topic)), profile_(profile) {}

Task<Status> SharedLog::open(std::int32_t leader_epoch, DerivedState& state) {
  Status opened = co_await try_open(leader_epoch, state);
  // A newer leader may have freed what this one was reading. It then refuses the second try a session.
  if (opened.code() == StatusCode::kDataLoss) {
    state.clear();
    opened = co_await try_open(leader_epoch, state);
  }
  open_error_ = opened;
  co_return opened;
}

Task<Status> SharedLog::try_open(std::int32_t leader_epoch, DerivedState& state) {
  uncertain_ = {};
  stream::OpenRequest request;
  request.profile = profile_;
  request.key = key_;
  request.topic = topic_;
  request.authority = leader_epoch;
  StatusOr<stream::StreamPtr> opened = co_await storage_.open(request);
  if (!opened.ok()) co_return opened.status();
  const stream::StreamPtr stream = *opened;
  Status restored = co_await restore(*stream, state);
  if (!restored.ok()) co_return restored;
  checkpoint_end_ = state.end_offset();
  co_await storage_.at("open.checkpoint.loaded"_point, request);
  const stream::EntryVisitor visit = [&state](const formats::Entry& entry) {
    state.apply(entry);
    return ok_status();
  };
  Status scanned = co_await stream->scan(checkpoint_end_, visit);
  if (!scanned.ok()) co_return scanned;
  state.trim(stream->trim_offset());
  stream_ = stream;
  co_return ok_status();
}

// Without a checkpoint the entries tell everything, but only when all of them are there.
Task<Status> SharedLog::restore(stream::Stream& stream, DerivedState& state) {
  StatusOr<stream::Stream::Checkpoint> checkpoint = co_await stream.load_checkpoint();
  const bool restored = checkpoint.ok() && state.decode(checkpoint->state);
  if (!restored) state.clear();
  if (!checkpoint.ok() && checkpoint.status().code() != StatusCode::kNotFound) co_return checkpoint.status();
  const std::int64_t dense_start = stream.head().dense_start();
  if (!restored && dense_start > 0)
    co_return make_status(StatusCode::kDataLoss,
                          "a part of the log is gone, and there is no usable checkpoint");
  // The log may have been compacted after the checkpoint.
  const std::int64_t compacted_end = stream.head().compacted.end;
  if (compacted_end <= std::max(state.clean_end(), stream.trim_offset())) co_return ok_status();
  const StatusOr<Slice> known = co_await stream.load_compacted_state();
  if (!known.ok()) co_return known.status();
  CompactedState compacted;
  if (!compacted.decode(*known))
    co_return make_status(StatusCode::kDataLoss, "the state of the compacted log is damaged");
  state.replace_before(compacted);
  co_return ok_status();
}

Task<Status> SharedLog::save_checkpoint(const DerivedState& state) {
  const stream::StreamPtr stream = stream_;
  const std::int64_t end_offset = state.end_offset();
  SliceList bytes;
  bytes.push_back(state.encode());
  Status saved = co_await stream->save_checkpoint(end_offset, std::move(bytes));
  if (saved.ok()) checkpoint_end_ = std::max(checkpoint_end_, end_offset);
  co_return saved;
}

AppendResult SharedLog::to_result(const stream::AppendResult& appended) {
  AppendResult result;
  result.base_offset = appended.start;
  result.base_ordinal = appended.ordinal_start;
  uncertain_ = {};
  if (appended.ok()) {
    result.outcome = AppendOutcome::committed;
  } else if (appended.outcome != stream::AppendOutcome::kKnownNotCommitted) {
    // Committed, but what the profile requires is not complete yet: no success before it is.
    result.outcome = AppendOutcome::unknown;
    uncertain_ = appended.attempt;
  } else if (appended.status.code() == StatusCode::kFailedPrecondition) {
    result.outcome = AppendOutcome::fenced;
  }
  return result;
}

Task<AppendResult> SharedLog::append(const std::vector<formats::Entry>& entries) {
  const stream::StreamPtr stream = stream_;
  WT_INVARIANT(stream != nullptr, "partition.append.open", "a leader appends to a log that is not open");
  std::vector<formats::Entry> own = entries;
  const stream::AppendResult appended = co_await stream->append(std::move(own));
  co_return to_result(appended);
}

Task<AppendResult> SharedLog::settle() {
  const stream::StreamPtr stream = stream_;
  const stream::AppendResult resolved = co_await stream->resolve(uncertain_);
  co_return to_result(resolved);
}

bool SharedLog::read_cached(std::int64_t offset, const LogReadLimits& limits, LogRead& out) const {
  if (!stream_) return false;
  stream::ReadResult result;
  const stream::ReadRequest request = to_request(offset, limits);
  if (!stream_->read_cached(request, result) || result.outcome == stream::ReadOutcome::kTrimmed) return false;
  out = to_read(std::move(result));
  return true;
}

Task<StatusOr<LogRead>> SharedLog::read(std::int64_t offset, const LogReadLimits& limits) {
  if (!stream_) co_return make_status(StatusCode::kUnavailable, "the log is not open");
  const stream::StreamPtr stream = stream_;
  const stream::ReadRequest request = to_request(offset, limits);
  StatusOr<stream::ReadResult> result = co_await stream->read(request);
  if (!result.ok()) co_return result.status();
  if (result->outcome == stream::ReadOutcome::kTrimmed) {
    co_return make_status(StatusCode::kOutOfRange, "below the log start");
  }
  co_return to_read(std::move(*result));
}

// Entries below the offset are about to go: without a checkpoint behind them nobody could open the log.
Task<Status> SharedLog::keep(std::int64_t offset, const DerivedState& state) {
  if (checkpoint_end_ >= offset) co_return ok_status();
  Status saved = co_await save_checkpoint(state);
  co_return saved;
}

Task<Status> SharedLog::trim(std::int64_t new_start_offset, const DerivedState& state) {
  const stream::StreamPtr stream = stream_;
  Status kept = co_await keep(new_start_offset, state);
  if (!kept.ok()) co_return kept;
  Status trimmed = co_await stream->trim(new_start_offset);
  co_return trimmed;
}

Task<StatusOr<std::int64_t>> SharedLog::held_from() {
  const stream::StreamPtr stream = stream_;
  StatusOr<std::int64_t> held = co_await stream->held_from();
  co_return held;
}

Task<Status> SharedLog::seal() {
  const stream::StreamPtr stream = stream_;
  Status sealed = co_await stream->seal();
  co_return sealed;
}

Ordinals SharedLog::ordinals() const {
  if (!stream_) return {};
  return {stream_->id(), stream_->trim_ordinal(), stream_->ordinal_end()};
}

Task<Status> SharedLog::begin_copy() {
  const stream::StreamPtr stream = stream_;
  StatusOr<stream::CompactedCopy> begun = co_await stream->begin_copy();
  if (begun.ok() && stream == stream_) copy_ = std::make_shared<stream::CompactedCopy>(std::move(*begun));
  co_return begun.status();
}

Task<Status> SharedLog::write_copy(const std::vector<formats::Entry>& entries) {
  const stream::StreamPtr stream = stream_;
  const std::shared_ptr<stream::CompactedCopy> copy = copy_;
  Status written = co_await stream->write_copy(*copy, entries);
  co_return written;
}

Task<Status> SharedLog::activate_copy(const CompactedState& compacted, const DerivedState& state) {
  const stream::StreamPtr stream = stream_;
  const std::shared_ptr<stream::CompactedCopy> copy = copy_;
  Status kept = co_await keep(compacted.end, state);
  if (!kept.ok()) co_return kept;
  Status activated = co_await stream->activate_copy(*copy, compacted.encode());
  co_return activated;
}

void SharedLog::close() {
  if (stream_) stream_->stop();
}

}  // namespace wt::broker
