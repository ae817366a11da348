// A trap costs a signal, which is more than most calls themselves. So after a call of glibc has been trapped
// once, the `mov $number, %eax` in front of it becomes a jump to the shim. The program behaves the same.
#include <link.h>
#include <sys/mman.h>

#include "../shim.h"

// The assembler below repeats the first two numbers.
enum { kMaxShortcuts = 64, kEntry_bytes = 16, kMove_bytes = 5 };

// The program goes on at `next`, with `value` in rax.
typedef struct {
  long value;
  uintptr_t next;
} Continuation;

static Continuation traps[kMaxShortcuts];  // Each leads to the instruction that its shortcut avoids.
static int shortcut_count;
static uintptr_t libc_begin, libc_end;

extern const char shortcut_entries[];

// Like a system call, it changes only rax, rcx and r11, and leaves the red zone alone. The mask of xsave
// selects the registers up to AVX-512, which need 2,688 bytes. The word below the arguments holds a return
// address for debuggers.
__asm__(
    ".pushsection .text\n"
    ".globl shortcut_entries; .hidden shortcut_entries\n"
    ".balign 16\n"
    "shortcut_entries:\n"
    "  .set .Lindex, 0\n"
    "  .rept 64\n mov $.Lindex, %ecx; jmp 1f; .balign 16\n .set .Lindex, .Lindex + 1\n .endr\n"
    "1: lea -128(%rsp), %rsp; pushf\n"
    "  .irp name, rbp, r9, r8, r10, rdx, rsi, rdi\n push %\\name\n .endr\n"
    "  mov %rsp, %rbp; sub $2696, %rsp; and $-64, %rsp\n"
    "  .irp offset, 512, 520, 528, 536, 544, 552, 560, 568\n movq $0, \\offset(%rsp)\n .endr\n"
    "  mov $0xe7, %eax; xor %edx, %edx; xsave (%rsp)\n"
    "  .cfi_startproc; .cfi_def_cfa %rbp, 192; .cfi_offset %rbp, -144; .cfi_offset %rip, -200\n"
    "  mov %ecx, %edi; mov %rbp, %rsi; call take_shortcut\n"
    "  mov %rax, %r11; mov %rdx, %rcx; .cfi_endproc\n"
    "  mov $0xe7, %eax; xor %edx, %edx; xrstor (%rsp)\n"
    "  mov %r11, %rax; mov %rbp, %rsp\n"
    "  .irp name, rdi, rsi, rdx, r10, r8, r9, rbp\n pop %\\name\n .endr\n"
    "  popf; lea 128(%rsp), %rsp; jmp *%rcx\n"
    ".popsection\n");

__attribute__((used)) static Continuation take_shortcut(int index, Argument* a) {
  const Continuation trap = traps[index];
  a[-1].n = (long)trap.next + kSystemCall_bytes;
  Call call = {.number = trap.value, .a = {a[0], a[1], a[2], a[3], a[4], a[5]}};
  const long result = perform_call(&call);
  if (result != -kRestartable && !has_due_signal())
    return (Continuation){result, trap.next + kSystemCall_bytes};
  // Signal handlers and unwinders need the context that only a trap has.
  self->has_result = true;
  self->result = result;
  return trap;
}

// Other code than glibc's may run on tiny stacks, as Go does, or check its own bytes.
void allow_shortcuts(void) {
  for (const struct link_map* library = _r_debug.r_map; library != NULL; library = library->l_next) {
    if (!is_same_text(base_name(library->l_name), "libc.so.6")) continue;
    libc_begin = library->l_addr;
    libc_end = (uintptr_t)library->l_ld;
  }
}

static bool is_move_to_eax(const unsigned char* code, long number) {
  enum { kMoveToEax = 0xb8, kPrefixOfR8 = 0x41 };
  return code[0] == kMoveToEax && code[-1] != kPrefixOfR8 && *(const int32_t*)(code + 1) == number;
}

// Where a shortcut is impossible, the call is trapped again.
void add_shortcut(const Call* call) {
  enum { kHasXsave = 1, kJump = 0xe9 };
  const uintptr_t site = (uintptr_t)call->context->uc_mcontext.gregs[REG_RIP] - kSystemCall_bytes;
  const unsigned char* move = (const unsigned char*)site - kMove_bytes;
  if (site < libc_begin || site >= libc_end || !is_move_to_eax(move, call->number)) return;
  if (shortcut_count == kMaxShortcuts || (call->context->uc_flags & kHasXsave) == 0) return;
  const long distance = (long)shortcut_entries + (long)shortcut_count * kEntry_bytes - (long)site;
  if (distance != (int32_t)distance) return;
  traps[shortcut_count++] = (Continuation){call->number, site};
  unsigned char jump[kMove_bytes] = {kJump};
  memcpy(jump + 1, &distance, sizeof(int32_t));
  const long error = patch_code((Patch){.places = &move, 1, jump, sizeof jump, PROT_READ | PROT_EXEC});
  if (error == 0) return;
  warn(problem_patch, -error, "its system calls are slower");
  shortcut_count = kMaxShortcuts;
}
