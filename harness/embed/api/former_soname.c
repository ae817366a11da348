/* The only code of the libraries that have the sonames of earlier releases, such as libwavetank.so.0.2. They
 * pass every symbol on to the present library. That suits a program which uses the C interface. One that uses
 * the C++ interface has other layouts of the public structs compiled in, so it is stopped before it runs.
 *
 * Symbol versions cannot do this: those releases had none, and the loader binds a reference without a version
 * to the default one. */
#define _GNU_SOURCE
#include <errno.h>
#include <link.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

/* The linter takes its flags from a sanitized build, which does not make these libraries. */
#ifdef __clang_analyzer__
#ifndef WT_FORMER_SONAME
#define WT_FORMER_SONAME "libwavetank.so.0.1"
#define WT_RELEASE "0.9.0"
#endif
#endif

/* The loader exits with the same code when it cannot start a program. */
enum { kExitNotStarted = 127 };

static int refuse_cpp_user(struct dl_phdr_info* object, size_t size, void* unused) {
  static const char kMangledNamespace[] = "8wavetank2v1";
  (void)size;
  (void)unused;
  const ElfW(Dyn)* entry = NULL;
  for (int i = 0; i < object->dlpi_phnum; ++i) {
    if (object->dlpi_phdr[i].p_type == PT_DYNAMIC)
      entry = (const ElfW(Dyn)*)(object->dlpi_addr + object->dlpi_phdr[i].p_vaddr);
  }
  ElfW(Addr) address = 0;
  size_t size_bytes = 0;
  for (; entry != NULL && entry->d_tag != DT_NULL; ++entry) {
    if (entry->d_tag == DT_STRTAB) address = entry->d_un.d_ptr;
    if (entry->d_tag == DT_STRSZ) size_bytes = entry->d_un.d_val;
  }
  if (address == 0) return 0;
  /* The loader has relocated the address unless the section is read-only, as that of the vDSO is. */
  if (address < object->dlpi_addr) address += object->dlpi_addr;
  /* This table has the names of the libraries and of the symbols that the object needs. */
  const void* const names = (const void*)address;
  if (memmem(names, size_bytes, WT_FORMER_SONAME, sizeof WT_FORMER_SONAME) == NULL ||
      memmem(names, size_bytes, kMangledNamespace, strlen(kMangledNamespace)) == NULL)
    return 0;
  fprintf(stderr,
          "wavetank: %s uses the C++ interface of " WT_FORMER_SONAME
          ", and the installed release is " WT_RELEASE ". Compile it again; its source needs no change.\n",
          object->dlpi_name[0] != '\0' ? object->dlpi_name : program_invocation_name);
  _exit(kExitNotStarted);
}

__attribute__((constructor)) static void refuse_cpp_users(void) {
  dl_iterate_phdr(refuse_cpp_user, NULL);
}
