// The instructions of aarch64 that the shim traps or writes.
#include <asm/hwcap.h>
#include <sys/prctl.h>

#include "../shim.h"

void control_processor(void) {
  if (REAL(prctl, PR_SET_TSC, PR_TSC_SIGSEGV) != 0)
    give_up(problem_machine, 0,
            "the kernel cannot trap the processor's counter, which on aarch64 came with Linux 6.12");
  if ((*auxiliary(AT_HWCAP) & HWCAP_PACA) != 0)
    give_up(problem_machine, 0, "pointer authentication cannot be turned off");
}

bool emulate_counter(ucontext_t* context) {
  // `mrs x0` of cntvct_el0, cntvctss_el0 and cntfrq_el0
  static const Code kCount = 0xd53be040, kOrderedCount = 0xd53be0c0, kFrequency = 0xd53be000;
  const Code code = *(const Code*)INSTRUCTION_POINTER(context), target = code & 31, kind = code - target;
  if (kind != kCount && kind != kOrderedCount && kind != kFrequency) return false;
  const int64_t value = kind == kFrequency ? kSecond_ns : read_counter();
  if (target != kZeroRegister) context->uc_mcontext.regs[target] = value;
  INSTRUCTION_POINTER(context) += sizeof code;
  return true;
}

void encode_jump(void* code, uintptr_t target) {
  // bti c; ldr x16, 1f; br x16; 1: .quad target
  const Code jump[] = {0xd503245f, 0x58000050, 0xd61f0200, (Code)target, (Code)(target >> 32)};
  memcpy(code, jump, sizeof jump);
}

void raise_trap(void) {
  __asm__ volatile("mov x8, %0; svc 0" : : "i"(SYS_getpid) : "x0", "x8", "memory");
}
