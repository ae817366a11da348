// A partition log with one copy of the data on the stream storage.
#pragma once

#include "sim/broker/partition_log.h"
#include "sim/stream/storage.h"
#include "sim/stream/stream.h"

namespace wt::broker {

class SharedLog final : public PartitionLog {
 public:
  SharedLog(stream::StreamStorage& storage, const stream::PartitionKey& key, std::string topic,
            std::optional<stream::Profile> profile = std::nullopt);

  Task<Status> open(std::int32_t leader_epoch, DerivedState& state) override;
  Task<Status> save_checkpoint(const DerivedState& state) override;
  Task<AppendResult> append(const std::vector<formats::Entry>& entries) override;
  bool is_clear() const override { return stream_ != nullptr && stream_->is_clear(); }
  AppendResult append_now(std::span<formats::Entry> entries) override {
    return to_result(stream_->append_now(entries));
  }
  Task<AppendResult> settle() override;
  Task<StatusOr<LogRead>> read(std::int64_t offset, const LogReadLimits& limits) override;
  bool read_cached(std::int64_t offset, const LogReadLimits& limits, LogRead& out) const override;
  Task<Status> trim(std::int64_t new_start_offset, const DerivedState& state) override;
  Task<StatusOr<std::int64_t>> held_from() override;
  Task<Status> seal() override;
  bool is_sealed() const override { return stream_ != nullptr && stream_->is_sealed(); }
  Task<Status> begin_copy() override;
  Task<Status> write_copy(const std::vector<formats::Entry>& entries) override;
  Task<Status> activate_copy(const CompactedState& compacted, const DerivedState& state) override;
  void close() override;
  bool is_fenced() const override { return stream_ != nullptr && stream_->fenced(); }

  std::int64_t start_offset() const override { return stream_ ? stream_->trim_offset() : 0; }
  std::int64_t end_offset() const override { return stream_ ? stream_->committed_end() : 0; }
  Ordinals ordinals() const override;

  // Returns why the last attempt to open the log failed. It is OK after a success.
  const Status& open_error() const noexcept { return open_error_; }

 private:
  Task<Status> try_open(std::int32_t leader_epoch, DerivedState& state);
  Task<Status> keep(std::int64_t offset, const DerivedState& state);
  Task<Status> restore(stream::Stream& stream, DerivedState& state);
  AppendResult to_result(const stream::AppendResult& appended);

  stream::StreamStorage& storage_;
  stream::PartitionKey key_;
  std::string topic_;
  std::optional<stream::Profile> profile_;
  Status open_error_;
  stream::StreamPtr stream_;         // of the last open
  std::int64_t checkpoint_end_ = 0;  // of the newest checkpoint
  // That is being written. A cleaning of an earlier epoch may still be waiting for the storage with its own.
  std::shared_ptr<stream::CompactedCopy> copy_;
  stream::AppendAttemptId uncertain_;  // of the last append, when its outcome is unknown
};

}  // namespace wt::broker
