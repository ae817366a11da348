#include "sim/formats/crc32c.h"

#include <array>
#include <cstring>

// Debian has no library for CRC32C that can be linked statically, and the shipped program must run the code
// that the tests run. All functions here work on the state, which is the inverted checksum.
namespace wt::formats {
namespace {

using ByteSpan = std::span<const std::uint8_t>;
using ByteTable = std::array<std::uint32_t, 256>;

constexpr std::uint32_t kReflectedPolynomial = 0x82F63B78;

constexpr ByteTable kByteSteps = [] {
  ByteTable table{};
  for (std::uint32_t byte = 0; byte < table.size(); ++byte) {
    std::uint32_t state = byte;
    for (int bit = 0; bit < 8; ++bit) state = state >> 1 ^ ((state & 1) != 0 ? kReflectedPolynomial : 0);
    table[byte] = state;
  }
  return table;
}();

constexpr std::uint32_t step_by_table(std::uint32_t state, std::uint8_t byte) {
  return kByteSteps[(state ^ byte) & 0xFF] ^ state >> 8;
}

std::uint64_t word_at(const std::uint8_t* bytes) {
  std::uint64_t word = 0;
  std::memcpy(&word, bytes, sizeof word);
  return word;
}

// Table n has the effect of a byte that n zeros follow, so that eight bytes take one step.
constexpr std::array<ByteTable, 8> kWordSteps = [] {
  std::array<ByteTable, 8> tables{kByteSteps};
  for (std::size_t zeros = 1; zeros < tables.size(); ++zeros) {
    for (std::size_t byte = 0; byte < 256; ++byte)
      tables[zeros][byte] = step_by_table(tables[zeros - 1][byte], 0);
  }
  return tables;
}();

std::uint32_t extend_by_tables(std::uint32_t state, ByteSpan bytes) {
  for (; bytes.size() >= 8; bytes = bytes.subspan(8)) {
    const std::uint64_t word = word_at(bytes.data()) ^ state;
    state = 0;
    for (std::size_t i = 0; i < 8; ++i) state ^= kWordSteps[7 - i][word >> 8 * i & 0xFF];
  }
  for (const std::uint8_t byte : bytes) state = step_by_table(state, byte);
  return state;
}

#if defined(__x86_64__) || defined(__ARM_FEATURE_CRC32)

// The instruction takes three cycles but can start in every cycle, so three stripes are summed side by side.
constexpr std::size_t kStripe_bytes = 256;

// The effect of one stripe of zeros on a state. It is linear, so a table for each byte of the state suffices.
constexpr std::array<ByteTable, 4> kStripeSteps = [] {
  std::array<ByteTable, 4> tables{};
  for (std::uint32_t bit = 0; bit < 32; ++bit) {
    std::uint32_t state = 1U << bit;
    for (std::size_t i = 0; i < kStripe_bytes; ++i) state = step_by_table(state, 0);
    for (std::uint32_t byte = 0; byte < 256; ++byte) {
      if ((byte >> bit % 8 & 1) != 0) tables[bit / 8][byte] ^= state;
    }
  }
  return tables;
}();

std::uint32_t skip_stripe(std::uint32_t state) {
  return kStripeSteps[0][state & 0xFF] ^ kStripeSteps[1][state >> 8 & 0xFF] ^
         kStripeSteps[2][state >> 16 & 0xFF] ^ kStripeSteps[3][state >> 24];
}

// Assembly needs no compiler flag for the whole unit, which would let the instruction spread to other code.
#if defined(__x86_64__)
bool has_instruction() {
  return __builtin_cpu_supports("sse4.2");
}
std::uint32_t step_by_word(std::uint32_t state, const std::uint8_t* bytes) {
  __asm__("crc32q %1, %q0" : "+r"(state) : "rm"(word_at(bytes)));
  return state;
}
#else
bool has_instruction() {
  return true;
}
std::uint32_t step_by_word(std::uint32_t state, const std::uint8_t* bytes) {
  __asm__("crc32cx %w0, %w0, %x1" : "+r"(state) : "r"(word_at(bytes)));
  return state;
}
#endif

std::uint32_t extend_by_instruction(std::uint32_t state, ByteSpan bytes) {
  const std::uint8_t* next = bytes.data();
  std::size_t left_bytes = bytes.size();
  for (; left_bytes >= 3 * kStripe_bytes; left_bytes -= 3 * kStripe_bytes, next += 3 * kStripe_bytes) {
    std::uint32_t second = 0;
    std::uint32_t third = 0;
    for (std::size_t i = 0; i < kStripe_bytes; i += 8) {
      state = step_by_word(state, next + i);
      second = step_by_word(second, next + kStripe_bytes + i);
      third = step_by_word(third, next + 2 * kStripe_bytes + i);
    }
    state = skip_stripe(skip_stripe(state) ^ second) ^ third;
  }
  for (; left_bytes >= 8; left_bytes -= 8, next += 8) state = step_by_word(state, next);
  for (; left_bytes > 0; --left_bytes, ++next) state = step_by_table(state, *next);
  return state;
}

#endif

}  // namespace

std::uint32_t crc32c_extend(std::uint32_t crc, std::span<const std::uint8_t> bytes) noexcept {
  const std::uint32_t state = ~crc;
#if defined(__x86_64__) || defined(__ARM_FEATURE_CRC32)
  if (has_instruction()) return ~extend_by_instruction(state, bytes);
#endif
  return ~extend_by_tables(state, bytes);
}

std::uint32_t crc32c(const SliceList& slices) noexcept {
  std::uint32_t crc = 0;
  for (const Slice& slice : slices) crc = crc32c_extend(crc, slice.bytes());
  return crc;
}

}  // namespace wt::formats
