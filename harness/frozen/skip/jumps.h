// Decides how far the clock jumps once every thread is waiting. This is a pure function of the waits.
#pragma once

#include <cstddef>
#include <optional>
#include <span>

#include "sim/kernel/time.h"

namespace wt::harness::skip {

// A copy of one occupied WaitSlot.
struct Wait {
  std::size_t slot = 0;
  int pid = 0;
  int tid = 0;
  TimeNs deadline_ns = 0;
  bool is_stale =
      false;  // The clock has moved since the kernel was given the timeout, which is now too long.
  bool spins = false;
  friend bool operator==(const Wait&, const Wait&) = default;
};

// A thread that spins would allow only jumps of a millisecond, so its waits may end this much too late.
inline constexpr DurationNs kSpinSlack_ns = 100 * kMillisecond_ns;
// A longer wait is a program's way of saying "for ever".
inline constexpr DurationNs kFarthestDeadline_ns = 365 * kDay_ns;

struct Jump {
  DurationNs by_ns = 0;
  std::optional<Wait> overrun;  // One of the spinning waits that the jump makes late.
};

// The jump is zero if a wait is due or none has a deadline. `own_deadline_ns` is the supervisor's, or
// kNever_ns.
Jump plan_jump(std::span<const Wait> waits, TimeNs now_ns, TimeNs own_deadline_ns);

// Returns the earliest deadline after `now_ns` that the kernel will miss, or kNever_ns.
TimeNs next_stale_deadline(std::span<const Wait> waits, TimeNs now_ns);

}  // namespace wt::harness::skip
