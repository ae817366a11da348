// Counts the requests of Kafka or Pulsar in the plain text of one connection.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

namespace wt::harness {

class RequestCounter {
 public:
  // Returns how many requests begin with these further bytes.
  int add(std::span<const std::uint8_t> bytes) noexcept {
    // The method of an HTTP request, read as a frame's length, is beyond this.
    constexpr std::uint32_t kMaxFrame_bytes = 1 << 30;
    int count = 0;
    while (position_ < bytes.size()) {
      length_ = length_ << 8 | bytes[position_++];
      if (++length_bytes_ % sizeof length_ != 0) continue;
      position_ += length_;
      if (length_ < kMaxFrame_bytes) ++count;
    }
    position_ -= bytes.size();
    return count;
  }

 private:
  std::size_t position_ = 0;  // The offset of the next length, from the next byte.
  std::uint32_t length_ = 0;
  std::uint32_t length_bytes_ = 0;
};

}  // namespace wt::harness
