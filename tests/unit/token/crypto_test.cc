// What any implementation of crypto.h must compute. The values come from Python's hashlib and `openssl dgst`.
#include "sim/formats/crypto/crypto.h"

#include "absl/strings/escaping.h"
#include "tests/catch.h"
#include "tests/hex.h"

namespace wt::crypto {
namespace {

constexpr const char* kRsaKey =
    "-----BEGIN PUBLIC KEY-----\n"
    "MIGfMA0GCSqGSIb3DQEBAQUAA4GNADCBiQKBgQCrJWfsobTLRYVevOJKG6YWtt6s\n"
    "JPMKsmqaJxbGaSpDSQ0DOv5/xDdB81+b6qax3aJ0ed329DtchujCjs2sStUsjfMN\n"
    "DSYq8fi/JeJwjmWbdv9kw3RSMWmxeP7CsEEf3PZSQgUWm48ZjB+7i+RGHvyLr0by\n"
    "BULiQywz0IT/J8c4gwIDAQAB\n"
    "-----END PUBLIC KEY-----\n";
constexpr const char* kCurveKey =
    "-----BEGIN PUBLIC KEY-----\n"
    "MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEo9D94sqdBNf8JPKo3gz7l3Ua+G6A\n"
    "pArDjJQ+H0loqJe7bAUEn33wuM5DJIaJYuhiFrbRkkhSdn3u/a+LEA1XTA==\n"
    "-----END PUBLIC KEY-----\n";
constexpr const char* kCurveKeyDer =
    "3059301306072a8648ce3d020106082a8648ce3d03010703420004a3d0fde2ca9d04d7fc24f2a8de0cfb97751af86e80"
    "a40ac38c943e1f4968a897bb6c05049f7df0b8ce4324868962e86216b6d1924852767deefdaf8b100d574c";
// Each of these signs "abc".
constexpr const char* kPkcs1Sha384 =
    "8e0707fd5057996383b9b6a0977abe286703a45acdd33a0a07444af792efba0d974614363db9810b1b28bced528f2c66"
    "17e0740b29b5f4815c66ce528d715131059a7b2887a7b8b14150894d2238a50f33cd58b3d7b7ed1e272b16486125131f"
    "f39e6e9556594eae7f63258a55f5e5d668a1a13dfb785d184e59774d4d5668dd";
constexpr const char* kPssSha256 =
    "689d0810aec2a5ccd692ccb0d47dbddb9e560c4c694a8d6c7f87a2518a2b7703194683b1f35290cd87b2d865497003f1"
    "62ba9908b2e124697bf9ade5b8fb1eb5dca348e908f5451584461ad0212176aa11fd085a712fd1dc61303cf52d2f31e6"
    "52459edd95464669a23a7ff902bfad9ed5447d4530796c61e2e11c1c3d25760b";
constexpr const char* kEcdsaSha256 =
    "e7ac49e722a68201e7e3f3355b6b94b791a60cb4d19da976b5afc47820b1bf287bcfdfe7bcfe946bc97f2aa0ddf1c01c"
    "45eb89b9a81c978a7d3b3aa6ae26c980";

TEST_CASE("digests, HMACs and derived keys have their known values") {
  struct Row {
    Digest digest;
    std::string hash, hmac, pbkdf2;  // the first eight bytes of each
  };
  const Row rows[] = {
      {Digest::md5, "900150983cd24fb0", "dd2701993d29fdd0", "042407b552be345a"},
      {Digest::sha256, "ba7816bf8f01cfea", "fd7adb152c05ef80", "ae4d0c95af6b46d3"},
      {Digest::sha384, "cb00753f45a35e8b", "948f7c5caa500c31", "54f775c6d790f219"},
      {Digest::sha512, "ddaf35a193617aba", "29689f6b79a8dd68", "e1d9c16aa681708a"},
  };
  for (const Row& row : rows) {
    const auto start_of = [&row](const std::string& bytes) {
      CHECK(bytes.size() == size_bytes(row.digest));
      return absl::BytesToHexString(bytes.substr(0, 8));
    };
    CHECK(start_of(hash(row.digest, "abc")) == row.hash);
    CHECK(start_of(hmac(row.digest, {}, "abc")) == row.hmac);
    CHECK(start_of(pbkdf2(row.digest, "password", "salt", 2)) == row.pbkdf2);
  }
}

TEST_CASE("a signature holds only with its own scheme, digest, key and data") {
  struct Row {
    SignatureScheme scheme;
    Digest digest;
    const char* key;
    const char* signature;
  };
  const Row rows[] = {
      {SignatureScheme::rsa_pkcs1, Digest::sha384, kRsaKey, kPkcs1Sha384},
      {SignatureScheme::rsa_pss, Digest::sha256, kRsaKey, kPssSha256},
      {SignatureScheme::ecdsa, Digest::sha256, kCurveKey, kEcdsaSha256},
  };
  for (const Row& row : rows) {
    const std::string signature = wt::test::bytes_of_hex(row.signature);
    for (const Row& other : rows)
      CHECK(verify_signature(other.scheme, row.digest, row.key, "abc", signature) == (&other == &row));
    CHECK_FALSE(verify_signature(row.scheme, Digest::sha512, row.key, "abc", signature));
    CHECK_FALSE(verify_signature(row.scheme, row.digest, row.key, "abd", signature));
    CHECK_FALSE(verify_signature(row.scheme, row.digest, row.key, "abc", signature.substr(1)));
    CHECK_FALSE(verify_signature(row.scheme, row.digest, "no key", "abc", signature));
    CHECK_FALSE(verify_signature(row.scheme, row.digest, {}, "abc", signature));
  }
}

TEST_CASE("a public key in DER form is told from a secret") {
  const std::string key = wt::test::bytes_of_hex(kCurveKeyDer);
  CHECK(is_der_public_key(key));
  CHECK_FALSE(is_der_public_key(key.substr(0, key.size() - 1)));
  CHECK_FALSE(is_der_public_key("a secret"));
}

}  // namespace
}  // namespace wt::crypto
