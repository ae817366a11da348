// A 16-byte identifier (topic, broker incarnation, directory, member), ordered by its bytes.
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "sim/formats/big_endian.h"

namespace wt {

struct Uuid {
  std::array<std::uint8_t, 16> bytes{};

  bool is_zero() const noexcept { return (high() | low()) == 0; }
  friend bool operator==(const Uuid& a, const Uuid& b) noexcept {
    return a.high() == b.high() && a.low() == b.low();
  }
  friend std::strong_ordering operator<=>(const Uuid& a, const Uuid& b) noexcept {
    return a.high() != b.high() ? a.high() <=> b.high() : a.low() <=> b.low();
  }

  // Kafka's text form: base64 with the URL alphabet, 22 characters, no padding.
  std::string text() const;
  static std::optional<Uuid> from_text(std::string_view text);
  // The canonical form, 8-4-4-4-12 lower-case hexadecimal digits: how Pulsar's properties show it.
  std::string hex_text() const;
  // The identifier whose big-endian halves are these.
  static Uuid from_halves(std::uint64_t high, std::uint64_t low) noexcept;
  std::uint64_t high() const noexcept { return load_big_endian<8>(bytes.data()); }
  std::uint64_t low() const noexcept { return load_big_endian<8>(bytes.data() + 8); }
};

}  // namespace wt
