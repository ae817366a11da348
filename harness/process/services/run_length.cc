#include "harness/process/services/run_length.h"

#include <algorithm>
#include <set>

namespace wt::harness::process {

Pace RunLength::measure_pace(const IdleRun& idle) {
  std::set<TimeNs> needed;
  for (const std::vector<TimeNs>& times : idle.effects) {
    // One occurrence of a periodic effect stands for all that come after the work.
    const bool is_periodic = idle.is_restless && !times.empty() &&
                             times.back() > idle.last_input_ns + kHorizon_ns - kLongestPause_ns;
    const auto late = std::ranges::upper_bound(times, idle.last_input_ns + kSecond_ns);
    needed.insert(times.begin(), is_periodic && late != times.end() ? late + 1 : times.end());
  }
  needed.erase(needed.begin(), needed.lower_bound(idle.first_work_ns));
  needed.insert(idle.first_work_ns);
  const bool has_gap = std::ranges::adjacent_find(needed, [](TimeNs one, TimeNs next) {
                         return next - one > kLongGap_ns;
                       }) != needed.end();
  // A period counts from the start of an instance, so after a restart all of it can follow the last input.
  const DurationNs linger_ns =
      has_gap || idle.is_restless ? std::min(*needed.rbegin() + kMargin_ns, kHorizon_ns) : 0;
  return {0, linger_ns, idle.first_work_ns + kMargin_ns, idle.is_restless ? linger_ns : kHorizon_ns};
}

void RunLength::plan_outage_end(TimeNs now_ns, TimeNs end_ns) {
  if (!has_had_outage()) outage_begin_ns_ = now_ns;
  outage_end_ns_ = end_ns;
}

bool RunLength::awaits_outage(TimeNs now_ns) const {
  const DurationNs backoff_ns = pace_.value_or(Pace()).awaits_backoff ? outage_ns() : 0;
  return has_had_outage() && now_ns < outage_end_ns_ + std::max(backoff_ns, kLongGap_ns);
}

DurationNs RunLength::restart_backoff_ns(TimeNs now_ns) const {
  return now_ns < outage_end_ns_ ? std::min(now_ns - outage_begin_ns_, outage_end_ns_ - now_ns) : 0;
}

bool RunLength::note_effect(TimeNs now_ns) {
  const bool is_work =
      now_ns - std::max(last_input_ns_, outage_end_ns_) < (pace_ ? pace_->horizon_ns : kLongestLocalWork_ns);
  if (is_work) last_activity_ns_ = now_ns;
  is_restless_ = is_restless_ || !is_work;
  return is_work;
}

bool RunLength::note_computing(TimeNs now_ns) {
  const bool is_work = now_ns - last_input_ns_ < kLongestComputation_ns;
  if (is_work) last_activity_ns_ = now_ns;
  return is_work;
}

void RunLength::restart_quiet(TimeNs now_ns) {
  last_activity_ns_ = now_ns;
  if (!pace_) last_input_ns_ = now_ns;
}

bool RunLength::is_poll(TimeNs now_ns, TimeNs earlier_ns) const {
  const TimeNs work_ns = std::max(last_input_ns_, last_work_ns_);
  return earlier_ns > work_ns && now_ns - work_ns >= kMargin_ns;
}

bool RunLength::is_lingering(TimeNs now_ns, TimeNs last_start_ns) const {
  return pace_ && (now_ns - std::max(last_input_ns_, outage_end_ns_) < pace_->linger_ns ||
                   now_ns - last_start_ns < pace_->start_ns);
}

}  // namespace wt::harness::process
