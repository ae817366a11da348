// When services count as idle.
#pragma once

#include <algorithm>
#include <functional>
#include <string>

#include "harness/process/services/run_length.h"
#include "sim/kernel/time.h"

namespace wt::harness::process {

inline constexpr DurationNs kConditionInterval_ns = 100 * kMillisecond_ns;

// Lets services work until they are idle. `Services` has now(), sleep_until(), raise_failure(),
// note_activity(), last_activity_ns() and has_stalled_instance().
template <class Services>
class Settling {
 public:
  // `unfinished_work` returns a sentence, or nothing.
  Settling(Services& services, DurationNs quiet_ns, std::function<std::string()> unfinished_work)
      : services_(services), quiet_ns_(quiet_ns), unfinished_work_(std::move(unfinished_work)) {}

  // The faults last until the services are idle or stuck. Returns why they never become idle, or nothing.
  std::string settle(const std::function<void()>& heal) {
    const bool was_idle = run_until_idle(RunLength::kStuckAfter_ns);
    const TimeNs healed_from_ns = services_.now();
    heal();
    if ((was_idle && services_.now() == healed_from_ns) || run_until_idle(RunLength::kLongestWait_ns))
      return "";
    const std::string work = unfinished_work_();
    return "The services are still not idle ten minutes after the last fault. " +
           (work.empty() ? "They keep writing, reading or restarting." : work);
  }

 private:
  static constexpr DurationNs kIdleCheckInterval_ns = kSecond_ns;

  // Returns false once the services have been busy without activity for `patience_ns`, or for too long.
  bool run_until_idle(DurationNs patience_ns) {
    const TimeNs deadline_ns = saturating_add(services_.now() + RunLength::kLongestWait_ns, quiet_ns_);
    services_.note_activity();
    for (;;) {
      const TimeNs quiet_at_ns = saturating_add(services_.last_activity_ns(), quiet_ns_);
      services_.sleep_until(std::max(quiet_at_ns, services_.now() + kIdleCheckInterval_ns));
      services_.raise_failure();
      const DurationNs inactive_ns = services_.now() - services_.last_activity_ns();
      if (inactive_ns >= quiet_ns_ && unfinished_work_().empty()) return true;
      if (services_.has_stalled_instance()) continue;
      if (services_.now() >= deadline_ns || inactive_ns >= std::max(patience_ns, quiet_ns_)) return false;
    }
  }

  Services& services_;
  const DurationNs quiet_ns_;
  const std::function<std::string()> unfinished_work_;
};

}  // namespace wt::harness::process
