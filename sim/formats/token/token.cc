#include "sim/formats/token/token.h"

#include <openssl/bio.h>
#include <openssl/bn.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/pem.h>
#include <openssl/rsa.h>
#include <openssl/x509.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <vector>

#include "sim/formats/json/json_reader.h"
#include "sim/formats/json/json_writer.h"
#include "sim/formats/text/base64.h"

namespace wt {
namespace {

std::span<const std::uint8_t> bytes_of(std::string_view text) {
  return {reinterpret_cast<const std::uint8_t*>(text.data()), text.size()};
}

// Returns null for an algorithm that is not based on a secret.
const EVP_MD* hash_of(std::string_view algorithm) {
  if (algorithm == "HS256") return EVP_sha256();
  if (algorithm == "HS384") return EVP_sha384();
  return algorithm == "HS512" ? EVP_sha512() : nullptr;
}

std::string hmac(const EVP_MD* hash, std::string_view secret, std::string_view text) {
  std::optional<std::vector<std::uint8_t>> binary;
  if (secret.starts_with(kBinarySecretPrefix))
    binary = base64_decode(secret.substr(kBinarySecretPrefix.size()), Base64Alphabet::kStandard);
  if (binary) secret = {reinterpret_cast<const char*>(binary->data()), binary->size()};
  unsigned char digest[EVP_MAX_MD_SIZE];
  unsigned int size = 0;
  HMAC(hash, secret.data(), static_cast<int>(secret.size()), bytes_of(text).data(), text.size(), digest,
       &size);
  return std::string(reinterpret_cast<const char*>(digest), size);
}

// Returns null for an algorithm that is not based on a public key.
const EVP_MD* public_hash_of(std::string_view algorithm) {
  const std::string_view family = algorithm.substr(0, 2);
  if (family != "RS" && family != "PS" && family != "ES") return nullptr;
  return hash_of("HS" + std::string(algorithm.substr(2)));
}

// A token has the two numbers of an ECDSA signature side by side, whereas OpenSSL wants them in DER form.
std::vector<std::uint8_t> ecdsa_in_der(std::span<const std::uint8_t> numbers) {
  const std::size_t half = numbers.size() / 2;
  const std::unique_ptr<ECDSA_SIG, decltype(&ECDSA_SIG_free)> pair(ECDSA_SIG_new(), &ECDSA_SIG_free);
  ECDSA_SIG_set0(pair.get(), BN_bin2bn(numbers.data(), static_cast<int>(half), nullptr),
                 BN_bin2bn(numbers.subspan(half).data(), static_cast<int>(half), nullptr));
  std::vector<std::uint8_t> der(static_cast<std::size_t>(std::max(i2d_ECDSA_SIG(pair.get(), nullptr), 0)));
  std::uint8_t* next = der.data();
  i2d_ECDSA_SIG(pair.get(), &next);
  return der;
}

bool is_signed_by(std::string_view public_key, std::string_view algorithm, std::string_view text,
                  std::string_view signature) {
  const std::unique_ptr<BIO, decltype(&BIO_free)> source(
      BIO_new_mem_buf(public_key.data(), static_cast<int>(public_key.size())), &BIO_free);
  const std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> key(
      PEM_read_bio_PUBKEY(source.get(), nullptr, nullptr, nullptr), &EVP_PKEY_free);
  const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> context(EVP_MD_CTX_new(), &EVP_MD_CTX_free);
  const bool is_ecdsa = algorithm.starts_with("ES");
  const EVP_MD* hash = public_hash_of(algorithm);
  if (key == nullptr || hash == nullptr ||
      EVP_PKEY_base_id(key.get()) != (is_ecdsa ? EVP_PKEY_EC : EVP_PKEY_RSA))
    return false;
  EVP_PKEY_CTX* parameters = nullptr;
  if (EVP_DigestVerifyInit(context.get(), &parameters, hash, nullptr, key.get()) != 1) return false;
  if (algorithm.starts_with("PS") && EVP_PKEY_CTX_set_rsa_padding(parameters, RSA_PKCS1_PSS_PADDING) != 1)
    return false;
  std::span<const std::uint8_t> bytes = bytes_of(signature);
  std::vector<std::uint8_t> der;
  if (is_ecdsa) {
    if (std::ssize(bytes) != std::ptrdiff_t{2} * ((EVP_PKEY_bits(key.get()) + 7) / 8)) return false;
    der = ecdsa_in_der(bytes);
    bytes = der;
  }
  return EVP_DigestVerify(context.get(), bytes.data(), bytes.size(), bytes_of(text).data(), text.size()) == 1;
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
  const unsigned char* next = bytes_of(bytes).data();
  const std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> key(
      d2i_PUBKEY(nullptr, &next, static_cast<long>(bytes.size())), &EVP_PKEY_free);
  ERR_clear_error();
  if (key == nullptr) return std::string(kBinarySecretPrefix) + text;
  constexpr std::size_t kLine_bytes = 64;
  std::string pem = "-----BEGIN PUBLIC KEY-----\n";
  for (std::size_t at = 0; at < text.size(); at += kLine_bytes) pem += text.substr(at, kLine_bytes) + "\n";
  return pem + "-----END PUBLIC KEY-----\n";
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
  const EVP_MD* hash = hash_of(algorithm);
  if (hash == nullptr && public_hash_of(algorithm) == nullptr && algorithm != "none") {
    return absl::UnauthenticatedError("Failed to authentication token: the algorithm '" +
                                      std::string(algorithm.substr(0, 16)) + "' is not supported");
  }
  bool holds = algorithm == "none" && signature->empty();
  if (is_public) {
    holds = is_signed_by(key, algorithm, content, *signature);
    ERR_clear_error();
  } else if (!key.empty()) {
    holds = hash != nullptr && hmac(hash, key, content) == *signature;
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
  const std::string content = encoded(R"({"alg":"HS256"})") + "." + encoded(claims);
  return content + "." + encoded(hmac(EVP_sha256(), secret, content));
}

}  // namespace wt
