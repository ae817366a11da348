// How a search takes interrupts and the ends of its child processes.
#pragma once

#include "sim/kernel/time.h"

namespace wt::harness::launch {

// While it exists, SIGINT, SIGTERM and SIGHUP only mark this process as interrupted, and it adopts orphans.
// It kills the descendants that are left when it ends. The process must have no other thread.
class SignalScope {
 public:
  SignalScope();
  SignalScope(const SignalScope&) = delete;
  SignalScope& operator=(const SignalScope&) = delete;
  ~SignalScope();
};

// These two need a SignalScope.
bool is_interrupt_pending();
// It waits for less than a second.
void await_end_of_child(DurationNs most_ns);

}  // namespace wt::harness::launch
