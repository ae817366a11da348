#include "harness/host/gateway/tls.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <memory>
#include <string>
#include <vector>

#include "harness/core/journal/paths.h"
#include "harness/core/journal/text_file.h"
#include "harness/host/gateway/subject_name.h"

namespace wt::harness {
namespace {

constexpr std::uint8_t kHandshakeRecord = 0x16;
constexpr std::uintmax_t kMaxPemFile_bytes = std::uintmax_t{16} << 20;
constexpr const char* kCertificateLabel = "CERTIFICATE";
constexpr const char* kKeyLabel = "PRIVATE KEY";

// The last thing that OpenSSL says, and forgets.
std::string last_error() {
  const unsigned long code = ERR_peek_last_error();
  const char* reason = ERR_reason_error_string(code);
  ERR_clear_error();
  return reason == nullptr ? "unknown error" : reason;
}

Status tls_error(const std::string& what) {
  return make_status(StatusCode::kInvalidArgument, what + ": " + last_error());
}

// Returns an empty text if the file has a block with that label, so that only OpenSSL knows the cause.
std::string pem_problem(const std::string& path, const std::string& label) {
  std::error_code ignored;
  // A pipe cannot be read a second time.
  if (std::filesystem::is_other(to_path(path), ignored)) return "";
  std::ifstream file;
  if (const Status opened = open_text_file(path, file); !opened.ok()) return std::string(message_of(opened));
  std::string text(kMaxPemFile_bytes, '\0');
  file.read(text.data(), static_cast<std::streamsize>(text.size()));
  text.resize(static_cast<std::size_t>(file.gcount()));
  if (text.starts_with("\xff\xfe") || text.starts_with("\xfe\xff"))
    return "it is encoded as UTF-16; save it as UTF-8";
  if (text.find(label + "-----") == std::string::npos) return "it has no " + label + " in PEM form";
  const bool is_encrypted = label == kKeyLabel && text.find("ENCRYPTED") != std::string::npos;
  return is_encrypted ? "it is encrypted with a password" : "";
}

// The contents of a key store come as PEM text in place of a file's name.
bool is_pem_text(const std::string& path) {
  return path.starts_with("-----BEGIN ");
}

using OwnedCertificate = std::unique_ptr<X509, decltype(&X509_free)>;

std::vector<OwnedCertificate> certificates_in(const std::string& text) {
  const std::unique_ptr<BIO, decltype(&BIO_free)> source(
      BIO_new_mem_buf(text.data(), static_cast<int>(text.size())), &BIO_free);
  std::vector<OwnedCertificate> all;
  while (X509* const next = PEM_read_bio_X509(source.get(), nullptr, nullptr, nullptr))
    all.emplace_back(next, &X509_free);
  ERR_clear_error();
  return all;
}

// OpenSSL's own reasons, such as "system lib" and "PEM lib", do not tell what is wrong with a file.
Status bad_file(const std::string& role, const std::string& path, const std::string& label) {
  const std::string reason = last_error();
  const std::string problem = pem_problem(path, label);
  return make_status(StatusCode::kInvalidArgument, "The TLS " + role + " '" + path + "' cannot be used: " +
                                                       (problem.empty() ? reason : problem) + ".");
}

template <class T, class Read>
T* from_pem(const std::string& text, Read read) {
  BIO* bio = BIO_new_mem_buf(text.data(), static_cast<int>(text.size()));
  T* object = read(bio, nullptr, nullptr, nullptr);
  BIO_free(bio);
  return object;
}

bool use_pem_texts(SSL_CTX* context, const std::string& chain_text, const std::string& key_text) {
  const std::vector<OwnedCertificate> chain = certificates_in(chain_text);
  bool used = !chain.empty() && SSL_CTX_use_certificate(context, chain.front().get()) == 1;
  for (std::size_t i = 1; used && i < chain.size(); ++i)
    used = SSL_CTX_add1_chain_cert(context, chain[i].get()) == 1;
  EVP_PKEY* key = from_pem<EVP_PKEY>(key_text, PEM_read_bio_PrivateKey);
  used = used && SSL_CTX_use_PrivateKey(context, key) == 1 && SSL_CTX_check_private_key(context) == 1;
  EVP_PKEY_free(key);
  return used;
}

void trust_clients_of(SSL_CTX* context, const std::string& authorities) {
  for (const OwnedCertificate& authority : certificates_in(authorities)) {
    X509_STORE_add_cert(SSL_CTX_get_cert_store(context), authority.get());
    SSL_CTX_add_client_CA(context, authority.get());
  }
}

// Java checks the extended key usage only of a client's own certificate, and not even that of a trusted one.
int verify_as_java(int is_valid, X509_STORE_CTX* chain) {
  if (is_valid == 1 || X509_STORE_CTX_get_error(chain) != X509_V_ERR_INVALID_PURPOSE) return is_valid;
  if (X509_STORE_CTX_get_error_depth(chain) == 0 && X509_STORE_CTX_get_num_untrusted(chain) > 0) return 0;
  X509_STORE_CTX_set_error(chain, X509_V_OK);
  return 1;
}

}  // namespace

TlsContext::TlsContext() : context_(SSL_CTX_new(TLS_server_method())) {
  SSL_CTX_set_min_proto_version(context_, TLS1_2_VERSION);
  SSL_CTX_set_mode(context_, SSL_MODE_RELEASE_BUFFERS);
  SSL_CTX_set_options(context_, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_TICKET);
  // A connection that is gone is not taken up again: each one begins with a whole handshake.
  SSL_CTX_set_session_cache_mode(context_, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_num_tickets(context_, 0);
}

TlsContext::~TlsContext() {
  SSL_CTX_free(context_);
}

StatusOr<std::shared_ptr<TlsContext>> TlsContext::create(const TlsOptions& options) {
  std::shared_ptr<TlsContext> context(new TlsContext());
  if (options.certificate_file.empty() != options.key_file.empty()) {
    return make_status(StatusCode::kInvalidArgument, "A TLS certificate and its key are given together.");
  }
  // OpenSSL would search a file of any size for the beginning of a certificate.
  for (const std::string& path : {options.certificate_file, options.key_file, options.client_ca_file}) {
    std::error_code no_size;
    if (std::filesystem::file_size(to_path(path), no_size) > kMaxPemFile_bytes && !no_size)
      return make_status(StatusCode::kInvalidArgument, "The PEM file '" + path + "' is larger than 16 MiB.");
  }
  Status status = options.certificate_file.empty() ? context->use_own(options) : context->use_given(options);
  if (status.ok()) status = context->check_clients(options);
  if (status.ok()) status = context->restrict_handshakes(options);
  if (!status.ok()) return status;
  StatusOr<PrincipalRules> principals = PrincipalRules::parse(options.principal_rules);
  if (!principals.ok()) return principals.status();
  context->principals_ = std::move(*principals);
  return context;
}

// Versions before TLS 1.2 stay off even if they are listed, as they do in Java.
Status TlsContext::restrict_handshakes(const TlsOptions& options) {
  const auto is_enabled = [&options](const char* protocol) {
    return options.protocols.empty() ||
           std::ranges::find(options.protocols, protocol) != options.protocols.end();
  };
  std::string suites_12;
  std::string suites_13;
  for (const std::string& suite : options.cipher_suites) {
    const std::string name = OPENSSL_cipher_name(suite.c_str());
    if (name == "(NONE)")
      return make_status(StatusCode::kInvalidArgument,
                         "'ssl.cipher.suites' has the unknown suite '" + suite + "'.");
    std::string& list = suite.find("_WITH_") == std::string::npos ? suites_13 : suites_12;
    list += (list.empty() ? "" : ":") + name;
  }
  const bool all_suites = options.cipher_suites.empty();
  const bool has_12 = is_enabled("TLSv1.2") && (all_suites || !suites_12.empty());
  const bool has_13 = is_enabled("TLSv1.3") && (all_suites || !suites_13.empty());
  if (!has_12 && !has_13) {
    return make_status(StatusCode::kInvalidArgument,
                       "'ssl.enabled.protocols' and 'ssl.cipher.suites' leave neither TLSv1.2 nor TLSv1.3.");
  }
  if (!has_12) SSL_CTX_set_min_proto_version(context_, TLS1_3_VERSION);
  if (!has_13) SSL_CTX_set_max_proto_version(context_, TLS1_2_VERSION);
  const bool is_set = (suites_12.empty() || SSL_CTX_set_cipher_list(context_, suites_12.c_str()) == 1) &&
                      (suites_13.empty() || SSL_CTX_set_ciphersuites(context_, suites_13.c_str()) == 1);
  return is_set ? ok_status() : tls_error("'ssl.cipher.suites' cannot be used");
}

Status TlsContext::use_own(const TlsOptions& options) {
  StatusOr<Certificates> made = make_certificates(options.names);
  if (!made.ok()) return made.status();
  certificates_ = std::move(*made);
  const bool used = use_pem_texts(context_, certificates_.server_certificate, certificates_.server_key);
  return used ? ok_status() : tls_error("The own certificate cannot be used");
}

Status TlsContext::use_given(const TlsOptions& options) {
  if (is_pem_text(options.certificate_file)) {
    const bool used = use_pem_texts(context_, options.certificate_file, options.key_file);
    return used ? ok_status() : tls_error("The key store cannot be used");
  }
  if (SSL_CTX_use_certificate_chain_file(context_, options.certificate_file.c_str()) != 1)
    return bad_file("certificate", options.certificate_file, kCertificateLabel);
  // OpenSSL would otherwise ask for the password of an encrypted key on the terminal.
  SSL_CTX_set_default_passwd_cb(context_, [](char*, int, int, void*) { return -1; });
  if (SSL_CTX_use_PrivateKey_file(context_, options.key_file.c_str(), SSL_FILETYPE_PEM) != 1 ||
      SSL_CTX_check_private_key(context_) != 1) {
    return bad_file("key", options.key_file, kKeyLabel);
  }
  return ok_status();
}

Status TlsContext::check_clients(const TlsOptions& options) {
  if (options.client_auth == ClientAuth::none) return ok_status();
  if (is_pem_text(options.client_ca_file)) {
    // Java trusts every certificate of a trust store, also one that is not self-signed.
    X509_STORE_set_flags(SSL_CTX_get_cert_store(context_), X509_V_FLAG_PARTIAL_CHAIN);
    trust_clients_of(context_, options.client_ca_file);
  } else if (!options.client_ca_file.empty()) {
    if (SSL_CTX_load_verify_locations(context_, options.client_ca_file.c_str(), nullptr) != 1)
      return bad_file("authority", options.client_ca_file, kCertificateLabel);
    SSL_CTX_set_client_CA_list(context_, SSL_load_client_CA_file(options.client_ca_file.c_str()));
  } else if (!certificates_.ca.empty()) {
    trust_clients_of(context_, certificates_.ca);
  } else {
    return make_status(StatusCode::kInvalidArgument,
                       "To ask clients for certificates, name the authority that signs them.");
  }
  const int required = options.client_auth == ClientAuth::required ? SSL_VERIFY_FAIL_IF_NO_PEER_CERT : 0;
  SSL_CTX_set_verify(context_, SSL_VERIFY_PEER | required, &verify_as_java);
  return ok_status();
}

// --- one connection ---

TlsEngine::TlsEngine(const TlsContext& context) : ssl_(SSL_new(context.handle())) {
  SSL_set_bio(ssl_, BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
  SSL_set_accept_state(ssl_);
}

TlsEngine::~TlsEngine() {
  SSL_free(ssl_);
}

bool TlsEngine::established() const {
  return SSL_is_init_finished(ssl_) == 1;
}

std::string TlsEngine::peer_subject() const {
  const X509* const certificate = SSL_get0_peer_certificate(ssl_);
  return certificate == nullptr ? "" : java_subject_name(*X509_get_subject_name(certificate));
}

TlsEngine::End TlsEngine::failed(std::string why) {
  ERR_clear_error();
  failure_ = std::move(why);
  return End::failed;
}

TlsEngine::End TlsEngine::take(std::span<const std::uint8_t> bytes, ReadBuffer& buffer,
                               std::vector<Slice>& pieces) {
  if (!bytes.empty() && std::exchange(first_, false) && bytes.front() != kHandshakeRecord)
    return failed("gateway.refused.plain_text");
  ERR_clear_error();
  if (BIO_write(SSL_get_rbio(ssl_), bytes.data(), static_cast<int>(bytes.size())) !=
      static_cast<int>(bytes.size())) {
    return failed("gateway.refused.tls: no memory");
  }
  for (;;) {
    const std::span<std::uint8_t> room = buffer.room();
    std::size_t got = 0;
    if (SSL_read_ex(ssl_, room.data(), room.size(), &got) == 1) {
      pieces.push_back(buffer.take(got));
      continue;
    }
    switch (SSL_get_error(ssl_, 0)) {
      case SSL_ERROR_WANT_READ:
      case SSL_ERROR_WANT_WRITE:
        return End::open;
      case SSL_ERROR_ZERO_RETURN:
        return End::end_of_stream;
      default:
        return failed("gateway.refused.tls: " + last_error());
    }
  }
}

bool TlsEngine::encrypt(std::span<const std::uint8_t> plain) {
  ERR_clear_error();
  std::size_t written = 0;
  // A memory takes all that it is given.
  return SSL_write_ex(ssl_, plain.data(), plain.size(), &written) == 1 && written == plain.size();
}

void TlsEngine::end() {
  ERR_clear_error();
  if (established()) SSL_shutdown(ssl_);
}

Slice TlsEngine::output() {
  char* data = nullptr;
  BIO* const out = SSL_get_wbio(ssl_);
  const long size_bytes = BIO_get_mem_data(out, &data);
  if (size_bytes <= 0) return Slice();
  Slice slice = Slice::copy_of(
      std::span(reinterpret_cast<const std::uint8_t*>(data), static_cast<std::size_t>(size_bytes)));
  (void)BIO_reset(out);
  return slice;
}

}  // namespace wt::harness
