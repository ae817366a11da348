#include "sim/formats/uuid.h"

#include <algorithm>

#include "sim/formats/text/base64.h"

namespace wt {
namespace {

constexpr std::string_view kHexDigits = "0123456789abcdef";

bool dash_follows(std::size_t byte) {
  return byte == 3 || byte == 5 || byte == 7 || byte == 9;
}

}  // namespace

std::string Uuid::text() const {
  return base64_encode(bytes, Base64Alphabet::kUrl);
}

std::optional<Uuid> Uuid::from_text(std::string_view text) {
  const auto decoded = base64_decode(text, Base64Alphabet::kUrl);
  if (text.size() != 22 || !decoded || decoded->size() != 16) return std::nullopt;
  Uuid uuid;
  std::copy(decoded->begin(), decoded->end(), uuid.bytes.begin());
  return uuid;
}

std::string Uuid::hex_text() const {
  std::string text;
  text.reserve(36);
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    text.push_back(kHexDigits[bytes[i] >> 4]);
    text.push_back(kHexDigits[bytes[i] & 15]);
    if (dash_follows(i)) text.push_back('-');
  }
  return text;
}

Uuid Uuid::from_halves(std::uint64_t high, std::uint64_t low) noexcept {
  Uuid uuid;
  store_big_endian<8>(uuid.bytes.data(), high);
  store_big_endian<8>(uuid.bytes.data() + 8, low);
  return uuid;
}

}  // namespace wt
