// Copies small slices that are kept for long into shared blocks.
//
// Each would otherwise hold a block of its own, with the allocator's overhead and the rest of its request.
#pragma once

#include <algorithm>

#include "sim/formats/slice.h"

namespace wt {

class SlicePacker {
 public:
  static constexpr std::size_t kLargestSlice_bytes = 512;
  static constexpr std::size_t kLargestBlock_bytes = 8192;

  SlicePacker() = default;
  SlicePacker(const SlicePacker&) = delete;
  SlicePacker& operator=(const SlicePacker&) = delete;

  // Returns the same bytes. A large slice stays where it is.
  Slice pack(Slice bytes) {
    const std::size_t size_bytes = bytes.size();
    if (size_bytes == 0 || size_bytes > kLargestSlice_bytes) return bytes;
    if (room_.size() < size_bytes) begin_block(size_bytes);
    std::memcpy(next_, bytes.data(), size_bytes);
    next_ += size_bytes;
    packed_bytes_ += size_bytes;
    return std::exchange(room_, room_.from(size_bytes)).sub(0, size_bytes);
  }

 private:
  // Blocks grow with what has been packed, so that a log with few records holds little unused room.
  void begin_block(std::size_t least_bytes) {
    const std::size_t size_bytes = std::clamp(packed_bytes_ / 4, least_bytes, kLargestBlock_bytes);
    Block* const block = Block::create(size_bytes);
    next_ = block->data();
    room_ = Slice(block, next_, size_bytes);
    block->unref();
  }

  Slice room_;                    // It holds the unused end of the current block.
  std::uint8_t* next_ = nullptr;  // It points to the same place, for writing.
  std::size_t packed_bytes_ = 0;
};

}  // namespace wt
