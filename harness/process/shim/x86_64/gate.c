// System calls on x86-64, and the functions that a compiler takes for granted.
#include "../processor.h"

// Unwinders recognise a signal frame by the instructions of __restore_rt, and gdb also by its name.
__asm__(
    ".pushsection .text\n"
    ".globl gate_begin, gate_call, gate_clone, __restore_rt, gate_end\n"
    ".hidden gate_begin, gate_call, gate_clone, __restore_rt, gate_end\n"
    "gate_begin: nop\n"
    "gate_call: .cfi_startproc\n"
    "  mov 8(%rsp), %rax; mov %rcx, %r10; syscall; ret\n"
    "gate_clone:\n"
    "  sub $16, %rsi; mov %rdx, (%rsi); mov $56, %eax; syscall; ret\n"
    "  .cfi_endproc; nop\n"
    "__restore_rt: movq $15, %rax; syscall; hlt\n"
    "gate_end: nop\n"
    ".popsection\n");

Call call_in(ucontext_t* context, long number) {
  const greg_t* r = context->uc_mcontext.gregs;
  return (Call){
      number, {{r[REG_RDI]}, {r[REG_RSI]}, {r[REG_RDX]}, {r[REG_R10]}, {r[REG_R8]}, {r[REG_R9]}}, context};
}

void set_result(const Call* call, long result) {
  call->context->uc_mcontext.gregs[REG_RAX] = result;
}

void restart_call(const Call* call) {
  set_result(call, call->number);
  INSTRUCTION_POINTER(call->context) -= kSystemCall_bytes;
}

void enter_program(char** arguments, uintptr_t entry) {
  __asm__ volatile("mov %0, %%rsp; jmp *%1" : : "r"(arguments - 1), "r"(entry), "d"(0L) : "memory");
  __builtin_unreachable();
}

void* memcpy(void* to, const void* from, size_t size) {
  void* cursor = to;
  __asm__ volatile("rep movsb" : "+D"(cursor), "+S"(from), "+c"(size) : : "memory");
  return to;
}

void* memset(void* to, int byte, size_t size) {
  void* cursor = to;
  __asm__ volatile("rep stosb" : "+D"(cursor), "+c"(size) : "a"(byte) : "memory");
  return to;
}
