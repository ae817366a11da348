#include "harness/host/config/key_types.h"

#include <openssl/err.h>
#include <openssl/pem.h>

#include <memory>

namespace wt::harness {

KeyType type_of_public_key(std::string_view pem) {
  const std::unique_ptr<BIO, decltype(&BIO_free)> source(
      BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())), &BIO_free);
  const std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> key(
      PEM_read_bio_PUBKEY(source.get(), nullptr, nullptr, nullptr), &EVP_PKEY_free);
  ERR_clear_error();
  if (key == nullptr) return KeyType::unreadable;
  if (EVP_PKEY_base_id(key.get()) == EVP_PKEY_RSA) return KeyType::rsa;
  return EVP_PKEY_base_id(key.get()) == EVP_PKEY_EC ? KeyType::ec : KeyType::other;
}

}  // namespace wt::harness
