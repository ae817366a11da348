#include "sim/formats/text/base64.h"

#include "absl/strings/escaping.h"

namespace wt {

std::string base64_encode(std::span<const std::uint8_t> bytes, Base64Alphabet alphabet) {
  const absl::string_view data(reinterpret_cast<const char*>(bytes.data()), bytes.size());
  return alphabet == Base64Alphabet::kUrl ? absl::WebSafeBase64Escape(data) : absl::Base64Escape(data);
}

std::optional<std::vector<std::uint8_t>> base64_decode(std::string_view text, Base64Alphabet alphabet) {
  // Abseil skips blanks and takes '.' for padding. The brokers refuse both in SCRAM messages and tokens.
  if (text.find_first_of(" \t\n\v\f\r.") != std::string_view::npos) return std::nullopt;
  const auto unescape = alphabet == Base64Alphabet::kUrl ? absl::WebSafeBase64Unescape : absl::Base64Unescape;
  std::string bytes;
  if (!unescape({text.data(), text.size()}, &bytes)) return std::nullopt;
  return std::vector<std::uint8_t>(bytes.begin(), bytes.end());
}

}  // namespace wt
