// Numbers in the order of the network, each with one load or store.
#pragma once

#include <bit>
#include <cstdint>
#include <cstring>

namespace wt {

constexpr std::uint64_t to_big_endian(std::uint64_t value) noexcept {
  return std::endian::native == std::endian::big ? value : __builtin_bswap64(value);
}

template <int kBytes>
std::uint64_t load_big_endian(const std::uint8_t* from) noexcept {
  std::uint64_t bytes = 0;
  std::memcpy(&bytes, from, kBytes);
  return to_big_endian(bytes) >> (64 - 8 * kBytes);
}

template <int kBytes>
void store_big_endian(std::uint8_t* to, std::uint64_t value) noexcept {
  const std::uint64_t bytes = to_big_endian(value << (64 - 8 * kBytes));
  std::memcpy(to, &bytes, kBytes);
}

}  // namespace wt
