#include "tests/conformance/runner/credentials.h"

#include <openssl/core_names.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>
#include <fstream>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "tests/conformance/runner/step_fields.h"

namespace wt::conformance {
namespace {

constexpr std::size_t kKey_bits = 2048;
constexpr long kValidity_s = 7L * 24 * 3600;
constexpr const char* kAuthority = "CN=Conformance CA";
constexpr const char* kFolderVariable = "${credentials}";

using Certificate = std::shared_ptr<X509>;

const unsigned char* unsigned_bytes(const std::string& bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}

// Every party has the same key, because making one takes longer than most cases.
EVP_PKEY* shared_key() {
  static const std::shared_ptr<EVP_PKEY> key(EVP_PKEY_Q_keygen(nullptr, nullptr, "RSA", kKey_bits),
                                             EVP_PKEY_free);
  return key.get();
}

bool set_name(X509_NAME* name, std::string_view attributes) {
  for (absl::string_view attribute : absl::StrSplit(absl_view(attributes), '/')) {
    const int component = absl::ConsumePrefix(&attribute, "+") ? -1 : 0;
    const std::pair<std::string, std::string> parts = absl::StrSplit(attribute, absl::MaxSplits('=', 1));
    if (X509_NAME_add_entry_by_txt(name, parts.first.c_str(), MBSTRING_UTF8, unsigned_bytes(parts.second), -1,
                                   -1, component) != 1)
      return false;
  }
  return true;
}

// Returns null for a subject that is not well formed.
Certificate certificate_for(std::string_view subject) {
  Certificate made(X509_new(), X509_free);
  if (!set_name(X509_get_subject_name(made.get()), subject)) return nullptr;
  set_name(X509_get_issuer_name(made.get()), kAuthority);
  ASN1_INTEGER_set(X509_get_serialNumber(made.get()), 1);
  X509_gmtime_adj(X509_getm_notBefore(made.get()), -kValidity_s);
  X509_gmtime_adj(X509_getm_notAfter(made.get()), kValidity_s);
  X509_set_pubkey(made.get(), shared_key());
  X509_sign(made.get(), shared_key(), EVP_sha256());
  return made;
}

std::string key_parameter(const char* name) {
  BIGNUM* value = nullptr;
  EVP_PKEY_get_bn_param(shared_key(), name, &value);
  std::string bytes(static_cast<std::size_t>(BN_num_bytes(value)), '\0');
  BN_bn2bin(value, reinterpret_cast<unsigned char*>(bytes.data()));
  BN_free(value);
  return absl::WebSafeBase64Escape(bytes);
}

std::string signature_of(const std::string& content) {
  const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> context(EVP_MD_CTX_new(), EVP_MD_CTX_free);
  std::string signature(kKey_bits / 8, '\0');
  std::size_t size_bytes = signature.size();
  EVP_DigestSignInit(context.get(), nullptr, EVP_sha256(), nullptr, shared_key());
  EVP_DigestSign(context.get(), reinterpret_cast<unsigned char*>(signature.data()), &size_bytes,
                 unsigned_bytes(content), content.size());
  return absl::WebSafeBase64Escape(signature);
}

class CredentialsFolder {
 public:
  CredentialsFolder()
      : path_(std::filesystem::temp_directory_path() / absl::StrCat("wavetank-credentials-", getpid())) {
    std::filesystem::create_directory(path_);
    std::filesystem::permissions(path_, std::filesystem::perms::owner_all);
    PEM_write_bio_X509(create("ca.pem").get(), certificate_for(kAuthority).get());
    const std::shared_ptr<BIO> broker = create("broker.pem");
    PEM_write_bio_PrivateKey(broker.get(), shared_key(), nullptr, nullptr, 0, nullptr, nullptr);
    PEM_write_bio_X509(broker.get(), certificate_for("CN=localhost").get());
    json::object key{{"kty", "RSA"}, {"kid", "conformance"}, {"use", "sig"}, {"alg", "RS256"}};
    key["n"] = key_parameter(OSSL_PKEY_PARAM_RSA_N);
    key["e"] = key_parameter(OSSL_PKEY_PARAM_RSA_E);
    std::ofstream(path_ / "keys.json") << R"({"keys":[)" << json::serialize(key) << "]}";
  }
  CredentialsFolder(const CredentialsFolder&) = delete;
  CredentialsFolder& operator=(const CredentialsFolder&) = delete;
  ~CredentialsFolder() {
    std::error_code ignored;
    std::filesystem::remove_all(path_, ignored);
  }

  std::string path() const { return path_.string(); }

 private:
  std::shared_ptr<BIO> create(const char* name) const {
    return {BIO_new_file((path_ / name).c_str(), "w"), BIO_free};
  }

  std::filesystem::path path_;
};

}  // namespace

std::string with_credentials_folder(const std::string& setting) {
  if (!absl::StrContains(setting, kFolderVariable)) return setting;
  static const CredentialsFolder folder;
  return absl::StrReplaceAll(setting, {{kFolderVariable, folder.path()}});
}

absl::StatusOr<std::string> bearer_message(const json::value& description) {
  const json::value* claims = find(description, "claims");
  if (claims == nullptr) return absl::InvalidArgumentError("a bearer token needs claims");
  const json::object& fields = description.get_object();
  const bool is_signed = flag(fields, "signed");
  const char* const header = is_signed ? R"({"alg":"RS256","kid":"conformance"})" : R"({"alg":"none"})";
  const std::string content = absl::StrCat(absl::WebSafeBase64Escape(header), ".",
                                           absl::WebSafeBase64Escape(json::serialize(*claims)));
  const std::string_view act_as = text(fields, "act_as");
  std::string message = absl::StrCat("n,", act_as.empty() ? "" : "a=", absl_view(act_as), ",\1auth=Bearer ",
                                     content, ".", is_signed ? signature_of(content) : "", "\1");
  if (const json::value* extensions = field(fields, "extensions")) {
    for (const json::value& extension : extensions->as_array())
      absl::StrAppend(&message, absl_view(view(extension.as_string())), "\1");
  }
  return message + "\1";
}

absl::StatusOr<TlsSession> start_tls(int descriptor, std::string_view subject) {
  // OpenSSL writes without MSG_NOSIGNAL, and brokers close the connections that they reject.
  std::signal(SIGPIPE, SIG_IGN);
  static const std::shared_ptr<SSL_CTX> context(SSL_CTX_new(TLS_client_method()), SSL_CTX_free);
  TlsSession session(SSL_new(context.get()), SSL_free);
  if (!subject.empty()) {
    const Certificate certificate = certificate_for(subject);
    if (certificate == nullptr)
      return absl::InvalidArgumentError(
          absl::StrCat("no certificate can have the subject ", absl_view(subject)));
    SSL_use_certificate(session.get(), certificate.get());
    SSL_use_PrivateKey(session.get(), shared_key());
  }
  SSL_set_fd(session.get(), descriptor);
  if (SSL_connect(session.get()) != 1) return absl::UnavailableError("the TLS handshake failed");
  // A read that finds only a session ticket must return instead of waiting for data.
  SSL_clear_mode(session.get(), SSL_MODE_AUTO_RETRY);
  return session;
}

}  // namespace wt::conformance
