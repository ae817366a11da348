// System calls on aarch64, and the functions that a compiler takes for granted.
#include "../processor.h"

// Unwinders recognise a signal frame by the instructions of __restore_rt.
__asm__(
    ".pushsection .text\n"
    ".globl gate_begin, gate_call, gate_clone, __restore_rt, gate_end, memcpy, memset\n"
    ".hidden gate_begin, gate_call, gate_clone, __restore_rt, gate_end\n"
    ".balign 4\n"
    "gate_begin: nop\n"
    "gate_call: .cfi_startproc\n"
    "  mov x8, x6; svc 0; ret\n"
    "gate_clone:\n"
    "  mov x8, 220; svc 0; cbz x0, 1f; ret\n"
    "1: br x2\n"
    "  .cfi_endproc; nop\n"
    "__restore_rt: mov x8, 139; svc 0; brk 0\n"
    "gate_end: nop\n"
    "memcpy: mov x3, x0\n"
    "1: cmp x2, 16; b.lo 2f; ldp x4, x5, [x1], 16; stp x4, x5, [x3], 16; sub x2, x2, 16; b 1b\n"
    "2: cbz x2, 3f; ldrb w4, [x1], 1; strb w4, [x3], 1; sub x2, x2, 1; b 2b\n"
    "3: ret\n"
    "memset: mov x3, x0; dup v0.16b, w1\n"
    "1: cmp x2, 16; b.lo 2f; str q0, [x3], 16; sub x2, x2, 16; b 1b\n"
    "2: cbz x2, 3f; strb w1, [x3], 1; sub x2, x2, 1; b 2b\n"
    "3: ret\n"
    ".popsection\n");

Call call_in(ucontext_t* context, long number) {
  Call call = {.number = number, .context = context};
  memcpy(call.a, context->uc_mcontext.regs, sizeof call.a);
  return call;
}

void set_result(const Call* call, long result) {
  call->context->uc_mcontext.regs[0] = result;
}

void restart_call(const Call* call) {
  INSTRUCTION_POINTER(call->context) -= kSystemCall_bytes;
}

void enter_program(char** arguments, uintptr_t entry) {
  __asm__ volatile("mov sp, %0; mov x0, 0; br %1" : : "r"(arguments - 1), "r"(entry) : "x0", "memory");
  __builtin_unreachable();
}
