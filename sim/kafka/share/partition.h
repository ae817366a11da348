// One partition of one share group on the broker that leads it.
//
// Operations take turns, and each works on a copy of the window that counts once the coordinator has stored
// it. Acquisitions are not stored, so a new leader delivers locked records again. Locks expire when the next
// operation finds them overdue, and a waiting fetch wakes up for that.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "sim/kafka/share/settings.h"
#include "sim/kafka/share/state_service.h"
#include "sim/kafka/share/window.h"
#include "sim/kernel/sync.h"

namespace wt::kafka {

// What is left of a ShareFetch's limits.
struct ShareBudget {
  std::int64_t records = 0;
  std::int64_t bytes = 0;
  bool is_exact = false;  // Otherwise a batch is acquired whole even if it exceeds `records`.
  bool is_untouched = true;
};

struct ShareAcquisition {
  ErrorCode code = ErrorCode::kNone;
  SliceList records;
  std::vector<ShareWindow::Range> ranges;
};

class SharePartition {
 public:
  SharePartition(broker::Broker& broker, ShareStateService& states, ShareStateKey key)
      : broker_(broker), states_(states), key_(std::move(key)), lane_(broker.process()) {}

  // The next operation checks whether an administrator has reset the state.
  void recheck() noexcept { checked_ = false; }
  Task<ShareAcquisition> acquire(const std::string& member, const ShareSettings& settings,
                                 ShareBudget& budget);
  Task<ErrorCode> acknowledge(const std::string& member, const ShareSettings& settings,
                              const std::vector<Acknowledgement>& acknowledgements);
  Task<void> release(const std::string& member, const ShareSettings& settings);

  TimeNs next_expiry_ns() const { return window_.next_expiry_ns(); }
  // Those that wait here are told whenever the stored state changes.
  std::vector<broker::PartitionListener*> waiters;

 private:
  // Loads the state if necessary, and releases expired locks and those of `leaving`.
  Task<ErrorCode> prepare(const ShareSettings& settings, const std::string& leaving);
  Task<ErrorCode> load(const ShareSettings& settings);
  Task<std::int64_t> first_offset(const ShareSettings& settings);
  Task<ErrorCode> commit(const ShareWindow& next);
  bool take(const formats::Entry& entry, std::int64_t from, const ShareSettings& settings,
            const ShareWindow::Lock& lock, ShareBudget& budget, ShareAcquisition& acquisition);
  bool leads() const { return log_->check_leader(stored_.leader_epoch) == broker::Refusal::none; }
  ShareWindow::Lock lock_for(const std::string& member, const ShareSettings& settings) const;
  FaultSite site(const FaultPoint& point) const;

  broker::Broker& broker_;
  ShareStateService& states_;
  const ShareStateKey key_;
  Lane lane_;
  std::shared_ptr<broker::Partition> log_;
  bool checked_ = false;
  ShareStateValue stored_;  // Its epochs and sequence number are those of the last call.
  ShareWindow window_;
};

}  // namespace wt::kafka
