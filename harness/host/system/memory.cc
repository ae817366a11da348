#include "harness/host/system/memory.h"

#include <unistd.h>

#include <cstdlib>
#include <memory>

#ifndef _WIN32
#include <sys/mman.h>
#endif
#ifdef __GLIBC__
#include <malloc.h>
#endif

namespace wt::harness {

#ifdef _WIN32

void* map_for_workers(std::size_t size_bytes) {
  return std::calloc(size_bytes, 1);
}

void unmap_for_workers(void* memory, std::size_t /*size_bytes*/) {
  std::free(memory);
}

#else

void* map_for_workers(std::size_t size_bytes) {
  void* const memory = ::mmap(nullptr, size_bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  return memory == MAP_FAILED ? nullptr : memory;
}

void unmap_for_workers(void* memory, std::size_t size_bytes) {
  ::munmap(memory, size_bytes);
}

#endif

// New pages cost a quarter less when they are asked for together. An older kernel refuses, which does no
// harm.
void populate_pages([[maybe_unused]] std::span<std::uint8_t> memory) noexcept {
#ifdef MADV_POPULATE_WRITE
  void* start = memory.data();
  std::size_t size_bytes = memory.size();
  const auto page_bytes = static_cast<std::size_t>(::getpagesize());
  if (std::align(page_bytes, 1, start, size_bytes) == nullptr) return;
  // Memory that retention has freed has its pages, and one of them stands for all.
  void* const middle = static_cast<std::uint8_t*>(start) + size_bytes / 2 / page_bytes * page_bytes;
  unsigned char is_resident = 0;
  if (::mincore(middle, 1, &is_resident) == 0 && (is_resident & 1) != 0) return;
  ::madvise(start, size_bytes, MADV_POPULATE_WRITE);
#endif
}

// glibc grows the heap of every thread but the first by one page at a time, which costs the simulation's
// thread a system call for every few records that it keeps.
void share_one_heap() {
#ifdef M_ARENA_MAX
  ::mallopt(M_ARENA_MAX, 1);
#endif
}

}  // namespace wt::harness
