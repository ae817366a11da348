// What the portable program cannot take from an archive of Debian, under the names by which the rest of the
// code asks for it.
#include <dlfcn.h>
#include <link.h>
#include <sys/random.h>

#include <cstdint>
#include <cstdlib>

namespace {

struct Search {
  std::uintptr_t pc;
  dl_find_object* found;

  static int look(dl_phdr_info* object, std::size_t, void* search) {
    const auto& [pc, found] = *static_cast<Search*>(search);
    bool inside = false;
    void* frames = nullptr;
    for (int i = 0; i < object->dlpi_phnum; ++i) {
      const auto& part = object->dlpi_phdr[i];
      const std::uintptr_t start = object->dlpi_addr + part.p_vaddr;
      if (part.p_type == PT_LOAD && pc >= start && pc < start + part.p_memsz) {
        inside = true;
        found->dlfo_map_start = reinterpret_cast<void*>(start);
        found->dlfo_map_end = reinterpret_cast<void*>(start + part.p_memsz);
      }
      if (part.p_type == PT_GNU_EH_FRAME) frames = reinterpret_cast<void*>(start);
    }
    found->dlfo_eh_frame = frames;
    return inside && frames != nullptr ? 1 : 0;
  }
};

}  // namespace

extern "C" {

// What the standard library asks the C library for, and version 2.34 does not have.

// For exceptions: the object that the code at `pc` belongs to, with its table of frames.
// unused-ok: the standard library calls it
int _dl_find_object(void* pc, dl_find_object* found) noexcept {
  Search search{reinterpret_cast<std::uintptr_t>(pc), found};
  return ::dl_iterate_phdr(&Search::look, &search) == 1 ? 0 : -1;
}

// unused-ok: the standard library calls it
std::uint32_t arc4random() noexcept {
  std::uint32_t drawn = 0;
  if (::getrandom(&drawn, sizeof drawn, 0) != sizeof drawn) std::abort();
  return drawn;
}

}  // extern "C"
