#include "harness/frozen/skip/jumps.h"

#include <algorithm>

namespace wt::harness::skip {

Jump plan_jump(std::span<const Wait> waits, TimeNs now_ns, TimeNs own_deadline_ns) {
  TimeNs target_ns = own_deadline_ns;
  const Wait* earliest = nullptr;
  for (const Wait& wait : waits) {
    if (wait.deadline_ns <= now_ns) return {};
    target_ns = std::min(target_ns, saturating_add(wait.deadline_ns, wait.spins ? kSpinSlack_ns : 0));
    if (earliest == nullptr || wait.deadline_ns < earliest->deadline_ns) earliest = &wait;
  }
  if (target_ns <= now_ns || target_ns - now_ns > kFarthestDeadline_ns) return {};
  Jump jump{target_ns - now_ns, std::nullopt};
  if (earliest != nullptr && earliest->deadline_ns < target_ns) jump.overrun = *earliest;
  return jump;
}

TimeNs next_stale_deadline(std::span<const Wait> waits, TimeNs now_ns) {
  TimeNs earliest_ns = kNever_ns;
  for (const Wait& wait : waits) {
    if (wait.is_stale && wait.deadline_ns > now_ns) earliest_ns = std::min(earliest_ns, wait.deadline_ns);
  }
  return earliest_ns;
}

}  // namespace wt::harness::skip
