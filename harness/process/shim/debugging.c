// Where a debugger finds the threads, without debug information. supervisor/debugger.cc has the commands for
// gdb.
#include <stddef.h>
#include <sys/prctl.h>

#include "shim.h"

void admit_debugger(void) {
  if (tree->tracer != 0) REAL(prctl, PR_SET_PTRACER, tree->tracer);
}

void offer_halt(enum ShimHaltReason reason) {
  if (is_test() && !me->is_peer && tree->tracer != 0) ASK(ShimHalt, reason, (int32_t)REAL(getpid, 0));
}

WT_INTERPOSE const struct {
  uintptr_t count, threads;
  const void* own_process;
  const void* running;
  size_t process_offset, id_offset, name_offset, stack_offset;
} wavetank_threads = {(uintptr_t)WT_TREE_ADDRESS + offsetof(Tree, thread_count),
                      (uintptr_t)WT_TREE_ADDRESS + offsetof(Tree, threads),
                      (const void*)&me,
                      (const void*)&self,
                      offsetof(Thread, process),
                      offsetof(Thread, id),
                      offsetof(Thread, name),
                      offsetof(Thread, stack_pointer)};
