// When a run in virtual time is over. It has no clock of its own, and is told what happens.
//
// A run goes on while the services have effects, and ends once they have been quiet for a while. Effects that
// come long after the last input are those of an idle service, such as heartbeats, and do not prolong it.
#pragma once

#include <algorithm>
#include <optional>
#include <vector>

#include "sim/kernel/time.h"

namespace wt::harness::process {

// How long the services need for their work, as a search has measured it. An input is a delivery, a fault, or
// the start or end of an instance.
struct Pace {
  DurationNs quiet_ns = 0;    // A run lasts at least so long after the last effect,
  DurationNs linger_ns = 0;   // so long after the last input,
  DurationNs start_ns = 0;    // and so long after the start of an instance.
  DurationNs horizon_ns = 0;  // An effect that comes later after an input is periodic, and counts as idle.
  bool awaits_backoff =
      true;  // A client's backoff may have grown as long as an outage, so the run waits as long.
};

class RunLength {
 public:
  // Clients give up a request, and end their longest backoff, after 60 s by default. Checkpoints and flushes
  // mostly come within a minute too.
  static constexpr DurationNs kLongestPause_ns = 75 * kSecond_ns;
  // The faults end after so long without an effect. It exceeds the default session.timeout.ms, for which a
  // restarted group member may have to wait.
  static constexpr DurationNs kStuckAfter_ns = 50 * kSecond_ns;
  // The run that confirms a stall ends only after so long without an effect.
  static constexpr DurationNs kPatience_ns = 15 * kMinute_ns;
  // Services that are not idle by then never will be, and a test never ends.
  static constexpr DurationNs kLongestWait_ns = 10 * kMinute_ns;
  // So long after the last input, these count as idle: any effect in a search, a write to a file or a peer
  // elsewhere, and computing.
  static constexpr DurationNs kHorizon_ns = 200 * kSecond_ns;
  static constexpr DurationNs kLongestLocalWork_ns = 5 * kMinute_ns;
  static constexpr DurationNs kLongestComputation_ns = 2 * kMinute_ns;
  // Shorter gaps, such as a group's first rebalance, lie well within the quiet time that ends every run.
  static constexpr DurationNs kLongGap_ns = 4 * kSecond_ns;
  // The steps of one piece of work follow each other more closely.
  static constexpr DurationNs kMargin_ns = 2 * kSecond_ns;
  // A new member's inquiries end within this time, after its first rebalance.
  static constexpr DurationNs kLongestJoin_ns = 5 * kSecond_ns;
  // sarama refreshes its metadata every ten minutes, and its groups look at that just as often.
  static constexpr DurationNs kSlowestRefresh_ns = 21 * kMinute_ns;

  // What the idle run of a baseline has done.
  struct IdleRun {
    std::vector<std::vector<TimeNs>> effects;  // The times of each.
    TimeNs first_work_ns = 0;
    TimeNs last_input_ns = 0;
    bool is_restless = false;
  };
  static Pace idle_pace(DurationNs start_ns) { return {kLongestPause_ns, 0, start_ns, kHorizon_ns}; }
  static Pace measure_pace(const IdleRun& idle);

  void set_pace(const Pace& pace) { pace_ = pace; }
  bool has_pace() const { return pace_.has_value(); }

  void note_input(TimeNs now_ns) { last_activity_ns_ = last_input_ns_ = now_ns; }
  // A request that is known to change the cluster or a peer.
  void note_work(TimeNs now_ns) { last_work_ns_ = now_ns; }
  void note_inquiry(TimeNs now_ns) { last_inquiry_ns_ = now_ns; }
  // An outage begins, or gets another end.
  void plan_outage_end(TimeNs now_ns, TimeNs end_ns);
  // A service may crash for as long as an outage lasts, and is restarted with a growing delay.
  DurationNs restart_backoff_ns(TimeNs now_ns) const;
  // These two return whether the run is prolonged.
  bool note_effect(TimeNs now_ns);
  bool note_computing(TimeNs now_ns);
  // The quiet time begins anew. Without a pace, so does the time in which writes count as work.
  void restart_quiet(TimeNs now_ns);

  TimeNs last_activity_ns() const { return last_activity_ns_; }
  TimeNs last_input_ns() const { return last_input_ns_; }
  DurationNs outage_ns() const { return outage_end_ns_ - outage_begin_ns_; }
  bool has_had_outage() const { return outage_end_ns_ != 0; }
  TimeNs outage_end_ns() const { return outage_end_ns_; }
  // Whether an outage lasts, or a backoff that it has caused.
  bool awaits_outage(TimeNs now_ns) const;
  // Whether an effect has counted as idle, because it came too long after the last input.
  bool is_restless() const { return is_restless_; }
  TimeNs work_end_ns() const { return is_restless_ ? last_input_ns_ + kMargin_ns : last_activity_ns_; }
  // Whether a read that was last made at `earlier_ns` is repeated although nothing has happened since.
  bool is_poll(TimeNs now_ns, TimeNs earlier_ns) const;
  bool keeps_inquiring() const { return last_inquiry_ns_ > last_activity_ns_ + kLongestJoin_ns; }
  // Whether the pace says that work may still come.
  bool is_lingering(TimeNs now_ns, TimeNs last_start_ns) const;
  // Whether a client with open requests or unread records may merely be backing off.
  bool may_be_pausing(TimeNs now_ns) const {
    return now_ns - std::max(last_activity_ns_, outage_end_ns_) < kLongestPause_ns;
  }

 private:
  std::optional<Pace> pace_;
  TimeNs last_activity_ns_ = 0;
  TimeNs last_input_ns_ = 0;
  TimeNs last_work_ns_ = 0;
  TimeNs last_inquiry_ns_ = 0;
  TimeNs outage_begin_ns_ = 0;
  TimeNs outage_end_ns_ = 0;
  bool is_restless_ = false;
};

}  // namespace wt::harness::process
