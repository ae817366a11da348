// The counters of gcov and llvm-cov add up over all runs. Their files are no part of the simulation: the
// shim passes each call on them to the kernel, and no other thread runs while one is open and locked.
#include <link.h>
#include <linux/limits.h>
#include <sys/mman.h>

#include "descriptors.h"

static int coverage_file = -1;

bool is_saving_coverage(void) {
  return coverage_file >= 0 || tree->saves_coverage;
}

// --- the files ---

static bool opens_coverage_file(const Call* call) {
  const Argument* a = call->a + (call->number == SYS_openat);
  if ((call->number != SYS_open && call->number != SYS_openat) || a[0].p == NULL) return false;
  const char* suffix = (const char*)a[0].p + strlen(a[0].p);
  while (suffix != a[0].p && *suffix != '.') --suffix;
  return (a[1].i & O_ACCMODE) != O_RDONLY &&
         (is_same_text(suffix, ".gcda") || is_same_text(suffix, ".profraw"));
}

static bool uses_coverage_file(const Call* call) {
  switch (call->number) {
    case SYS_mmap:
      return call->a[4].i == coverage_file;
    case SYS_newfstatat:
    case SYS_fstat:
    case SYS_fcntl:
    case SYS_flock:
    case SYS_lseek:
    case SYS_read:
    case SYS_write:
    case SYS_ftruncate:
    case SYS_close:
      return call->a[0].i == coverage_file;
    default:
      return false;
  }
}

// The runtimes would create them in the run's private copy of the files.
static void create_folders(const char* path) {
  char* folder = next_buffer();
  for (long size = 1; size < PATH_MAX && path[size] != 0; ++size) {
    if (path[size] == '/') REAL(mkdirat, AT_FDCWD, join_text(folder, size + 1, path, ""), 0777);
  }
}

bool pass_coverage_call(Call* call, long* result) {
  if (coverage_file < 0 && opens_coverage_file(call)) {
    create_folders(call->a[call->number == SYS_openat].p);
    *result = pass(call);
    coverage_file = (int)larger(*result, -1);
  } else if (coverage_file >= 0 && uses_coverage_file(call)) {
    *result = pass(call);
    if (call->number == SYS_close) coverage_file = -1;
  } else if (tree->saves_coverage && (call->number == SYS_mkdir || call->number == SYS_mkdirat)) {
    *result = -EEXIST;
  } else {
    return false;
  }
  return true;
}

// --- a process that does not end by itself ---

// Each library has its own writer, and none exports it.
static void call_writers(const char* file, uintptr_t base) {
  const Elf64_Ehdr* header = (const Elf64_Ehdr*)file;
  const Elf64_Shdr* sections = (const Elf64_Shdr*)(file + header->e_shoff);
  for (const Elf64_Shdr* table = sections; table < sections + header->e_shnum; ++table) {
    const Elf64_Sym* symbols = (const Elf64_Sym*)(file + table->sh_offset);
    for (uint64_t i = 0; table->sh_type == SHT_SYMTAB && i < table->sh_size / sizeof *symbols; ++i) {
      const char* name = file + sections[table->sh_link].sh_offset + symbols[i].st_name;
      if (symbols[i].st_shndx != SHN_UNDEF &&
          (is_same_text(name, WT_GCC_GCOV_WRITER) || is_same_text(name, WT_CLANG_GCOV_WRITER) ||
           is_same_text(name, WT_LLVM_COV_WRITER)))
        ((void (*)(void))(base + symbols[i].st_value))();
    }
  }
}

void save_own_coverage(void) {
  if (!me->traits.has_coverage || me->static_program[0] != 0) return;
  const bool was_saving = tree->saves_coverage;
  tree->saves_coverage = true;
  for (const struct link_map* image = _r_debug.r_map; image != NULL; image = image->l_next) {
    const char* path = image->l_name[0] != 0 ? image->l_name : locate(AT_FDCWD, "/proc/self/exe").path;
    const long descriptor = REAL(openat, AT_FDCWD, path, O_RDONLY);
    const long size = REAL(lseek, descriptor, 0, SEEK_END);
    const long file = REAL(mmap, NULL, size, PROT_READ, MAP_PRIVATE, descriptor, 0);
    REAL(close, descriptor);
    if (file < 0) continue;
    call_writers((const char*)file, image->l_addr);
    REAL(munmap, file, size);
  }
  tree->saves_coverage = was_saving;
}

void save_all_coverage(void) {
  tree->saves_coverage = true;
  visit_every_process();
  POST(ShimFrozen, false);
  flush_channel();
}
