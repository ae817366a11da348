// The hash by which Kafka's Java producer chooses the partition of a key.
#pragma once

#include <cstdint>
#include <string_view>

namespace wt::formats {

inline std::uint32_t murmur2(std::string_view key) {
  constexpr std::uint32_t kFactor = 0x5BD1E995;
  const auto byte = [&](std::size_t at) { return std::uint32_t{static_cast<std::uint8_t>(key[at])}; };
  std::uint32_t hash = 0x9747B28C ^ static_cast<std::uint32_t>(key.size());
  std::size_t at = 0;
  for (; at + 4 <= key.size(); at += 4) {
    std::uint32_t word = byte(at) | byte(at + 1) << 8 | byte(at + 2) << 16 | byte(at + 3) << 24;
    word *= kFactor;
    word ^= word >> 24;
    hash = hash * kFactor ^ word * kFactor;
  }
  for (std::size_t left = key.size() - at; left > 0; --left) {
    hash ^= byte(at + left - 1) << 8 * (left - 1);
    if (left == 1) hash *= kFactor;
  }
  hash ^= hash >> 13;
  hash *= kFactor;
  return hash ^ hash >> 15;
}

}  // namespace wt::formats
