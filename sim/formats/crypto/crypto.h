// All the cryptography that the simulation needs, as pure functions on bytes that are kept in strings.
//
// openssl.cc defines them. A build without OpenSSL links its own definitions in place of that file.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace wt::crypto {

enum class Digest : std::uint8_t { md5, sha256, sha384, sha512 };

constexpr std::size_t size_bytes(Digest digest) noexcept {
  if (digest == Digest::md5) return 16;
  if (digest == Digest::sha256) return 32;
  return digest == Digest::sha384 ? 48 : 64;
}

// Each of these three returns size_bytes(digest) bytes.
std::string hash(Digest digest, std::string_view data);
std::string hmac(Digest digest, std::string_view key, std::string_view data);
std::string pbkdf2(Digest digest, std::string_view password, std::string_view salt, std::int32_t iterations);

// An ECDSA signature consists of its two numbers side by side (IEEE P1363), as in a JSON Web Token.
enum class SignatureScheme : std::uint8_t { rsa_pkcs1, rsa_pss, ecdsa };

// Also returns false if the key cannot be read or does not belong to the scheme.
bool verify_signature(SignatureScheme scheme, Digest digest, std::string_view public_key_pem,
                      std::string_view data, std::string_view signature);

// Returns whether the bytes begin with a public key in DER form (SubjectPublicKeyInfo).
bool is_der_public_key(std::string_view bytes);

}  // namespace wt::crypto
