#include "machine.h"

#include <fcntl.h>
#include <signal.h>
#include <stdarg.h>
#include <sys/mman.h>
#include <sys/prctl.h>

extern const char untrapped_begin[], untrapped_end[], signal_return[] __asm__("__restore_rt");

// Unwinders recognise a signal frame by the instructions of __restore_rt, and gdb also by its name.
__asm__(
    ".pushsection .text\n"
    ".globl real_call, switch_stack, load_registers, untrapped_begin, untrapped_end, __restore_rt\n"
    ".hidden real_call, switch_stack, load_registers, untrapped_begin, untrapped_end, __restore_rt\n"
    ".hidden memcpy, memset, strlen\n"
    "untrapped_begin: nop\n"
    "real_call: .cfi_startproc\n"
    "  mov 8(%rsp), %rax; mov %rcx, %r10; syscall; ret\n"
    "  .cfi_endproc; nop\n"
    "__restore_rt: movq $15, %rax; syscall; hlt\n"
    "untrapped_end: nop\n"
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

long pass(Call* call) {
  const Argument* a = call->a;
  return real_call(a[0].n, a[1].n, a[2].n, a[3].n, a[4].n, a[5].n, call->number);
}

bool trap_system_calls(void) {
  return REAL(prctl, PR_SET_SYSCALL_USER_DISPATCH, PR_SYS_DISPATCH_ON, untrapped_begin,
              (uintptr_t)untrapped_end - (uintptr_t)untrapped_begin) == 0;
}

// Nothing is ever really blocked, because a blocked SIGSYS ends the process.
void set_real_handler(int signal, uintptr_t handler) {
  enum { kHasRestorer = 0x04000000 };
  const uintptr_t action[] = {handler, SA_SIGINFO | SA_NODEFER | SA_ONSTACK | SA_RESTART | kHasRestorer,
                              (uintptr_t)signal_return, 0};
  REAL(rt_sigaction, signal, action, NULL, sizeof(uint64_t));
}

// A write through /proc/self/mem leaves the mappings as they are, and reaches sealed ones too. Since
// Linux 7.1 the kernel forbids it by default.
long patch_code(Patch patch) {
  const long memory = REAL(open, "/proc/self/mem", O_RDWR);
  int done = 0;
  while (done < patch.count &&
         REAL(pwrite64, memory, patch.bytes, patch.size, patch.places[done]) == patch.size)
    ++done;
  REAL(close, memory);
  if (done == patch.count) return 0;
  const long begin = (long)(patch.begin != NULL ? patch.begin : patch.places[done]) & -kPage_bytes;
  const long end = (long)(patch.end != NULL ? patch.end : patch.places[patch.count - 1] + patch.size);
  // The code stays executable, because a hardened kernel would not give that right back.
  const long result = REAL(mprotect, begin, end - begin, patch.protection | PROT_WRITE);
  if (result != 0) return result;
  for (; done < patch.count; ++done) memcpy((void*)patch.places[done], patch.bytes, patch.size);
  return REAL(mprotect, begin, end - begin, patch.protection);
}

void hold_watchdog(bool holds) {
  const uint64_t set = (uint64_t)1 << (SIGVTALRM - 1);
  REAL(rt_sigprocmask, holds ? SIG_BLOCK : SIG_UNBLOCK, &set, NULL, sizeof set);
}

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

size_t strlen(const char* text) {
  size_t size = 0;
  while (text[size] != 0) ++size;
  return size;
}

const char* after_prefix(const char* text, const char* prefix) {
  for (; *prefix != 0; ++text, ++prefix) {
    if (*text != *prefix) return NULL;
  }
  return text;
}

bool is_same_text(const char* text, const char* other) {
  const char* rest = after_prefix(text, other);
  return rest != NULL && *rest == 0;
}

bool contains_text(const char* text, const char* word) {
  while (*text != 0 && after_prefix(text, word) == NULL) ++text;
  return *text != 0;
}

const char* base_name(const char* path) {
  const char* name = path;
  for (; *path != 0; ++path) {
    if (path[0] == '/' && path[1] != 0) name = path + 1;
  }
  return name;
}

char* join_text(char* out, size_t capacity, const char* first, const char* second) {
  size_t size = 0;
  while (*first != 0 && size + 1 < capacity) out[size++] = *first++;
  while (*second != 0 && size + 1 < capacity) out[size++] = *second++;
  out[size] = 0;
  return out;
}

char* format_text(char* out, size_t capacity, const char* format, ...) {
  va_list values;
  va_start(values, format);
  size_t size = 0;
  for (; *format != 0; ++format) {
    char letters[24] = {*format};
    const char* piece = letters;
    if (*format == '%' && *++format == 's') {
      piece = va_arg(values, const char*);
    } else if (letters[0] == '%') {
      char* first = letters + sizeof letters - 1;
      for (unsigned long number = va_arg(values, unsigned long); *first == 0 || number > 0; number /= 10)
        *--first = (char)('0' + number % 10);
      piece = first;
    }
    while (*piece != 0 && size + 1 < capacity) out[size++] = *piece++;
  }
  va_end(values);
  out[size] = 0;
  return out;
}

const char* after_number(const char* text, long* number) {
  const char* rest = text;
  for (*number = 0; *rest >= '0' && *rest <= '9' && *number <= INT32_MAX; ++rest)
    *number = *number * 10 + *rest - '0';
  return rest == text ? NULL : rest;
}

int compare_texts(const char* text, const char* other) {
  for (; *text != 0 && *text == *other; ++text) ++other;
  return (unsigned char)*text - (unsigned char)*other;
}

uint64_t hash_of_text(const char* text) {
  uint64_t hash = 0;
  for (; *text != 0; ++text) {
    uint64_t state = hash + (unsigned char)*text;
    hash = next_random(&state);
  }
  return hash;
}

uint64_t next_random(uint64_t* state) {
  *state += 0xa0761d6478bd642f;
  const __uint128_t product = (__uint128_t)*state * (*state ^ 0xe7037ed1a0b428db);
  return (uint64_t)(product >> 64) ^ (uint64_t)product;
}
