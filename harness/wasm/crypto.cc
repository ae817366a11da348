// The functions of sim/formats/crypto/crypto.h without OpenSSL. Digests are computed inside the module,
// because a browser has none that return at once.
#include "sim/formats/crypto/crypto.h"

#include <md5.h>
#include <sha2.h>

#include "harness/host/config/key_types.h"
#include "harness/wasm/imports.h"

namespace wt::crypto {
namespace {

template <class Context, class Init, class Update, class Final>
std::string digest_with(Init init, Update update, Final final, std::string_view data, std::size_t out_bytes) {
  std::string out(out_bytes, '\0');
  Context context;
  init(&context);
  update(&context, reinterpret_cast<const std::uint8_t*>(data.data()), data.size());
  final(reinterpret_cast<std::uint8_t*>(out.data()), &context);
  return out;
}

std::string padded_key(std::string key, std::size_t block_bytes, char mask) {
  key.resize(block_bytes, '\0');
  for (char& byte : key) byte = static_cast<char>(byte ^ mask);
  return key;
}

}  // namespace

std::string hash(Digest digest, std::string_view data) {
  const std::size_t size = size_bytes(digest);
  if (digest == Digest::md5) return digest_with<MD5_CTX>(MD5Init, MD5Update, MD5Final, data, size);
  if (digest == Digest::sha256)
    return digest_with<SHA2_CTX>(SHA256Init, SHA256Update, SHA256Final, data, size);
  if (digest == Digest::sha384)
    return digest_with<SHA2_CTX>(SHA384Init, SHA384Update, SHA384Final, data, size);
  return digest_with<SHA2_CTX>(SHA512Init, SHA512Update, SHA512Final, data, size);
}

// RFC 2104
std::string hmac(Digest digest, std::string_view key, std::string_view data) {
  const std::size_t block_bytes = size_bytes(digest) > 32 ? 128 : 64;
  const std::string short_key = key.size() > block_bytes ? hash(digest, key) : std::string(key);
  const std::string inner = hash(digest, padded_key(short_key, block_bytes, 0x36).append(data));
  return hash(digest, padded_key(short_key, block_bytes, 0x5c).append(inner));
}

// RFC 8018. The key has the size of the digest, so it is the first block.
std::string pbkdf2(Digest digest, std::string_view password, std::string_view salt, std::int32_t iterations) {
  std::string round = hmac(digest, password, std::string(salt).append({0, 0, 0, 1}));
  std::string key = round;
  for (std::int32_t done = 1; done < iterations; ++done) {
    round = hmac(digest, password, round);
    for (std::size_t i = 0; i < key.size(); ++i) key[i] = static_cast<char>(key[i] ^ round[i]);
  }
  return key;
}

bool verify_signature(SignatureScheme scheme, Digest digest, std::string_view public_key_pem,
                      std::string_view data, std::string_view signature) {
  return harness::wasm::verify_on_host(static_cast<int>(scheme), static_cast<int>(digest),
                                       public_key_pem.data(), public_key_pem.size(), data.data(), data.size(),
                                       signature.data(), signature.size());
}

bool is_der_public_key(std::string_view bytes) {
  return harness::wasm::key_type_on_host(bytes.data(), bytes.size(), false) != 0;
}

}  // namespace wt::crypto

wt::harness::KeyType wt::harness::type_of_public_key(std::string_view pem) {
  return static_cast<KeyType>(wasm::key_type_on_host(pem.data(), pem.size(), true));
}
