#include "sim/formats/token/token.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "sim/formats/crypto/crypto.h"
#include "sim/formats/json/json_reader.h"
#include "sim/formats/json/json_writer.h"
#include "sim/formats/text/base64.h"
#include "sim/kernel/hash.h"

namespace wt {
namespace {

std::span<const std::uint8_t> bytes_of(std::string_view text) {
  return {reinterpret_cast<const std::uint8_t*>(text.data()), text.size()};
}

// Returns nothing for an algorithm that is not supported, and for "none".
std::optional<crypto::Digest> digest_of(std::string_view algorithm) {
  const std::string_view family = algorithm.substr(0, 2);
  if (family != "HS" && family != "RS" && family != "PS" && family != "ES") return std::nullopt;
  const std::string_view bits = algorithm.substr(2);
  if (bits == "256") return crypto::Digest::sha256;
  if (bits == "384") return crypto::Digest::sha384;
  if (bits == "512") return crypto::Digest::sha512;
  return std::nullopt;
}

// Returns nothing for an algorithm that is not based on a public key.
std::optional<crypto::SignatureScheme> scheme_of(std::string_view algorithm) {
  if (algorithm.starts_with("RS")) return crypto::SignatureScheme::rsa_pkcs1;
  if (algorithm.starts_with("PS")) return crypto::SignatureScheme::rsa_pss;
  if (algorithm.starts_with("ES")) return crypto::SignatureScheme::ecdsa;
  return std::nullopt;
}

std::string sign_with_secret(crypto::Digest digest, std::string_view secret, std::string_view text) {
  std::optional<std::vector<std::uint8_t>> binary;
  if (secret.starts_with(kBinarySecretPrefix))
    binary = base64_decode(secret.substr(kBinarySecretPrefix.size()), Base64Alphabet::kStandard);
  if (binary) secret = {reinterpret_cast<const char*>(binary->data()), binary->size()};
  return crypto::hmac(digest, secret, text);
}

std::optional<std::string> decoded(std::string_view part) {
  const auto bytes = base64_decode(part, Base64Alphabet::kUrl);
  if (!bytes) return std::nullopt;
  return std::string(bytes->begin(), bytes->end());
}

std::string encoded(std::string_view text) {
  return base64_encode(bytes_of(text), Base64Alphabet::kUrl);
}

std::string_view member(const json_text::Object& object, std::string_view name) {
  const auto found = object.find(name);
  return found == object.end() ? std::string_view() : std::string_view(found->second);
}

// A claim is one text or a list of them.
std::vector<std::string> values_of(const json_text::Object& claims, std::string_view name) {
  const std::string_view value = member(claims, name);
  return json_text::read_list(value).value_or(std::vector<std::string>{std::string(value)});
}

}  // namespace

std::string token_key_of(std::string_view bytes) {
  if (bytes.starts_with("-----BEGIN")) return std::string(bytes);
  const std::string text = base64_encode(bytes_of(bytes), Base64Alphabet::kStandard);
  if (!crypto::is_der_public_key(bytes)) return std::string(kBinarySecretPrefix) + text;
  constexpr std::size_t kLine_bytes = 64;
  std::string pem = "-----BEGIN PUBLIC KEY-----\n";
  for (std::size_t at = 0; at < text.size(); at += kLine_bytes) pem += text.substr(at, kLine_bytes) + "\n";
  return pem + "-----END PUBLIC KEY-----\n";
}

std::string checked_signature(std::string_view key) {
  return encoded("checked " + std::to_string(hash_text(key)));
}

absl::StatusOr<json_text::Object> claims_of_token(std::string_view token, std::string_view key) {
  const std::size_t first = token.find('.');
  const std::size_t second = first == std::string_view::npos ? first : token.find('.', first + 1);
  if (second == std::string_view::npos)
    return absl::UnauthenticatedError("Failed to authentication token: no JWT");
  const std::string_view content = token.substr(0, second);
  const std::optional<std::string> head = decoded(token.substr(0, first));
  const std::optional<std::string> body = decoded(token.substr(first + 1, second - first - 1));
  const std::optional<std::string> signature = decoded(token.substr(second + 1));
  const auto about = head ? json_text::read_object(*head) : std::nullopt;
  const auto claims = body ? json_text::read_object(*body) : std::nullopt;
  if (!about || !claims || !signature)
    return absl::UnauthenticatedError("Failed to authentication token: it cannot be read");
  const bool is_public = key.starts_with("-----BEGIN");
  // The key says which way it is, never the token.
  const std::string_view algorithm = member(*about, "alg");
  const std::optional<crypto::Digest> digest = digest_of(algorithm);
  const std::optional<crypto::SignatureScheme> scheme = scheme_of(algorithm);
  if (!digest && algorithm != "none") {
    return absl::UnauthenticatedError("Failed to authentication token: the algorithm '" +
                                      std::string(algorithm.substr(0, 16)) + "' is not supported");
  }
  bool holds = algorithm == "none" && signature->empty();
  if (!key.empty() && token.substr(second + 1) == checked_signature(key)) {
    holds = true;
  } else if (is_public) {
    holds = digest && scheme && crypto::verify_signature(*scheme, *digest, key, content, *signature);
  } else if (!key.empty()) {
    holds = digest && !scheme && sign_with_secret(*digest, key, content) == *signature;
  }
  if (!holds)
    return absl::UnauthenticatedError("Failed to authentication token: JWT signature does not match");
  return *claims;
}

absl::StatusOr<std::string> role_of_token(std::string_view token, std::string_view key, std::int64_t now_s,
                                          const TokenClaims& wanted) {
  const absl::StatusOr<json_text::Object> claims = claims_of_token(token, key);
  if (!claims.ok()) return claims.status();
  const std::string_view end = member(*claims, "exp");
  if (!end.empty() && json_text::to_number(end).value_or(0) <= now_s)
    return absl::UnauthenticatedError("Failed to authentication token: JWT expired");
  if (json_text::to_number(member(*claims, "nbf")).value_or(0) > now_s)
    return absl::UnauthenticatedError("Failed to authentication token: JWT is not valid yet");
  if (!wanted.audience_claim.empty() &&
      std::ranges::count(values_of(*claims, wanted.audience_claim), wanted.audience) == 0)
    return absl::UnauthenticatedError("Failed to authentication token: it is meant for another audience");
  const std::vector<std::string> roles = values_of(*claims, wanted.role);
  std::string role = roles.empty() ? std::string() : roles.front();
  if (role.empty()) return absl::UnauthenticatedError("Failed to authentication token: it names no role");
  return role;
}

std::string make_token(std::string_view role, std::string_view secret) {
  JsonWriter claims;
  claims.begin_object().member("sub", role).end_object();
  return sign_token(claims.take(), secret);
}

std::string sign_token(std::string_view claims, std::string_view secret) {
  return signed_again(encoded(R"({"alg":"HS256"})") + "." + encoded(claims) + ".", secret);
}

std::string signed_again(std::string_view token, std::string_view secret) {
  const std::string content(token.substr(0, token.rfind('.')));
  return content + "." + encoded(sign_with_secret(crypto::Digest::sha256, secret, content));
}

}  // namespace wt
