// Memory of coroutine frames: free lists by size, off under sanitizers so that they see every use
// after free.
#pragma once

#include <cstddef>

namespace wt {

void* allocate_frame(std::size_t size_bytes);
void free_frame(void* frame, std::size_t size_bytes) noexcept;

// The base of small objects that come and go as often as frames, and so share their lists.
struct Pooled {
  static void* operator new(std::size_t size_bytes) { return allocate_frame(size_bytes); }
  static void operator delete(void* object, std::size_t size_bytes) noexcept {
    free_frame(object, size_bytes);
  }
};

}  // namespace wt
