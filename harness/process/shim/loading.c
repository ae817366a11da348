// Loads programs as the kernel would: a static one, each one below the loader, and any one again where the
// kernel's addresses are random.
//
// Docker's default profile forbids turning that randomness off, and addresses reach hashes and OpenSSL's
// random numbers. The kernel gives each mapping the highest free address. So all that is free above a fixed
// ceiling is reserved, and the program starts anew below it, with its dynamic linker and a new stack. A test
// command is loaded in this way everywhere, so that a seed from a container repeats outside it.
#include <sys/mman.h>
#include <sys/prctl.h>

#include "descriptors.h"

enum { kLargestStack_bytes = 256 << 20 };
enum { kMaxProgramHeaders = 32, kReservation = MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE };

// The kernel's random mappings lie above the first ceiling, or above the second if the stack has no limit.
static const long kCeiling = 0x6e0000000000, kLowCeiling = 0x040000000000, kFirstBreak = 0x020000000000;

static Elf64_auxv_t* auxiliary_vector;
static long program_break;  // It is 0 unless the program was loaded again.

void find_auxiliary_vector(char** environment) {
  while (*environment != NULL) ++environment;
  auxiliary_vector = (Elf64_auxv_t*)(environment + 1);
  page_bytes = (long)*auxiliary(AT_PAGESZ);
}

uint64_t* auxiliary(uint64_t type) {
  Elf64_auxv_t* entry = auxiliary_vector;
  while (entry->a_type != type && entry->a_type != AT_NULL) ++entry;
  return &entry->a_un.a_val;
}

// --- files ---

typedef struct {
  Elf64_Ehdr header;
  Elf64_Phdr segments[kMaxProgramHeaders];
  uintptr_t base, headers;
  const char* interpreter;
} Loaded;

static long checked(long result) {
  if (result < 0) fail_loading(-result);
  return result;
}

static void map_segment(long file, uintptr_t base, const Elf64_Phdr* segment) {
  const uintptr_t begin = base + segment->p_vaddr;
  const uintptr_t lead = begin % page_bytes;
  const uintptr_t content_end = begin + segment->p_filesz;
  const int access = PROT_READ | ((segment->p_flags & PF_W) != 0 ? PROT_WRITE : 0) |
                     ((segment->p_flags & PF_X) != 0 ? PROT_EXEC : 0);
  checked(REAL(mprotect, begin - lead, lead + segment->p_memsz, access));
  if (segment->p_filesz == 0) return;
  checked(REAL(mmap, begin - lead, lead + segment->p_filesz, access, MAP_PRIVATE | MAP_FIXED, file,
               segment->p_offset - lead));
  if (segment->p_memsz > segment->p_filesz) memset((void*)content_end, 0, -content_end % page_bytes);
}

static void load_file(Loaded* loaded, const char* path, int placement) {
  const Elf64_Ehdr* header = &loaded->header;
  const long file = checked(REAL(openat, AT_FDCWD, path, O_RDONLY));
  checked(REAL(pread64, file, header, sizeof *header));
  checked(header->e_phnum > kMaxProgramHeaders
              ? -ENOEXEC
              : REAL(pread64, file, loaded->segments, sizeof loaded->segments, header->e_phoff));
  const Elf64_Phdr* last = loaded->segments + header->e_phnum;
  long lowest = INT64_MAX, end = 0;
  for (const Elf64_Phdr* segment = loaded->segments; segment < last; ++segment) {
    if (segment->p_type != PT_LOAD) continue;
    lowest = smaller(lowest, (long)(segment->p_vaddr - segment->p_vaddr % page_bytes));
    end = larger(end, (long)(segment->p_vaddr + segment->p_memsz));
  }
  const long begin =
      checked(REAL(mmap, lowest, end - lowest, PROT_NONE,
                   MAP_PRIVATE | MAP_ANONYMOUS | (header->e_type == ET_EXEC ? placement : 0), -1));
  loaded->base = begin - lowest;
  loaded->headers = begin + header->e_phoff;
  for (const Elf64_Phdr* segment = loaded->segments; segment < last; ++segment) {
    if (segment->p_type == PT_LOAD) map_segment(file, loaded->base, segment);
    if (segment->p_type == PT_PHDR) loaded->headers = loaded->base + segment->p_vaddr;
    if (segment->p_type == PT_INTERP) loaded->interpreter = (const char*)(loaded->base + segment->p_vaddr);
  }
  REAL(close, file);
}

static void describe_program(const Loaded* program, uintptr_t interpreter_base) {
  *auxiliary(AT_PHDR) = program->headers;
  *auxiliary(AT_PHNUM) = program->header.e_phnum;
  *auxiliary(AT_ENTRY) = program->base + program->header.e_entry;
  *auxiliary(AT_BASE) = interpreter_base;
}

uintptr_t load_static_program(const char* path) {
  Loaded program = {0};
  load_file(&program, path, MAP_FIXED_NOREPLACE);
  describe_program(&program, 0);
  return program.base;
}

uintptr_t load_dynamic_program(const char* path, int placement) {
  Loaded program = {0}, linker = {0};
  load_file(&program, path, placement);
  load_file(&linker, program.interpreter, MAP_FIXED_NOREPLACE);
  describe_program(&program, linker.base);
  return linker.base + linker.header.e_entry;
}

void describe_to_kernel(char** arguments, char** environment) {
  char** end = environment;
  while (*end++ != NULL) {
  }
  const uintptr_t heap = REAL(brk, 0), entry = *auxiliary(AT_ENTRY);
  const struct prctl_mm_map map = {.start_code = entry,
                                   .end_code = entry + 1,
                                   .start_data = heap,
                                   .end_data = heap,
                                   .start_brk = heap,
                                   .brk = heap,
                                   .start_stack = (uintptr_t)(arguments - 1),
                                   .arg_start = (uintptr_t)arguments[0],
                                   .arg_end = (uintptr_t)environment[0],
                                   .env_start = (uintptr_t)environment[0],
                                   .env_end = (uintptr_t)(end[-2] + strlen(end[-2]) + 1),
                                   .auxv = (void*)end,
                                   .auxv_size = (char*)(auxiliary(AT_NULL) + 1) - (char*)end,
                                   .exe_fd = UINT32_MAX};
  REAL(prctl, PR_SET_MM, PR_SET_MM_MAP, &map, sizeof map);
}

// --- fixed addresses ---

static void reserve_above_ceiling(void) {
  const long ceiling =
      REAL(mmap, NULL, page_bytes, PROT_NONE, kReservation, -1) > kCeiling ? kCeiling : kLowCeiling;
  for (long size = 1L << 44; size >= page_bytes;) {
    const long address = REAL(mmap, NULL, size, PROT_NONE, kReservation, -1);
    if (address >= ceiling) continue;
    if (address > 0) REAL(munmap, address, size);
    size /= 2;
  }
}

// The size of the environment moves no address on the stack.
char** copy_stack(char** arguments) {
  enum { kTexts_bytes = 4 * kShimMaxPayload_bytes, kGuard_bytes = 2 << 20 };
  struct rlimit limit;
  REAL(getrlimit, RLIMIT_STACK, &limit);
  const long size =
      (limit.rlim_cur < kLargestStack_bytes ? (long)limit.rlim_cur & -page_bytes : kLargestStack_bytes);
  char* bottom =
      (char*)checked(REAL(mmap, NULL, kGuard_bytes + size + kTexts_bytes, PROT_NONE, kReservation, -1)) +
      kGuard_bytes;
  const long vectors_bytes = (char*)(auxiliary(AT_NULL) + 1) - (char*)(arguments - 1);
  long used_bytes = vectors_bytes;
  for (char** word = arguments; word < (char**)auxiliary_vector; ++word)
    used_bytes += *word == NULL ? 0 : (long)strlen(*word) + 1;
  checked(used_bytes > kTexts_bytes ? -E2BIG
                                    : REAL(mmap, bottom, size + used_bytes, PROT_READ | PROT_WRITE,
                                           kReservation | MAP_FIXED | MAP_GROWSDOWN, -1));
  char** copy = (char**)memcpy(bottom + size, arguments - 1, vectors_bytes) + 1;
  char* text = bottom + size + vectors_bytes;
  for (long i = 0; arguments + i < (char**)auxiliary_vector; ++i) {
    if (arguments[i] == NULL) continue;
    copy[i] = memcpy(text, arguments[i], strlen(arguments[i]) + 1);
    text += strlen(text) + 1;
  }
  return copy;
}

// On aarch64, a stack without a limit gives each mapping the lowest free address instead. Returns whether the
// next exec gets the usual layout.
static bool limit_stack_if_mappings_rise(void) {
  enum { kProbe_bytes = 1 << 30 };  // No gap between earlier mappings is so wide.
  struct rlimit limit;
  if (REAL(getrlimit, RLIMIT_STACK, &limit) != 0 || limit.rlim_cur != RLIM_INFINITY) return false;
  const long first = REAL(mmap, NULL, kProbe_bytes, PROT_NONE, kReservation, -1);
  limit.rlim_cur = kLargestStack_bytes;
  return REAL(mmap, NULL, kProbe_bytes, PROT_NONE, kReservation, -1) > first &&
         REAL(setrlimit, RLIMIT_STACK, &limit) == 0;
}

bool fix_addresses(char** arguments, char** environment) {
  char* stage = NULL;
  for (char** variable = environment; *variable != NULL && stage == NULL; ++variable)
    stage = (char*)after_prefix(*variable, WT_RELOAD_VARIABLE "=");
  if (stage != NULL && *stage == '2') program_break = kFirstBreak;
  if (stage == NULL || *stage != '1') return false;
  // If the kernel has put something at the shim's own addresses, it draws again.
  if (REAL(mmap, kOwnMemory_begin, kOwnMemory_bytes, PROT_NONE, kReservation | MAP_FIXED_NOREPLACE, -1) ==
          -EEXIST ||
      limit_stack_if_mappings_rise())
    checked(REAL(execve, *auxiliary(AT_EXECFN), arguments, environment));
  *stage = '2';
  reserve_above_ceiling();
  return true;
}

bool is_loaded_again(void) {
  return program_break != 0;
}

int placement_of_own_memory(void) {
  return is_loaded_again() ? MAP_FIXED : MAP_FIXED_NOREPLACE;
}

long on_brk(Call* call) {
  if (program_break == 0) return pass(call);
  if (call->a[0].n < kFirstBreak || call->a[0].n > kCeiling) return program_break;
  const long end = (program_break + page_bytes - 1) & -page_bytes,
             wanted = (call->a[0].n + page_bytes - 1) & -page_bytes;
  if (wanted < end) REAL(munmap, wanted, end - wanted);
  if (wanted <= end || REAL(mmap, end, wanted - end, PROT_READ | PROT_WRITE,
                            MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE, -1) == end)
    program_break = call->a[0].n;
  return program_break;
}
