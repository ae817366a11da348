#include "harness/host/config/key_stores.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/pkcs12.h>

#include <cstddef>
#include <fstream>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "absl/strings/ascii.h"
#include "harness/core/journal/text_file.h"
#include "sim/cluster/key_store_configs.h"
#include "sim/config/resolver.h"
#include "sim/config/rows.h"

namespace wt::harness {
namespace {

constexpr std::size_t kMostStore_bytes = std::size_t{4} << 20;

using Bio = std::unique_ptr<BIO, decltype(&BIO_free)>;
using PrivateKey = std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)>;
using StoredCertificate = std::unique_ptr<X509, decltype(&X509_free)>;

struct StoreRows {
  const config::Def& type;
  const config::Def& location;
  const config::Def& password;
};
constexpr StoreRows kKeyStore = {config::broker::kSslKeystoreType, config::broker::kSslKeystoreLocation,
                                 config::broker::kSslKeystorePassword};
constexpr StoreRows kTrustStore = {config::broker::kSslTruststoreType, config::broker::kSslTruststoreLocation,
                                   config::broker::kSslTruststorePassword};

// Both are PEM text, and the key is not encrypted.
struct StoreContents {
  std::string certificates;
  std::string key;
};

Status unusable(const std::string& why) {
  return make_status(StatusCode::kInvalidArgument, why);
}

Bio source_of(const std::string& bytes) {
  return {BIO_new_mem_buf(bytes.data(), static_cast<int>(bytes.size())), &BIO_free};
}

std::string written_to(const Bio& sink) {
  char* data = nullptr;
  const long size = BIO_get_mem_data(sink.get(), &data);
  return size > 0 ? std::string(data, static_cast<std::size_t>(size)) : std::string();
}

std::string to_pem(X509* certificate) {
  const Bio sink(BIO_new(BIO_s_mem()), &BIO_free);
  if (certificate != nullptr) PEM_write_bio_X509(sink.get(), certificate);
  return written_to(sink);
}

std::string to_pem(EVP_PKEY* key) {
  const Bio sink(BIO_new(BIO_s_mem()), &BIO_free);
  if (key != nullptr) PEM_write_bio_PrivateKey(sink.get(), key, nullptr, nullptr, 0, nullptr, nullptr);
  return written_to(sink);
}

// The continued lines of a properties file lose their line ends, which OpenSSL needs.
std::string with_line_ends(std::string_view text) {
  constexpr std::string_view kDashes = "-----";
  constexpr std::size_t kLine_bytes = 64;
  std::string out;
  for (std::size_t begin = text.find("-----BEGIN "); begin != std::string_view::npos;
       begin = text.find("-----BEGIN ", begin + 1)) {
    const std::size_t label_end = text.find(kDashes, begin + kDashes.size());
    const std::size_t end = text.find("-----END ", label_end);
    if (end == std::string_view::npos || end < label_end + kDashes.size()) break;
    const std::size_t label_begin = text.find(' ', begin);
    const std::string label(text.substr(label_begin, label_end - label_begin));
    std::string body(text.substr(label_end + kDashes.size(), end - label_end - kDashes.size()));
    std::erase_if(body, [](char letter) { return absl::ascii_isspace(static_cast<unsigned char>(letter)); });
    out += "-----BEGIN" + label + "-----\n";
    for (std::size_t at = 0; at < body.size(); at += kLine_bytes) out += body.substr(at, kLine_bytes) + "\n";
    out += "-----END" + label + "-----\n";
    begin = end;
  }
  return out;
}

StoreContents read_pem(const std::string& text, std::string key_password) {
  const std::string pem = with_line_ends(text);
  StoreContents contents;
  const Bio certificates = source_of(pem);
  while (X509* const next = PEM_read_bio_X509(certificates.get(), nullptr, nullptr, key_password.data()))
    contents.certificates += to_pem(StoredCertificate(next, &X509_free).get());
  // With a password given, even an empty one, OpenSSL does not ask on the terminal.
  const PrivateKey key(PEM_read_bio_PrivateKey(source_of(pem).get(), nullptr, nullptr, key_password.data()),
                       &EVP_PKEY_free);
  contents.key = to_pem(key.get());
  return contents;
}

StatusOr<StoreContents> read_pkcs12(const std::string& bytes, const std::string& password) {
  if (bytes.starts_with("\xfe\xed\xfe\xed"))
    return unusable("the file is in the JKS format; convert it with keytool -importkeystore");
  const std::unique_ptr<PKCS12, decltype(&PKCS12_free)> store(d2i_PKCS12_bio(source_of(bytes).get(), nullptr),
                                                              &PKCS12_free);
  if (store == nullptr) return unusable("the file is not in the PKCS12 format");
  EVP_PKEY* key = nullptr;
  X509* own = nullptr;
  STACK_OF(X509)* others = nullptr;
  if (PKCS12_parse(store.get(), password.c_str(), &key, &own, &others) != 1)
    return unusable("its password is wrong, or the file is encrypted with an obsolete cipher");
  StoreContents contents{to_pem(StoredCertificate(own, &X509_free).get()),
                         to_pem(PrivateKey(key, &EVP_PKEY_free).get())};
  for (int i = 0; i < sk_X509_num(others); ++i) contents.certificates += to_pem(sk_X509_value(others, i));
  sk_X509_pop_free(others, X509_free);
  return contents;
}

Status unneeded(const std::string& why) {
  return make_status(StatusCode::kNotFound, why);
}

StatusOr<std::string> read_store_file(const std::string& path) {
  std::ifstream file;
  if (const Status opened = open_text_file(path, file); !opened.ok())
    return unusable("'" + path + "' cannot be read: " + std::string(message_of(opened)));
  std::string bytes(kMostStore_bytes + 1, '\0');
  file.read(bytes.data(), static_cast<std::streamsize>(bytes.size()));
  bytes.resize(static_cast<std::size_t>(file.gcount()));
  if (bytes.size() > kMostStore_bytes) return unusable("'" + path + "' is larger than 4 MiB");
  return bytes;
}

// `given` is what the configs hold in place of a file.
StatusOr<StoreContents> read_store(const config::Resolver& configs, const StoreRows& store,
                                   const std::string& given) {
  const bool is_pem = configs.text(store.type) == "PEM";
  const std::string path(configs.text(store.location));
  const std::string password(configs.text(is_pem ? config::broker::kSslKeyPassword : store.password));
  if (!given.empty() && !is_pem) return unusable(std::string(store.type.name) + " is not PEM");
  if (given.empty() && path.empty()) return unneeded(std::string(store.location.name) + " is missing");
  if (!given.empty() && !path.empty())
    return unusable(std::string(store.location.name) + " is given besides the PEM text");
  const StatusOr<std::string> bytes = given.empty() ? read_store_file(path) : StatusOr<std::string>(given);
  if (!bytes.ok()) return bytes.status();
  // Java reads a PKCS12 file also under the type JKS, which is Kafka's default.
  StatusOr<StoreContents> contents =
      is_pem ? StatusOr<StoreContents>(read_pem(*bytes, password)) : read_pkcs12(*bytes, password);
  ERR_clear_error();
  if (contents.ok() && contents->certificates.empty()) return unusable("the store has no certificate");
  return contents;
}

Status take_key_store(const config::Resolver& configs, TlsOptions& tls) {
  if (!tls.certificate_file.empty() || !tls.key_file.empty())
    return unneeded("the certificate and its key are given as files");
  const StatusOr<StoreContents> contents =
      read_store(configs, kKeyStore,
                 std::string(configs.get(config::broker::kSslKeystoreCertificateChain))
                     .append(configs.get(config::broker::kSslKeystoreKey)));
  if (!contents.ok()) return contents.status();
  if (contents->key.empty()) return unusable("the store has no private key, or ssl.key.password is wrong");
  tls.certificate_file = contents->certificates;
  tls.key_file = contents->key;
  return ok_status();
}

Status take_trust_store(const config::Resolver& configs, TlsOptions& tls) {
  if (tls.client_auth == ClientAuth::none) return unneeded("clients are not asked for certificates");
  if (!tls.client_ca_file.empty()) return unneeded("the authority is given as a file");
  const StatusOr<StoreContents> contents =
      read_store(configs, kTrustStore, std::string(configs.get(config::broker::kSslTruststoreCertificates)));
  if (!contents.ok()) return contents.status();
  tls.client_ca_file = contents->certificates;
  return ok_status();
}

bool names_store(const std::string& key) {
  return !key.ends_with(".password") && !key.ends_with(".type");
}

}  // namespace

UnusableStore settle_key_stores(SessionOptions& options) {
  config::Map configs;  // The names have no listener's prefix here.
  std::map<std::string, bool> is_of_trust_store;
  for (const auto& [key, value] : options.cluster.static_configs) {
    const std::string name(cluster::key_store_config(key));
    // One with a warning belongs to no listener with TLS.
    if (name.empty() || options.cluster.warnings.contains(key)) continue;
    // A config with a listener's prefix comes first in this order, and overrides the plain one.
    configs.try_emplace(name, value);
    is_of_trust_store[key] = name.starts_with("ssl.truststore");
  }
  if (configs.empty()) return {};
  const Status of_keys = take_key_store(config::Resolver(configs), options.tls);
  const Status of_trust = take_trust_store(config::Resolver(configs), options.tls);
  for (const auto& [key, trusts] : is_of_trust_store) {
    const Status& status = trusts ? of_trust : of_keys;
    if (status.ok()) continue;
    if (status.code() != StatusCode::kNotFound && names_store(key) &&
        !options.cluster.static_configs[key].empty())
      return {key, std::string(message_of(status))};
    options.cluster.warnings[key] =
        "The broker config '" + key + "' has no effect, because " + std::string(message_of(status)) + ".";
  }
  return {};
}

}  // namespace wt::harness
