// The wall clock, as far as the gateway needs one. Tests put their own in its place.
#pragma once

#include "harness/core/journal/entry.h"
#include "sim/kernel/time.h"

namespace wt::harness {

class WallClock {
 public:
  virtual ~WallClock() = default;
  // Never goes back; says nothing about the date.
  virtual std::int64_t monotonic_ns() = 0;
  // Since 1970.
  virtual TimeNs unix_ns() = 0;

  // A shared clock is also that of the clients, and jumps when they idle, as under `wavetank test`.
  virtual bool is_shared() { return false; }
  // The sum of its jumps so far.
  virtual DurationNs skipped_ns() { return 0; }
  // Makes a shared clock jump, and returns by how much.
  virtual DurationNs move(DurationNs /*by_ns*/) { return 0; }
  // Tells the clock of `wavetank test` that the next case begins.
  virtual void begin_case() {}
};

// A wall clock without the jumps that are made through this object. A cluster that has moved a shared clock
// by an advance must not take that for time that has passed.
class OwnWallClock final : public WallClock {
 public:
  explicit OwnWallClock(WallClock& wall) : wall_(wall) {}

  std::int64_t monotonic_ns() override { return wall_.monotonic_ns() - moved_ns_; }
  TimeNs unix_ns() override { return wall_.unix_ns() - moved_ns_; }
  bool is_shared() override { return wall_.is_shared(); }
  DurationNs skipped_ns() override { return wall_.skipped_ns() - moved_ns_; }
  DurationNs move(DurationNs by_ns) override;
  void begin_case() override { wall_.begin_case(); }

 private:
  WallClock& wall_;
  DurationNs moved_ns_ = 0;
};

// The machine's.
WallClock& system_wall_clock();

// Where the clock of a simulation starts: at the wall clock, in whole milliseconds, or at a fixed date.
TimeNs starting_epoch_ns(ClockMode mode, WallClock& wall);

// Says where virtual time should be, by the rules of the clock mode.
//
// In `flow` it follows the wall clock times a rate, in whole milliseconds. When the wall clock jumps by more
// than 250 ms between two looks (a debugger, a machine that slept), that counts as 250 ms: what the program
// could not do meanwhile does not time out. A shared clock is followed through every jump, because the
// clients see it too. In the other modes time stands unless somebody moves it.
class Pacer {
 public:
  Pacer(ClockMode mode, double rate, WallClock& wall, TimeNs start_ns);

  void restart(ClockMode mode, TimeNs start_ns);
  // Where time should be now; not before `now_ns`.
  TimeNs target(TimeNs now_ns);
  // Somebody has moved virtual time by hand: go on from there.
  void jumped(DurationNs by_ns) noexcept { base_ns_ = saturating_add(base_ns_, by_ns); }
  // How long to wait on the wall clock until target() reaches `due_ns`; at most kLongestWait_ns
  // unless the clock is shared.
  DurationNs wall_until(TimeNs due_ns) const;

  static constexpr DurationNs kLongestGap_ns = 250 * kMillisecond_ns;
  // Shorter than the longest gap, so that idle waiting is never taken for a stall.
  static constexpr DurationNs kLongestWait_ns = 200 * kMillisecond_ns;

 private:
  TimeNs position() const;

  ClockMode mode_;
  double rate_;
  WallClock& wall_;
  TimeNs base_ns_;
  std::int64_t last_wall_ns_;
  std::int64_t followed_wall_ns_ = 0;
};

}  // namespace wt::harness
