#include "harness/host/config/key_sets.h"

#include <openssl/bn.h>
#include <openssl/core_names.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/param_build.h>
#include <openssl/x509.h>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

#include "harness/core/journal/text_file.h"
#include "sim/formats/json/json_writer.h"
#include "sim/formats/text/base64.h"
#include "sim/formats/token/token.h"
#include "sim/kafka/security/sasl/key_set.h"

namespace wt::harness {
namespace {

constexpr std::size_t kMostSetKeys = 100;

using BigNumber = std::unique_ptr<BIGNUM, decltype(&BN_free)>;

std::vector<std::uint8_t> member_bytes(json_text::Object& key, const std::string& name) {
  return base64_decode(key[name], Base64Alphabet::kUrl).value_or(std::vector<std::uint8_t>());
}

BigNumber member_number(json_text::Object& key, const std::string& name) {
  const std::vector<std::uint8_t> bytes = member_bytes(key, name);
  return {BN_bin2bn(bytes.data(), static_cast<int>(bytes.size()), nullptr), &BN_free};
}

// Returns the key in PEM form, or an empty text if the parameters make none.
std::string public_key_from(const std::string& type, OSSL_PARAM_BLD* builder) {
  const std::unique_ptr<OSSL_PARAM, decltype(&OSSL_PARAM_free)> parameters(OSSL_PARAM_BLD_to_param(builder),
                                                                           &OSSL_PARAM_free);
  const std::unique_ptr<EVP_PKEY_CTX, decltype(&EVP_PKEY_CTX_free)> context(
      EVP_PKEY_CTX_new_from_name(nullptr, type.c_str(), nullptr), &EVP_PKEY_CTX_free);
  EVP_PKEY* key = nullptr;
  unsigned char* der = nullptr;
  const bool is_made = EVP_PKEY_fromdata_init(context.get()) == 1 &&
                       EVP_PKEY_fromdata(context.get(), &key, EVP_PKEY_PUBLIC_KEY, parameters.get()) == 1;
  const int size = is_made ? i2d_PUBKEY(key, &der) : 0;
  std::string pem;
  if (size > 0) pem = token_key_of(std::string(der, der + size));
  OPENSSL_free(der);
  EVP_PKEY_free(key);
  ERR_clear_error();
  // A text of another form would count as a secret.
  return pem.starts_with("-----BEGIN") ? pem : "";
}

// Returns an empty text for a key that is not an RSA or EC key for signatures.
std::string signing_key_of(json_text::Object& key) {
  if (!key["use"].empty() && key["use"] != "sig") return "";
  const std::unique_ptr<OSSL_PARAM_BLD, decltype(&OSSL_PARAM_BLD_free)> builder(OSSL_PARAM_BLD_new(),
                                                                                &OSSL_PARAM_BLD_free);
  if (key["kty"] == "RSA") {
    const BigNumber modulus = member_number(key, "n");
    const BigNumber exponent = member_number(key, "e");
    if (BN_is_zero(modulus.get()) == 1 || BN_is_zero(exponent.get()) == 1) return "";
    OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_RSA_N, modulus.get());
    OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_RSA_E, exponent.get());
    return public_key_from("RSA", builder.get());
  }
  if (key["kty"] != "EC") return "";
  constexpr char kUncompressed = 4;
  std::string point(1, kUncompressed);
  for (const char* const name : {"x", "y"}) {
    for (const std::uint8_t byte : member_bytes(key, name)) point.push_back(static_cast<char>(byte));
  }
  OSSL_PARAM_BLD_push_utf8_string(builder.get(), OSSL_PKEY_PARAM_GROUP_NAME, key["crv"].c_str(), 0);
  OSSL_PARAM_BLD_push_octet_string(builder.get(), OSSL_PKEY_PARAM_PUB_KEY, point.data(), point.size());
  return public_key_from("EC", builder.get());
}

// The error is a clause that says why there are no keys.
StatusOr<std::string> read_key_set(const std::string& url) {
  const auto none = [](const std::string& why) { return make_status(StatusCode::kInvalidArgument, why); };
  if (!url.starts_with("file:")) return none("only a file: URL is read");
  const std::string path = url.substr(url.find(':') + (url.starts_with("file://") ? 3 : 1));
  const StatusOr<std::string> text = read_text_file(path);
  if (!text.ok()) return none("'" + path + "' cannot be read: " + std::string(message_of(text.status())));
  json_text::Object set = json_text::read_object(*text).value_or(json_text::Object());
  const std::vector<std::string> keys =
      json_text::read_list(set["keys"]).value_or(std::vector<std::string>());
  if (keys.size() > kMostSetKeys) return none("'" + path + "' has more than 100 keys");
  JsonWriter out;
  out.begin_list();
  bool has_key = false;
  for (const std::string& listed : keys) {
    json_text::Object key = json_text::read_object(listed).value_or(json_text::Object());
    const std::string pem = signing_key_of(key);
    if (pem.empty()) continue;
    out.begin_object().member("kid", key["kid"]).member("pem", pem).end_object();
    has_key = true;
  }
  if (!has_key) return none("'" + path + "' is no key set with an RSA or EC key for signatures");
  return out.end_list().take();
}

}  // namespace

void take_key_set(cluster::ClusterOptions& options, const std::string& name, const std::string& url) {
  const std::string kept(kafka::sasl::kKeySetConfig);
  options.static_configs.erase(kept);
  options.warnings.erase(name);
  if (url.empty()) return;
  const StatusOr<std::string> keys = read_key_set(url);
  if (keys.ok()) {
    options.static_configs[kept] = *keys;
  } else {
    options.warnings[name] = "The broker config '" + name + "' has no effect, because " +
                             std::string(message_of(keys.status())) + ".";
  }
}

}  // namespace wt::harness
