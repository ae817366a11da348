// Runtimes reach their native methods through tables without symbols, which are found by their content.
#include <dlfcn.h>
#include <link.h>

#include "shim.h"

bool find_image(Image* image, const char* symbol) {
  Dl_info library;
  const void* address = dlsym(RTLD_DEFAULT, symbol);
  if (address == NULL || dladdr(address, &library) == 0) return false;
  const Elf64_Ehdr* header = library.dli_fbase;
  const Elf64_Phdr* segments = (const Elf64_Phdr*)((const char*)header + header->e_phoff);
  *image = (Image){header->e_type == ET_DYN ? (uintptr_t)header : 0, segments, segments + header->e_phnum};
  return true;
}

static bool is_in_image(const Image* image, uintptr_t address) {
  for (const Elf64_Phdr* segment = image->begin; segment < image->end; ++segment) {
    if (segment->p_type == PT_LOAD && address - image->base - segment->p_vaddr < segment->p_filesz)
      return true;
  }
  return false;
}

bool has_two_pointers(const Image* image, const void* row) {
  return is_in_image(image, ((const uintptr_t*)row)[0]) && is_in_image(image, ((const uintptr_t*)row)[1]);
}

void visit_rows(const Image* image, void (*visit_row)(const Image*, void*)) {
  enum { kLongestRow_bytes = 32 };
  for (const Elf64_Phdr* segment = image->begin; segment < image->end; ++segment) {
    if (segment->p_type != PT_LOAD || (segment->p_flags & PF_W) == 0) continue;
    const uintptr_t begin = image->base + segment->p_vaddr, end = begin + segment->p_filesz;
    for (uintptr_t row = begin + (-begin & (sizeof row - 1)); row + kLongestRow_bytes <= end;
         row += sizeof row) {
      if (has_two_pointers(image, (void*)row)) visit_row(image, (void*)row);
    }
  }
}

bool is_in_library(const void* code, const char* word) {
  for (const struct link_map* library = _r_debug.r_map; library != NULL; library = library->l_next) {
    if ((uintptr_t)code >= library->l_addr && (uintptr_t)code < (uintptr_t)library->l_ld)
      return contains_text(base_name(library->l_name), word);
  }
  return false;
}
