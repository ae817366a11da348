// With the seccomp trap, every exec starts this static program, because the filter survives an exec and the
// handler of SIGSYS does not. It loads the program that the last entry of its environment names, and makes
// the dynamic linker's calls until the shim takes over.
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/mman.h>
#include <sys/prctl.h>

#include "../shim.h"

static const char* program_path = "the program";
static char program_link[32];

void fail_loading(long error) {
  char text[kShimPath_bytes];
  format_text(text, sizeof text, "The simulation cannot load %s or its dynamic linker (errno %d).\n",
              program_path, error);
  REAL(write, 2, text, strlen(text));
  for (;;) REAL(exit_group, 126);
}

// The dynamic linker finds $ORIGIN through /proc/self/exe.
static void forward_call(int signal, siginfo_t* info, void* context) {
  Call call = call_in(context, info->si_syscall);
  Argument* path =
      call.number == SYS_readlinkat ? &call.a[1] : (call.number == SYS_readlink ? &call.a[0] : NULL);
  if (path != NULL && is_same_text(path->p, "/proc/self/exe")) path->p = program_link;
  const long result = pass(&call);
  // Newer releases of glibc draw a key for malloc this early, which stays in freed memory.
  static uint64_t state;
  for (uint64_t i = 0; call.number == SYS_getrandom && (long)i < result; ++i)
    ((unsigned char*)call.a[0].p)[i] = (unsigned char)next_random(&state);
  set_result(&call, result);
}

// Among several filters a trap prevails over an error, so a container's profile sees only the gate's calls.
static bool install_filter(void) {
  enum { kLowWord = offsetof(struct seccomp_data, instruction_pointer), kHighWord = kLowWord + 4 };
  const uintptr_t begin = (uintptr_t)gate.begin, end = (uintptr_t)gate.end;
  struct sock_filter rules[] = {
      BPF_STMT(BPF_LD | BPF_ABS, kHighWord),
      BPF_JUMP(BPF_JMP | BPF_JEQ, begin >> 32, 0, 4),
      BPF_STMT(BPF_LD | BPF_ABS, kLowWord),
      BPF_JUMP(BPF_JMP | BPF_JGE, (uint32_t)begin, 0, 2),
      BPF_JUMP(BPF_JMP | BPF_JGE, (uint32_t)end, 1, 0),
      BPF_STMT(BPF_RET, SECCOMP_RET_ALLOW),
      BPF_STMT(BPF_RET, SECCOMP_RET_TRAP),
  };
  const struct sock_fprog filter = {COUNT_OF(rules), rules};
  return REAL(prctl, PR_SET_NO_NEW_PRIVS, 1) == 0 &&
         REAL(prctl, PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) == 0;
}

static void forward_calls(void) {
  format_text(program_link, sizeof program_link, "/proc/self/fd/%d", (long)kShimProgramFile);
  set_real_handler(SIGSYS, (uintptr_t)forward_call);
  const bool is_inherited =
      REAL(fcntl, kTreeDescriptor, F_GETFD) >= 0;  // Only the first program lacks the tree.
  gate.has_filter = is_inherited || install_filter();
}

static const char* take_last_entry(char** environment) {
  char** word = environment;
  while (word[1] != NULL) ++word;
  const char* entry = *word;
  for (char** last = (char**)auxiliary(AT_NULL); word < last; ++word) word[0] = word[1];
  find_auxiliary_vector(environment);
  return entry;
}

static void keep_program_open(void) {
  const long file = REAL(openat, AT_FDCWD, program_path, O_PATH);
  REAL(dup3, file, kShimProgramFile, O_CLOEXEC);
  REAL(close, file);
}

// The dynamic linker takes it that the kernel has done so.
static void make_stack_executable_if_asked(char** arguments) {
  const Elf64_Phdr* segments = (const Elf64_Phdr*)*auxiliary(AT_PHDR);
  for (uint64_t i = 0; i < *auxiliary(AT_PHNUM); ++i) {
    if (segments[i].p_type == PT_GNU_STACK && (segments[i].p_flags & PF_X) != 0)
      REAL(mprotect, (long)arguments & -page_bytes, page_bytes,
           PROT_READ | PROT_WRITE | PROT_EXEC | PROT_GROWSDOWN);
  }
}

void run_loader(long* stack) {
  enum { kSeed_bytes = 16 };
  char **arguments = (char**)(stack + 1), **environment = arguments + *stack + 1;
  find_auxiliary_vector(environment);
  const bool needs_stack = fix_addresses(arguments, environment);
  program_path = take_last_entry(environment);
  const uintptr_t entry = load_dynamic_program(program_path, MAP_FIXED_NOREPLACE);
  keep_program_open();
  hide_processor_features();
  // glibc takes its guards from these bytes before the shim can seed them.
  memcpy((void*)*auxiliary(AT_RANDOM), "wavetank's guard", kSeed_bytes);
  *auxiliary(AT_EXECFN) = (uintptr_t)program_path;
  describe_to_kernel(arguments, environment);
  REAL(prctl, PR_SET_NAME, base_name(program_path));
  forward_calls();
  *auxiliary(AT_FLAGS) = (uintptr_t)&gate;  // Nobody else reads this entry.
  if (needs_stack) arguments = copy_stack(arguments);
  make_stack_executable_if_asked(arguments);
  enter_program(arguments, entry);
}
