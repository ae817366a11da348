// The addresses and the processor of real processes.
#pragma once

#include <sched.h>
#include <sys/types.h>

#include "harness/host/system/posix/spawn.h"

namespace wt::harness::process {

// The child has fixed addresses if can_fix_addresses().
pid_t spawn_child(const Spawn& spawn);
bool can_fix_addresses();
// Whether shim/loading.c can fix them instead, for which it reserves terabytes of addresses.
bool can_reload_programs();

// Whether programs start through shim/loader/main.c, and so get the seccomp trap. WT_TRAP=seccomp lets tests
// ask for that on x86-64.
bool uses_loader();

// Keeps this thread on its current processor. A campaign and its instances take turns, and waking another
// processor for each turn costs more than most turns do.
class OneProcessor {
 public:
  OneProcessor();
  OneProcessor(const OneProcessor&) = delete;
  OneProcessor& operator=(const OneProcessor&) = delete;
  ~OneProcessor();
  // Moves the process to the processor that this thread is kept on, if any. `where` remembers its place.
  static void bring(pid_t process, int& where);

 private:
  cpu_set_t allowed_{};
  int outer_;
};

}  // namespace wt::harness::process
