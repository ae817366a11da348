// The registers of threads on x86-64.
#include "../processor.h"

// facts.h repeats the order in which switch_stack saves them.
__asm__(
    ".pushsection .text\n"
    ".globl switch_stack, load_registers\n"
    ".hidden switch_stack, load_registers\n"
    "switch_stack:\n"
    "  .irp name, rbx, rbp, r12, r13, r14, r15\n push %\\name\n .endr\n"
    "  rdfsbase %rcx; push %rcx\n"
    "  push %rcx; stmxcsr (%rsp); fnstcw 4(%rsp)\n"
    "  mov %rsp, (%rdi); mov %rsi, %rsp\n"
    "  ldmxcsr (%rsp); fldcw 4(%rsp); pop %rcx\n"
    "  pop %rcx; wrfsbase %rcx\n"
    "  .irp name, r15, r14, r13, r12, rbp, rbx\n pop %\\name\n .endr\n"
    "  ret\n"
    "load_registers: mov %rdi, %rax\n"
    "  .irp name, r8, r9, r10, r11, r12, r13, r14, r15, rdi, rsi, rbp, rbx, rdx, rcx, rcx, rsp, rcx\n"
    "    mov (%rax), %\\name; add $8, %rax\n"
    "  .endr\n"
    "  xor %eax, %eax; jmp *%rcx\n"
    ".popsection\n");

void* prepare_stack(char* top, uintptr_t tls, void (*entry)(void)) {
  const uintptr_t default_float_modes = 0x037f00001f80;
  uintptr_t* frame = (uintptr_t*)((uintptr_t)top & ~(uintptr_t)15) - 32;
  frame[0] = default_float_modes;
  frame[1] = tls;
  frame[8] = (uintptr_t)entry;
  return frame;
}

uintptr_t current_tls(void) {
  uintptr_t tls = 0;
  __asm__ volatile("rdfsbase %0" : "=r"(tls));
  return tls;
}

Registers registers_of_child(const ucontext_t* context, const char* stack) {
  Registers registers;
  memcpy(registers.general, context->uc_mcontext.gregs, sizeof registers.general);
  if (stack != NULL) registers.general[REG_RSP] = (Register)stack;
  return registers;
}

const void* return_address(const ucontext_t* context) {
  return *(void**)STACK_POINTER(context);
}
