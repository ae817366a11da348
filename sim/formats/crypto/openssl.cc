// The functions of crypto.h on OpenSSL, which no other file of the simulation uses.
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

#include "sim/formats/crypto/crypto.h"
#include "sim/kernel/finding.h"

namespace wt::crypto {
namespace {

using PublicKey = std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)>;

const EVP_MD* method(Digest digest) noexcept {
  if (digest == Digest::md5) return EVP_md5();
  if (digest == Digest::sha256) return EVP_sha256();
  return digest == Digest::sha384 ? EVP_sha384() : EVP_sha512();
}

unsigned char* writable(std::string& text) noexcept {
  return reinterpret_cast<unsigned char*>(text.data());
}
const unsigned char* readable(std::string_view text) noexcept {
  return reinterpret_cast<const unsigned char*>(text.data());
}

std::string ecdsa_in_der(std::string_view numbers) {
  const std::size_t half = numbers.size() / 2;
  const std::unique_ptr<ECDSA_SIG, decltype(&ECDSA_SIG_free)> pair(ECDSA_SIG_new(), &ECDSA_SIG_free);
  ECDSA_SIG_set0(pair.get(), BN_bin2bn(readable(numbers), static_cast<int>(half), nullptr),
                 BN_bin2bn(readable(numbers.substr(half)), static_cast<int>(half), nullptr));
  std::string der(static_cast<std::size_t>(std::max(i2d_ECDSA_SIG(pair.get(), nullptr), 0)), '\0');
  unsigned char* next = writable(der);
  i2d_ECDSA_SIG(pair.get(), &next);
  return der;
}

bool is_signed_by(EVP_PKEY& key, SignatureScheme scheme, Digest digest, std::string_view data,
                  std::string_view signature) {
  const bool is_ecdsa = scheme == SignatureScheme::ecdsa;
  if (EVP_PKEY_base_id(&key) != (is_ecdsa ? EVP_PKEY_EC : EVP_PKEY_RSA)) return false;
  const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> context(EVP_MD_CTX_new(), &EVP_MD_CTX_free);
  EVP_PKEY_CTX* parameters = nullptr;
  if (EVP_DigestVerifyInit(context.get(), &parameters, method(digest), nullptr, &key) != 1) return false;
  if (scheme == SignatureScheme::rsa_pss &&
      EVP_PKEY_CTX_set_rsa_padding(parameters, RSA_PKCS1_PSS_PADDING) != 1)
    return false;
  std::string der;
  if (is_ecdsa) {
    if (std::ssize(signature) != std::ptrdiff_t{2} * ((EVP_PKEY_bits(&key) + 7) / 8)) return false;
    der = ecdsa_in_der(signature);
    signature = der;
  }
  return EVP_DigestVerify(context.get(), readable(signature), signature.size(), readable(data),
                          data.size()) == 1;
}

}  // namespace

std::string hash(Digest digest, std::string_view data) {
  std::string out(size_bytes(digest), '\0');
  const int done = EVP_Digest(data.data(), data.size(), writable(out), nullptr, method(digest), nullptr);
  WT_INVARIANT(done == 1, "crypto.digest", "OpenSSL cannot compute a digest");
  return out;
}

std::string hmac(Digest digest, std::string_view key, std::string_view data) {
  std::string out(size_bytes(digest), '\0');
  // OpenSSL takes a null key for "the previous key".
  const char* const from = key.empty() ? "" : key.data();
  const unsigned char* done = HMAC(method(digest), from, static_cast<int>(key.size()), readable(data),
                                   data.size(), writable(out), nullptr);
  WT_INVARIANT(done != nullptr, "crypto.digest", "OpenSSL cannot compute an HMAC");
  return out;
}

std::string pbkdf2(Digest digest, std::string_view password, std::string_view salt, std::int32_t iterations) {
  std::string out(size_bytes(digest), '\0');
  const int done = PKCS5_PBKDF2_HMAC(password.data(), static_cast<int>(password.size()), readable(salt),
                                     static_cast<int>(salt.size()), iterations, method(digest),
                                     static_cast<int>(out.size()), writable(out));
  WT_INVARIANT(done == 1, "crypto.digest", "OpenSSL cannot derive a key");
  return out;
}

bool verify_signature(SignatureScheme scheme, Digest digest, std::string_view public_key_pem,
                      std::string_view data, std::string_view signature) {
  const std::unique_ptr<BIO, decltype(&BIO_free)> source(
      BIO_new_mem_buf(public_key_pem.data(), static_cast<int>(public_key_pem.size())), &BIO_free);
  const PublicKey key(
      source == nullptr ? nullptr : PEM_read_bio_PUBKEY(source.get(), nullptr, nullptr, nullptr),
      &EVP_PKEY_free);
  const bool is_valid = key != nullptr && is_signed_by(*key, scheme, digest, data, signature);
  ERR_clear_error();  // TLS runs on the same thread and would take these errors for its own.
  return is_valid;
}

bool is_der_public_key(std::string_view bytes) {
  const unsigned char* next = readable(bytes);
  const PublicKey key(d2i_PUBKEY(nullptr, &next, static_cast<long>(bytes.size())), &EVP_PKEY_free);
  ERR_clear_error();
  return key != nullptr;
}

}  // namespace wt::crypto
