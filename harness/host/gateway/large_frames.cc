#include "harness/host/gateway/large_frames.h"

#include <algorithm>
#include <cstring>

#include "harness/host/system/memory.h"

namespace wt::harness {

void LargeFrames::take(ReadBuffer& shared, std::size_t size_bytes, std::vector<Slice>& pieces) {
  seen_bytes_ += size_bytes;
  if (!own_room_.empty()) return pieces.push_back(take_own(size_bytes));
  Slice piece = shared.take(size_bytes);
  const std::size_t begin = follow(piece.bytes());
  // To claim a length costs nothing: nobody gets more room than he has filled before.
  const bool is_large = length_ >= kLeast_bytes && length_ <= std::min(kMost_bytes, seen_bytes_);
  if (begin == 0 || missing_bytes_ == 0 || !is_large) return pieces.push_back(std::move(piece));
  pieces.push_back(piece.sub(0, begin));
  begin_own();
  std::memcpy(own_room_.data(), piece.data() + begin, size_bytes - begin);
  if (begin < size_bytes) pieces.push_back(take_own(size_bytes - begin));
}

// Goes from length to length, and says where the last one ends; 0: none ends here.
std::size_t LargeFrames::follow(std::span<const std::uint8_t> bytes) noexcept {
  std::size_t begin = 0;
  std::size_t at = missing_bytes_;
  while (at < bytes.size()) {
    length_ = length_ << 8 | bytes[at++];
    if (++length_bytes_ < sizeof length_) continue;
    length_bytes_ = 0;
    begin = at;
    at += length_;
  }
  missing_bytes_ = at - bytes.size();
  return begin;
}

void LargeFrames::begin_own() {
  Block* const block = Block::create(length_);
  own_ = Slice(block, block->data(), length_);
  own_room_ = {block->data(), length_};
  block->unref();
  missing_bytes_ = 0;
  populate_pages(own_room_);
}

Slice LargeFrames::take_own(std::size_t size_bytes) {
  own_room_ = own_room_.subspan(size_bytes);
  return std::exchange(own_, own_.from(size_bytes)).sub(0, size_bytes);
}

}  // namespace wt::harness
