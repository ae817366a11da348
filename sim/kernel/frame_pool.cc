#include "sim/kernel/frame_pool.h"

#include <array>
#include <new>
#include <utility>

namespace wt {

#ifdef WT_SANITIZED

void* allocate_frame(std::size_t size_bytes) {
  return ::operator new(size_bytes);
}
void free_frame(void* frame, std::size_t) noexcept {
  ::operator delete(frame);
}

#else

namespace {

constexpr std::size_t kClass_bytes = 64;
constexpr std::size_t kClasses = 32;  // frames up to 2 KiB
constexpr std::size_t kMaxKeptPerClass = 4096;

struct FreeBlock {
  FreeBlock* next;
};
struct FreeList {
  FreeBlock* first = nullptr;
  std::size_t room = 0;  // It stays 0 unless a ListOwner will free the blocks.
};

// Free blocks of this thread. A cache only: nothing that a run does can depend on it. The lists have no
// constructor or destructor, which every access would have to check for.
thread_local constinit std::array<FreeList, kClasses> lists{};

class ListOwner {
 public:
  ListOwner() {
    for (FreeList& list : lists) list.room = kMaxKeptPerClass;
  }
  ListOwner(const ListOwner&) = delete;
  ListOwner& operator=(const ListOwner&) = delete;
  ~ListOwner() {
    for (FreeList& list : lists) {
      while (list.first != nullptr) ::operator delete(std::exchange(list.first, list.first->next));
      list.room = 0;
    }
  }
};

[[gnu::noinline]] void* new_block(std::size_t index) {
  thread_local const ListOwner owner;
  return ::operator new((index + 1) * kClass_bytes);
}

}  // namespace

void* allocate_frame(std::size_t size_bytes) {
  const std::size_t index = (size_bytes - 1) / kClass_bytes;
  if (index >= kClasses) return ::operator new(size_bytes);
  FreeList& list = lists[index];
  if (list.first == nullptr) return new_block(index);
  ++list.room;
  return std::exchange(list.first, list.first->next);
}

void free_frame(void* frame, std::size_t size_bytes) noexcept {
  const std::size_t index = (size_bytes - 1) / kClass_bytes;
  if (index >= kClasses || lists[index].room == 0) return ::operator delete(frame);
  FreeList& list = lists[index];
  list.first = new (frame) FreeBlock{list.first};
  --list.room;
}

#endif

}  // namespace wt
