#include "harness/core/runner/wall_clock.h"

#include <algorithm>
#include <chrono>

namespace wt::harness {

namespace {

template <class Clock>
std::int64_t read_clock() {
  return std::chrono::nanoseconds(Clock::now().time_since_epoch()).count();
}

class SystemWallClock final : public WallClock {
 public:
  std::int64_t monotonic_ns() override { return read_clock<std::chrono::steady_clock>(); }
  TimeNs unix_ns() override { return read_clock<std::chrono::system_clock>(); }
};

TimeNs whole_milliseconds(TimeNs time_ns) {
  return time_ns - time_ns % kMillisecond_ns;
}

}  // namespace

WallClock& system_wall_clock() {
  static SystemWallClock clock;
  return clock;
}

DurationNs OwnWallClock::move(DurationNs by_ns) {
  const DurationNs moved_ns = wall_.move(by_ns);
  moved_ns_ += moved_ns;
  return moved_ns;
}

TimeNs starting_epoch_ns(ClockMode mode, WallClock& wall) {
  return mode == ClockMode::virtual_time ? kDefaultEpoch_ns : whole_milliseconds(wall.unix_ns());
}

Pacer::Pacer(ClockMode mode, double rate, WallClock& wall, TimeNs start_ns)
    : mode_(mode), rate_(rate), wall_(wall), base_ns_(start_ns), last_wall_ns_(wall.monotonic_ns()) {}

void Pacer::restart(ClockMode mode, TimeNs start_ns) {
  mode_ = mode;
  base_ns_ = start_ns;
  last_wall_ns_ = wall_.monotonic_ns();
  followed_wall_ns_ = 0;
}

TimeNs Pacer::position() const {
  return saturating_add(base_ns_, static_cast<DurationNs>(static_cast<double>(followed_wall_ns_) * rate_));
}

TimeNs Pacer::target(TimeNs now_ns) {
  if (mode_ != ClockMode::flow) return now_ns;
  const std::int64_t wall_ns = wall_.monotonic_ns();
  const DurationNs longest_gap_ns = wall_.is_shared() ? kNever_ns : kLongestGap_ns;
  followed_wall_ns_ += std::clamp<std::int64_t>(wall_ns - last_wall_ns_, 0, longest_gap_ns);
  last_wall_ns_ = wall_ns;
  return std::max(now_ns, whole_milliseconds(position()));
}

DurationNs Pacer::wall_until(TimeNs due_ns) const {
  // Every wake-up would end a jump of a shared clock.
  const DurationNs longest_ns = wall_.is_shared() ? kHour_ns : kLongestWait_ns;
  if (due_ns == kNever_ns) return longest_ns;
  const TimeNs position_ns = position();
  const TimeNs reached_ns = saturating_add(due_ns, kMillisecond_ns - 1) / kMillisecond_ns * kMillisecond_ns;
  if (reached_ns <= position_ns) return 0;
  const double wall_ns = static_cast<double>(reached_ns - position_ns) / rate_ -
                         static_cast<double>(wall_.monotonic_ns() - last_wall_ns_);
  if (wall_ns <= 0) return 0;
  return wall_ns >= static_cast<double>(longest_ns) ? longest_ns : static_cast<DurationNs>(wall_ns) + 1;
}

}  // namespace wt::harness
