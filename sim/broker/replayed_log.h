// Follows and writes one partition of an internal topic, for a coordinator whose state is that log.
//
// When the broker comes to lead the partition the log is read from its start; then the coordinator may serve.
// What is appended, by the coordinator or by others, is read on in its order. After a write whose outcome is
// unknown, the log is not ready until the storage has settled it and the log has said what happened. When the
// broker loses the partition all this ends for good: under a later leader epoch there is another object.
#pragma once

#include <cstdint>
#include <memory>

#include "sim/broker/partition.h"
#include "sim/formats/records/record.h"

namespace wt::broker {

// Where a record stands in the log.
struct RecordPlace {
  std::int64_t offset = -1;
  std::int64_t timestamp_ms = -1;
  std::int64_t producer_id = -1;  // of a transaction; -1: a plain record
  std::int16_t producer_epoch = -1;
};

enum class WriteOutcome : std::uint8_t {
  written,   // The records are committed.
  rejected,  // This follower will never be told the records.
  unknown,   // The writer must not report success, but recover() may still find the records in the log.
};

struct WriteResult {
  WriteOutcome outcome = WriteOutcome::written;
  Refusal refusal = Refusal::none;
  std::int64_t base_offset = -1;
};

// The coordinator. Told in the order of the log.
class LogFollower {
 public:
  virtual ~LogFollower() = default;
  // The broker now leads the partition. The follower must run load() in a task that keeps it alive.
  virtual void on_opened() = 0;
  virtual void on_record(const formats::RecordView& record, const RecordPlace& place) = 0;
  // A marker has committed or aborted this producer's transaction.
  virtual void on_marker(std::int64_t /*producer_id*/, bool /*commit*/) {}
  // The log is ready and has records that catch_up() has not passed on yet.
  virtual void on_appended() {}
  // Nothing happens here any more.
  virtual void on_stopped() = 0;
};

class ReplayedLog final : public PartitionListener {
 public:
  enum class State : std::uint8_t {
    opening,  // the broker does not lead the partition yet
    loading,  // the log is read
    ready,
    recovering,  // a write of unknown outcome is settled, then the log is read on
    stopped,     // somebody else's
  };

  // The follower owns this object.
  ReplayedLog(Process& process, std::shared_ptr<Partition> partition, LogFollower& follower);
  ~ReplayedLog() override;
  // Call this once, when the follower can receive its callbacks.
  void start() { follow(); }
  void stop();

  State state() const noexcept { return state_; }
  bool ready() const noexcept { return state_ == State::ready; }
  bool loaded() const noexcept { return ready() || state_ == State::recovering; }
  bool stopped() const noexcept { return state_ == State::stopped; }
  std::int32_t leader_epoch() const noexcept { return epoch_; }
  const Partition& partition() const noexcept { return *partition_; }
  // The end of the records that the follower has applied.
  std::int64_t applied_offset() const noexcept { return applied_; }

  // Reads the whole log and becomes ready. Returns false if the log was stopped meanwhile.
  Task<bool> load();

  // Appends one batch and waits for all in-sync replicas. Its records are told to the follower by catch_up().
  // Each unknown outcome must be followed by one call of recover(), unless the log has stopped.
  Task<WriteResult> write(const Slice& batch, const AdmissionOptions& options);
  // Waits until the storage knows the outcome, and reads on. The log is ready again once no other outcome is
  // unknown. Returns false if the log was stopped meanwhile.
  Task<bool> recover();
  // Lets a follower apply the `count` records that it has appended at `base_offset` without reading them
  // back. Returns false, and changes nothing, if unread records precede them.
  bool skip_own(std::int64_t base_offset, std::int64_t count);
  // Reads up to the end of the log. False when it was stopped meanwhile.
  Task<bool> catch_up();

  void on_partition_changed(const PartitionChange&) override { follow(); }

 private:
  void follow();
  std::int64_t readable_end() const;
  void replay(const formats::Entry& entry);
  void replay_records(const formats::BatchHeader& header, std::span<const std::uint8_t> records,
                      std::int64_t base_offset);

  Process& process_;
  const std::shared_ptr<Partition> partition_;
  LogFollower& follower_;
  const std::int32_t epoch_;
  State state_ = State::opening;
  std::int64_t applied_ = 0;  // end of what the follower has been told
  std::int32_t unknown_writes_ = 0;
};

}  // namespace wt::broker
