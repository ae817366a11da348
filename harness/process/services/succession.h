// When the instances of a service start.
#pragma once

#include <algorithm>
#include <string>

#include "sim/kernel/time.h"

namespace wt::harness::process {

// Instances count from 1, and only the latest one can have a successor.
class Succession {
 public:
  Succession() = default;
  Succession(DurationNs restart_delay_ns, DurationNs stall_ns)
      : restart_delay_ns_(restart_delay_ns), stall_ns_(stall_ns) {}

  int starts() const { return starts_; }
  bool is_latest(int instance) const { return instance == starts_; }
  TimeNs next_start_ns() const { return next_start_ns_; }
  bool awaits_start() const { return next_start_ns_ != kNever_ns; }
  bool is_exhausted() const { return starts_ >= kMaxStarts; }

  // Returns the number of the new instance.
  int note_start() {
    cancel_start();
    return ++starts_;
  }
  void cancel_start() { next_start_ns_ = kNever_ns; }
  void plan_start(int predecessor, TimeNs time_ns) {
    if (is_latest(predecessor)) next_start_ns_ = std::min(next_start_ns_, time_ns);
  }
  void plan_restart(int predecessor, TimeNs now_ns) { plan_start(predecessor, now_ns + restart_delay_ns_); }
  // A stalled instance is taken for dead. Returns when it continues.
  TimeNs begin_stall(int instance, TimeNs now_ns) {
    plan_restart(instance, now_ns);
    return saturating_add(now_ns, stall_ns_);
  }

  // These two sentences lack their subject, which is the service's name.
  std::string describe_exhaustion(const std::string& last_end) const {
    return "was started " + std::to_string(starts_) + " times. It last ended with " + last_end + ".";
  }
  static std::string describe_wait(const std::string& last_end) {
    return "is about to start again" + (last_end.empty() ? "" : " after " + last_end) + ".";
  }

 private:
  static constexpr int kMaxStarts = 200;

  DurationNs restart_delay_ns_ = 0;
  DurationNs stall_ns_ = 0;
  TimeNs next_start_ns_ = kNever_ns;
  int starts_ = 0;
};

}  // namespace wt::harness::process
