#include "harness/cli/program/small_objects.h"

#ifdef WT_SANITIZED

void wt::harness::cli::pool_small_objects() {}

#else

#include <sys/mman.h>
#include <sys/resource.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstdlib>
#include <new>
#include <utility>

namespace wt::harness::cli {
namespace {

constexpr std::size_t kStep_bytes = __STDCPP_DEFAULT_NEW_ALIGNMENT__;
constexpr std::size_t kLargest_bytes = 1024;
constexpr std::size_t kPage_bytes = std::size_t{16} << 10;
constexpr std::size_t kRegion_bytes = std::size_t{256} << 20;  // What does not fit comes from malloc.

struct FreeBlock {
  FreeBlock* next;
};

// Each page of the region holds blocks of one size class, which is their size in steps.
struct Region {
  char* begin = nullptr;
  std::size_t size_bytes = 0;
  std::size_t used_pages = 0;
  std::array<std::uint8_t, kRegion_bytes / kPage_bytes> class_of_page{};
};
constinit Region region;

// Only one thread takes pages. Another one that frees a block keeps it in its own list, so none needs a lock.
struct Lists {
  bool takes_pages = false;
  std::array<FreeBlock*, kLargest_bytes / kStep_bytes + 1> by_class{};
};
[[gnu::tls_model("local-exec")]] thread_local constinit Lists lists;

constexpr std::size_t class_of(std::size_t size_bytes) {
  return (size_bytes + kStep_bytes - 1) / kStep_bytes;
}

void push(std::size_t size_class, void* block) {
  lists.by_class[size_class] = new (block) FreeBlock{lists.by_class[size_class]};
}

// Returns the first block of a new page, and lists the others.
void* take_page(std::size_t size_class) {
  char* const page = region.begin + region.used_pages * kPage_bytes;
  region.class_of_page[region.used_pages++] = static_cast<std::uint8_t>(size_class);
  const std::size_t block_bytes = size_class * kStep_bytes;
  for (std::size_t i = kPage_bytes / block_bytes - 1; i > 0; --i) push(size_class, page + i * block_bytes);
  return page;
}

[[gnu::noinline]] void* allocate_unlisted(std::size_t size_bytes) {
  const bool is_small = size_bytes > 0 && size_bytes <= kLargest_bytes;
  if (lists.takes_pages && is_small && region.used_pages < region.class_of_page.size())
    return take_page(class_of(size_bytes));
  void* const block = std::malloc(std::max<std::size_t>(size_bytes, 1));
  if (block == nullptr) throw std::bad_alloc();
  return block;
}

bool is_limited(int resource) {
  rlimit limit{};
  return ::getrlimit(resource, &limit) != 0 || limit.rlim_cur != RLIM_INFINITY;
}

void* allocate(std::size_t size_bytes) {
  if (size_bytes > kLargest_bytes) return allocate_unlisted(size_bytes);
  FreeBlock*& first = lists.by_class[class_of(size_bytes)];
  return first == nullptr ? allocate_unlisted(size_bytes) : std::exchange(first, first->next);
}

void release(void* block) {
  const std::uintptr_t offset =
      reinterpret_cast<std::uintptr_t>(block) - reinterpret_cast<std::uintptr_t>(region.begin);
  if (offset >= region.size_bytes) return std::free(block);
  push(region.class_of_page[offset / kPage_bytes], block);
}

}  // namespace

void pool_small_objects() {
  // The unused part of the region would count against these limits, and be missing for malloc.
  if (is_limited(RLIMIT_AS) || is_limited(RLIMIT_DATA)) return;
  constexpr int kFlags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE;
  void* const memory = ::mmap(nullptr, kRegion_bytes, PROT_READ | PROT_WRITE, kFlags, -1, 0);
  if (memory == MAP_FAILED) return;
  region.begin = static_cast<char*>(memory);
  region.size_bytes = kRegion_bytes;
  lists.takes_pages = true;
}

}  // namespace wt::harness::cli

// The standard library's forms for arrays and without exceptions call these.
void* operator new(std::size_t size_bytes) {
  return wt::harness::cli::allocate(size_bytes);
}
void operator delete(void* block) noexcept {
  wt::harness::cli::release(block);
}
void operator delete(void* block, std::size_t) noexcept {
  wt::harness::cli::release(block);
}

#endif
