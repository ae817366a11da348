// The registers of threads on aarch64.
#include <signal.h>

#include "../processor.h"

// facts.h repeats this order.
typedef struct {
  uintptr_t float_modes, tls, floats[8], general[10], frame, link;
} SavedRegisters;

// load_registers gives up x8, which has held the number of the call.
__asm__(
    ".pushsection .text\n"
    ".globl switch_stack, load_registers\n"
    ".hidden switch_stack, load_registers\n"
    ".macro saved_registers move\n"
    "  \\move x2, x3, [sp]; \\move d8, d9, [sp, 16]; \\move d10, d11, [sp, 32]\n"
    "  \\move d12, d13, [sp, 48]; \\move d14, d15, [sp, 64]; \\move x19, x20, [sp, 80]\n"
    "  \\move x21, x22, [sp, 96]; \\move x23, x24, [sp, 112]; \\move x25, x26, [sp, 128]\n"
    "  \\move x27, x28, [sp, 144]; \\move x29, x30, [sp, 160]\n"
    ".endm\n"
    ".balign 4\n"
    "switch_stack:\n"
    "  sub sp, sp, 176; mrs x2, fpcr; mrs x3, tpidr_el0; saved_registers stp\n"
    "  mov x2, sp; str x2, [x0]; mov sp, x1\n"
    "  saved_registers ldp\n"
    "  msr fpcr, x2; msr tpidr_el0, x3; add sp, sp, 176; ret\n"
    "load_registers:\n"
    "  .irp n, 1,2,3,4,5,6,7,9,10,11,12,13,14,15,16,17,18,19,20,21,22,23,24,25,26,27,28,29,30\n"
    "    ldr x\\n, [x0, 8 * \\n]\n"
    "  .endr\n"
    "  .irp n, 8,9,10,11,12,13,14,15\n ldr d\\n, [x0, 200 + 8 * \\n]\n .endr\n"
    "  ldr x8, [x0, 248]; mov sp, x8; ldr x8, [x0, 256]; mov x0, 0; ret x8\n"
    ".popsection\n");
_Static_assert(sizeof(SavedRegisters) == 176 && offsetof(Registers, floats) == 264,
               "The assembler has these.");

void* prepare_stack(char* top, uintptr_t tls, void (*entry)(void)) {
  enum { kUntouched_bytes = 128 };  // Go passes the arguments of a new thread there.
  SavedRegisters* saved = (SavedRegisters*)(((uintptr_t)top & ~(uintptr_t)15) - kUntouched_bytes) - 1;
  *saved = (SavedRegisters){.tls = tls, .link = (uintptr_t)entry};
  return saved;
}

uintptr_t current_tls(void) {
  uintptr_t tls = 0;
  __asm__ volatile("mrs %0, tpidr_el0" : "=r"(tls));
  return tls;
}

Registers registers_of_child(const ucontext_t* context, const char* stack) {
  // The kernel puts this record first.
  const struct fpsimd_context* vectors = (const void*)context->uc_mcontext.__reserved;
  Registers registers = {.stack = stack != NULL ? (Register)stack : STACK_POINTER(context),
                         .instruction = INSTRUCTION_POINTER(context)};
  memcpy(registers.general, context->uc_mcontext.regs, sizeof registers.general);
  for (int i = 0; i < COUNT_OF(registers.floats); ++i) registers.floats[i] = (uint64_t)vectors->vregs[8 + i];
  return registers;
}

const void* return_address(const ucontext_t* context) {
  return (const void*)context->uc_mcontext.regs[30];
}
