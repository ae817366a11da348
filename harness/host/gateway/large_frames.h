// Has each large frame of one connection read into a block of its own, where it stays.
//
// Otherwise it would lie in several of the shared blocks, and be copied into one when it is complete. Both
// protocols begin a frame with its length in four bytes. That is only a hint here: whatever the bytes are,
// all of them are passed on, in order.
#pragma once

#include <span>
#include <vector>

#include "harness/host/gateway/read_buffer.h"

namespace wt::harness {

class LargeFrames {
 public:
  static constexpr std::size_t kLeast_bytes = kReadBlock_bytes / 2;
  static constexpr std::size_t kMost_bytes = 8 << 20;

  // Room for one read: never empty.
  std::span<std::uint8_t> room(ReadBuffer& shared) { return own_room_.empty() ? shared.room() : own_room_; }
  // Appends the first bytes of the room, which were filled.
  void take(ReadBuffer& shared, std::size_t size_bytes, std::vector<Slice>& pieces);
  // The size of the latest frame with its length field, as far as the client has announced it.
  std::size_t frame_bytes() const noexcept { return length_bytes_ == 0 ? sizeof length_ + length_ : 0; }

 private:
  std::size_t follow(std::span<const std::uint8_t> bytes) noexcept;
  void begin_own();
  Slice take_own(std::size_t size_bytes);

  std::size_t seen_bytes_ = 0;    // of this connection, ever
  std::size_t length_bytes_ = 0;  // of the next length, so far
  std::uint32_t length_ = 0;
  std::size_t missing_bytes_ = 0;  // of the frame that is read into shared blocks
  // What is not filled yet of a frame's own block, to hold it and to write to it.
  Slice own_;
  std::span<std::uint8_t> own_room_;
};

}  // namespace wt::harness
