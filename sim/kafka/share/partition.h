// One partition of one share group on the broker that leads it.
//
// Operations take turns. An acknowledgement counts once the share coordinator has stored it. Acquisitions are
// not stored, so a new leader delivers locked records again.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "sim/kafka/groups/share/settings.h"
#include "sim/kafka/share/coordinator.h"
#include "sim/kafka/share/dead_letters.h"
#include "sim/kafka/share/window.h"
#include "sim/kernel/sync.h"

namespace wt::kafka {

// What is left of a ShareFetch's limits.
struct ShareBudget {
  std::int64_t records = 0;
  std::int64_t bytes = 0;
  std::int64_t batch_size = 0;
  bool is_exact = false;  // Otherwise a batch is acquired whole even if it exceeds `records`.
  bool is_untouched = true;
};

struct ShareAcquisition {
  ErrorCode code = ErrorCode::kNone;
  SliceList records;
  std::vector<ShareWindow::Range> ranges;
};

class SharePartition : public std::enable_shared_from_this<SharePartition> {
 public:
  SharePartition(broker::Broker& broker, ShareCoordinator& coordinator, DeadLetterQueues& dead_letters,
                 const GroupCoordinatorOptions& options, ShareStateKey key);
  SharePartition(const SharePartition&) = delete;
  SharePartition& operator=(const SharePartition&) = delete;
  ~SharePartition();

  // The next operation checks whether an administrator has reset the state.
  void recheck() noexcept { checked_ = false; }
  Task<ShareAcquisition> acquire(const std::string& member, const ShareSettings& settings,
                                 ShareBudget& budget);
  // The size of the log from the first record that could be acquired.
  std::int64_t available_bytes(const ShareSettings& settings) const;
  Task<ErrorCode> acknowledge(const std::string& member, const ShareSettings& settings,
                              const std::vector<Acknowledgement>& acknowledgements);
  // Releases the member's locks and those that have expired.
  Task<void> release(std::string member, std::shared_ptr<SharePartition> self);

  // Returns null unless this broker leads the partition and has loaded this epoch of its state.
  const ShareWindow* window(std::int32_t state_epoch) const {
    return leads() && stored_.state_epoch == state_epoch ? &window_ : nullptr;
  }
  // Whether a new object could take its place. It would not know the locks, and would use the number of an
  // unconfirmed write again.
  bool is_idle() const { return !leads() || (!in_doubt_ && window_.next_expiry_ns() == kNever_ns); }

  // Those that wait here are told whenever records may have become available.
  std::vector<broker::PartitionListener*> waiters;

 private:
  // Loads the state if necessary, and releases expired locks.
  Task<ErrorCode> prepare(const ShareSettings& settings);
  Task<ErrorCode> load(const ShareSettings& settings);
  Task<std::int64_t> first_offset(const ShareSettings& settings);
  Task<ErrorCode> commit(const ShareWindow& next);
  Task<void> end_locks(const std::string& member, const ShareSettings& settings);
  Task<void> read_and_acquire(const std::string& member, const ShareSettings& settings, ShareBudget& budget,
                              ShareAcquisition& acquisition);
  void start_archiving(const ShareSettings& settings);
  Task<void> archive(std::shared_ptr<SharePartition> self);
  Task<void> pass(const FaultPoint& point);
  void wake_waiters();
  void arm_timer();
  static void on_timer(void* partition, std::uint64_t);
  bool leads() const {
    return log_ != nullptr && stored_.leader_epoch >= 0 &&
           log_->check_leader(stored_.leader_epoch) == broker::Refusal::none;
  }
  std::int64_t upper_offset(const ShareSettings& settings) const {
    return settings.read_committed ? log_->last_stable_offset() : log_->high_watermark();
  }
  ShareWindow::Lock lock_for(const std::string& member, const ShareSettings& settings) const;

  broker::Broker& broker_;
  Process& process_;
  ShareCoordinator& coordinator_;
  DeadLetterQueues& dead_letters_;
  const GroupCoordinatorOptions& options_;
  const ShareStateKey key_;
  Lane lane_;
  std::shared_ptr<broker::Partition> log_;
  bool checked_ = false;
  bool is_archiving_ = false;
  bool in_doubt_ = false;  // The last write failed, and may still be carried out.
  ShareState stored_;      // as it was last read or written
  ShareWindow window_;
  EventId timer_;
  TimeNs timer_ns_ = kNever_ns;
};

}  // namespace wt::kafka
