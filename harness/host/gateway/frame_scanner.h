// Finds the frames of Kafka or Pulsar in the plain text of one direction of a connection.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <span>

namespace wt::harness {

class FrameScanner {
 public:
  // It has the first bytes behind a frame's length, and zeros where a frame is shorter.
  using Head = std::array<std::uint8_t, 8>;

  // Calls `on_frame` with each head that these further bytes complete.
  template <class OnFrame>
  void add(std::span<const std::uint8_t> bytes, OnFrame on_frame) {
    // The start of an HTTP message, read as a frame's length, is beyond this.
    constexpr std::uint32_t kMaxFrame_bytes = 1 << 30;
    while (!is_http_ && position_ < bytes.size()) {
      const std::uint8_t byte = bytes[position_++];
      if (++taken_bytes_ <= sizeof length_) {
        length_ = length_ << 8 | byte;
      } else {
        head_.at(taken_bytes_ - sizeof length_ - 1) = byte;
      }
      is_http_ = taken_bytes_ == sizeof length_ && length_ >= kMaxFrame_bytes;
      const std::size_t head_bytes = std::min<std::size_t>(length_, head_.size());
      if (taken_bytes_ < sizeof length_ + head_bytes) continue;
      on_frame(head_);
      position_ += length_ - head_bytes;
      taken_bytes_ = length_ = 0;
      head_ = {};
    }
    position_ -= std::min(position_, bytes.size());
  }
  // Inside `on_frame`, returns as much of the frame as the same bytes have, or nothing if its head is split.
  std::span<const std::uint8_t> frame_in(std::span<const std::uint8_t> bytes) const {
    if (position_ < head_.size() || length_ < head_.size()) return {};
    const std::size_t begin = position_ - head_.size();
    return bytes.subspan(begin, std::min<std::size_t>(length_, bytes.size() - begin));
  }
  bool is_http() const noexcept { return is_http_; }

 private:
  std::size_t position_ = 0;  // The offset of the next byte of interest, from the next byte.
  std::size_t taken_bytes_ = 0;
  std::uint32_t length_ = 0;
  Head head_{};
  bool is_http_ = false;
};

}  // namespace wt::harness
