// The two ways to turn system calls into SIGSYS. A fork and an exec end Syscall User Dispatch. A seccomp
// filter survives both, so it needs the loader, whose gate has the same address in every program.
#include <sys/prctl.h>

#include "shim.h"

static bool is_below_loader;

void adopt_gate_of_loader(void) {
  uint64_t* address = auxiliary(AT_FLAGS);
  is_below_loader = *address >= WT_LOADER_ADDRESS;
  if (!is_below_loader) return;
  gate = *(const Gate*)*address;
  *address = 0;
}

bool has_loader(void) {
  return is_below_loader;
}

void trap_system_calls(void) {
  if (is_below_loader) {
    if (!gate.has_filter) give_up(problem_machine, 0, "the kernel or its emulator accepts no seccomp filter");
  } else if (REAL(prctl, PR_SET_SYSCALL_USER_DISPATCH, PR_SYS_DISPATCH_ON, gate.begin,
                  gate.end - gate.begin) != 0) {
    give_up(problem_machine, 0, "the kernel lacks Syscall User Dispatch, which came with Linux 5.11");
  }
}
