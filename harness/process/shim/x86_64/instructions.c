// The instructions of x86-64 that the shim traps or writes.
#include <asm/hwcap2.h>
#include <sys/prctl.h>

#include "../shim.h"

// The dynamic linker has taken glibc's guards of the stack and of pointers from real random bytes. Copies of
// them end up in padding, and so in files.
static void seed_guards(void) {
  enum { kGuards_offset = 0x28, kGuards_bytes = 16 };
  fill_random((char*)current_tls() + kGuards_offset + 1, kGuards_bytes - 1);
}

void control_processor(void) {
  if ((*auxiliary(AT_HWCAP2) & HWCAP2_FSGSBASE) == 0)
    give_up(problem_machine, 0, "the processor or the kernel does not offer the FSGSBASE instructions");
  REAL(prctl, PR_SET_TSC, PR_TSC_SIGSEGV);
  allow_shortcuts();
  seed_guards();
}

bool emulate_counter(ucontext_t* context) {
  greg_t* registers = context->uc_mcontext.gregs;
  const char* code = (const char*)registers[REG_RIP];
  const char* after_rdtscp = after_prefix(code, "\x0f\x01\xf9");
  const char* next = after_rdtscp != NULL ? after_rdtscp : after_prefix(code, "\x0f\x31");
  if (next == NULL) return false;
  const int64_t ticks = read_counter();
  registers[REG_RAX] = ticks & UINT32_MAX;
  registers[REG_RDX] = ticks >> 32;
  if (after_rdtscp != NULL) registers[REG_RCX] = 0;
  registers[REG_RIP] = (greg_t)next;
  return true;
}

void encode_jump(void* code, uintptr_t target) {
  static const Code kJump[kJump_bytes] = {0x48, 0xb8, [10] = 0xff, 0xe0};  // movabs $target, %rax; jmp *%rax
  memcpy(code, kJump, sizeof kJump);
  memcpy((Code*)code + 2, &target, sizeof target);
}

void raise_trap(void) {
  long number = SYS_getpid;
  __asm__ volatile("syscall" : "+a"(number) : : "rcx", "r11", "memory");
}
