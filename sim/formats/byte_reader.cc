#include "sim/formats/byte_reader.h"

namespace wt {

std::uint64_t ByteReader::several_groups(int max_bytes) noexcept {
  std::uint64_t value = 0;
  for (int i = 0; i < max_bytes && at_ != end_; ++i) {
    const std::uint8_t byte = *at_++;
    value |= static_cast<std::uint64_t>(byte & 0x7F) << (7 * i);
    if ((byte & 0x80) == 0) return value;
  }
  fail();
  return 0;
}

}  // namespace wt
