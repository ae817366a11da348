// The states of the records of one partition in one share group, from its start offset to the end of the last
// batch from which a record was delivered. It is a state machine without input or output.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/kafka/share/state.h"
#include "sim/kernel/time.h"

namespace wt::kafka {

// The values are those of the protocol.
enum class AcknowledgeType : std::int8_t { gap, accept, release, reject, renew };

struct Acknowledgement {
  std::int64_t first_offset = 0;
  std::int64_t last_offset = 0;
  std::vector<std::int8_t> types;  // one for all offsets, or one for each
};

// Whether the ranges ascend and have valid types. As in Kafka, one may begin at the last offset of another.
bool are_well_formed(const std::vector<Acknowledgement>& acknowledgements, bool may_renew);

class ShareWindow {
 public:
  struct Lock {
    std::string member;
    TimeNs until_ns = 0;
  };
  // Consecutive records in one state.
  struct Run {
    std::int64_t last_offset = 0;
    RecordState state = RecordState::available;
    std::int16_t delivery_count = 0;
    // The range in which the records were first acquired. Kafka delivers them again by these ranges.
    std::int64_t batch_first = 0;
    std::int64_t batch_last = 0;
    Lock lock;
    bool is_rejected = false;
  };
  using Runs = std::map<std::int64_t, Run>;  // by first offset
  struct Range {
    std::int64_t first_offset = 0;
    std::int64_t last_offset = 0;
    std::int16_t delivery_count = 0;
  };
  // Records that wait for their dead letters.
  struct DeadRange : Range {
    bool is_rejected = false;  // Otherwise they have reached the delivery limit.
  };
  struct LogBatch {
    std::int64_t first_offset = 0;
    std::int64_t last_offset = 0;
    bool is_deliverable = true;  // Aborted batches and gaps are not.
  };
  struct Demand {
    std::int64_t max_records = 0;
    bool is_exact = false;  // Otherwise a batch is acquired whole even if it exceeds `max_records`.
    std::int64_t batch_size =
        0;  // New records are divided into ranges of at least this size. 0 means one range.
    std::int64_t max_locks = 0;  // The window grows only while it is smaller than this.
    std::int32_t delivery_limit = 0;
    Lock lock;
  };

  ShareWindow() = default;
  explicit ShareWindow(const ShareState& state);
  // Locks are not durable, so a locked record is stored as it was before this delivery.
  void store(ShareState& state) const;

  std::int64_t start_offset() const { return runs_.empty() ? end_ : runs_.begin()->first; }
  std::int64_t end_offset() const noexcept { return end_; }
  const Runs& runs() const noexcept { return runs_; }
  // Returns the first available record, or else the end offset.
  std::int64_t next_available() const;
  // Whether a record could be acquired if the log had it.
  bool has_room(std::int64_t max_locks) const {
    return next_available() < end_ || end_ - start_offset() < max_locks;
  }
  TimeNs next_expiry_ns() const;

  // `log` is what a read at `from` has returned, and `from` is at most the end offset.
  std::vector<Range> acquire(std::int64_t from, std::span<const LogBatch> log, const Demand& demand);
  // Forgets the records that the log has deleted.
  void trim(std::int64_t log_start_offset);
  // The acknowledgements must be well formed. After an error the window is partly changed, so use a copy.
  ErrorCode acknowledge(const std::vector<Acknowledgement>& acknowledgements, const Lock& lock,
                        std::int32_t delivery_limit);
  // Releases the locks that have expired and those of `member`, and returns whether there were any.
  bool release(TimeNs now_ns, std::string_view member, std::int32_t delivery_limit);

  // While this is set, a record that is rejected or reaches the delivery limit becomes `archiving`.
  void set_dead_letters(bool wanted) noexcept { wants_dead_letters_ = wanted; }
  std::vector<DeadRange> dead_ranges(std::int32_t delivery_limit) const;
  void finish_archiving(const DeadRange& range);

 private:
  RecordState given_up() const noexcept {
    return wants_dead_letters_ ? RecordState::archiving : RecordState::archived;
  }
  void unlock(Run& run, std::int32_t delivery_limit) const;
  // Makes a run begin at the offset, and returns the first run from there on.
  Runs::iterator split(std::int64_t offset);
  void archive(std::int64_t first, std::int64_t last);
  void grow(std::int64_t last, RecordState state);
  bool acquire_again(std::int64_t last, const Demand& demand, std::int64_t& left,
                     std::vector<Range>& acquired);
  void acquire_new(std::span<const LogBatch> log, const Demand& demand, std::int64_t left,
                   std::vector<Range>& acquired);
  bool apply(std::int64_t first, std::int64_t last, AcknowledgeType type, const Lock& lock,
             std::int32_t delivery_limit);
  void drop_finished();

  Runs runs_;  // They cover the window without a gap, and the first is not finished.
  std::int64_t end_ = -1;
  bool wants_dead_letters_ = false;
};

}  // namespace wt::kafka
