// The clock that this process shares with others under `wavetank test`.
#pragma once

#include "harness/core/runner/wall_clock.h"

namespace wt::harness {

// The clock of this process, which is the machine's unless the process is on a shared clock.
WallClock& process_wall_clock();

// Tells a shared clock that a cluster has started or stopped, so that no other cluster's advance moves the
// time under it. A repeated call is harmless.
void note_cluster_on_clock(const void* cluster, bool is_running);

// While it exists, the timed waits of its thread take real time, and a shared clock jumps past them. It is
// for polling that nobody on the clock waits for, which would otherwise cut every jump short.
class RealTimeWaits {
 public:
  RealTimeWaits();
  RealTimeWaits(const RealTimeWaits&) = delete;
  RealTimeWaits& operator=(const RealTimeWaits&) = delete;
  ~RealTimeWaits();  // NOLINT(performance-trivially-destructible): it is empty only outside Linux.
};

}  // namespace wt::harness
