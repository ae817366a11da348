// The key stores, trust stores and key sets that Kafka's broker configs name.
#include <openssl/core_names.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/pkcs12.h>
#include <openssl/ssl.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/host/config/security_settings.h"
#include "sim/formats/text/base64.h"
#include "tests/catch.h"
#include "tests/unit/kafka_handlers/sasl_client.h"

namespace wt::harness {
namespace {

using KeyConfigs = std::map<std::string, std::string>;
using TestBio = std::unique_ptr<BIO, decltype(&BIO_free)>;
using TestKey = std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)>;
using TestCertificate = std::unique_ptr<X509, decltype(&X509_free)>;

class KeyFile {
 public:
  KeyFile(const std::string& name, const std::string& bytes)
      : path((std::filesystem::temp_directory_path() / ("wavetank-" + name + "-" + std::to_string(getpid())))
                 .string()) {
    std::ofstream(path, std::ios::binary) << bytes;
  }
  KeyFile(const KeyFile&) = delete;
  KeyFile& operator=(const KeyFile&) = delete;
  ~KeyFile() { std::filesystem::remove(path); }

  const std::string path;
};

TestKey key_in(const std::string& pem) {
  const TestBio source(BIO_new_mem_buf(pem.c_str(), -1), &BIO_free);
  return {PEM_read_bio_PrivateKey(source.get(), nullptr, nullptr, nullptr), &EVP_PKEY_free};
}

TestCertificate certificate_in(const std::string& pem) {
  const TestBio source(BIO_new_mem_buf(pem.c_str(), -1), &BIO_free);
  return {PEM_read_bio_X509(source.get(), nullptr, nullptr, nullptr), &X509_free};
}

template <class Write>
std::string bytes_written_by(Write write) {
  const TestBio sink(BIO_new(BIO_s_mem()), &BIO_free);
  REQUIRE(write(sink.get()) == 1);
  char* data = nullptr;
  const long size = BIO_get_mem_data(sink.get(), &data);
  return std::string(data, static_cast<std::size_t>(size));
}

// Its password is "changeit". A trust store has no key.
std::string pkcs12_of(const std::string& certificate, const std::string& key) {
  const std::unique_ptr<PKCS12, decltype(&PKCS12_free)> store(
      PKCS12_create("changeit", "broker", key.empty() ? nullptr : key_in(key).get(),
                    certificate_in(certificate).get(), nullptr, 0, 0, 1, 1, 0),
      &PKCS12_free);
  return bytes_written_by([&store](BIO* sink) { return i2d_PKCS12_bio(sink, store.get()); });
}

std::string on_one_line(std::string text) {
  std::ranges::replace(text, '\n', ' ');
  return text;
}

SessionOptions with_configs(const KeyConfigs& configs, cluster::SecurityProtocol protocol) {
  SessionOptions options;
  options.cluster.security.protocol = protocol;
  for (const auto& [key, value] : configs) REQUIRE(apply_broker_config(options, key, value).ok());
  return options;
}

SessionOptions with_stores(const KeyConfigs& configs) {
  SessionOptions options = with_configs(configs, cluster::SecurityProtocol::ssl);
  REQUIRE(settle_security(options).ok());
  return options;
}

std::string refusal_of(const KeyConfigs& configs, cluster::SecurityProtocol protocol) {
  SessionOptions options = with_configs(configs, protocol);
  return std::string(message_of(settle_security(options)));
}

// Returns whether a client that trusts `ca` and shows the client certificate of `own` completes a handshake.
bool shakes_hands(const TlsOptions& options, const std::string& ca, const Certificates& own) {
  const std::shared_ptr<TlsContext> server = TlsContext::create(options).value();
  const std::unique_ptr<SSL_CTX, decltype(&SSL_CTX_free)> context(SSL_CTX_new(TLS_client_method()),
                                                                  &SSL_CTX_free);
  X509_STORE_add_cert(SSL_CTX_get_cert_store(context.get()), certificate_in(ca).get());
  SSL_CTX_set_verify(context.get(), SSL_VERIFY_PEER, nullptr);
  SSL_CTX_use_certificate(context.get(), certificate_in(own.client_certificate).get());
  SSL_CTX_use_PrivateKey(context.get(), key_in(own.client_key).get());
  const std::unique_ptr<SSL, decltype(&SSL_free)> client(SSL_new(context.get()), &SSL_free);
  const std::unique_ptr<SSL, decltype(&SSL_free)> broker(SSL_new(server->handle()), &SSL_free);
  BIO* near_end = nullptr;
  BIO* far_end = nullptr;
  REQUIRE(BIO_new_bio_pair(&near_end, 0, &far_end, 0) == 1);
  SSL_set_bio(client.get(), near_end, near_end);
  SSL_set_bio(broker.get(), far_end, far_end);
  for (int flight = 0; flight < 4; ++flight) {
    SSL_connect(client.get());
    SSL_accept(broker.get());
  }
  ERR_clear_error();
  return SSL_is_init_finished(client.get()) == 1 && SSL_is_init_finished(broker.get()) == 1;
}

TEST_CASE("a broker shows the certificate of its key store and checks clients with its trust store") {
  const Certificates made = make_certificates({}).value();
  const Certificates other = make_certificates({}).value();
  const std::string locked_key = bytes_written_by([&made](BIO* sink) {
    return PEM_write_bio_PKCS8PrivateKey(sink, key_in(made.server_key).get(), EVP_aes_128_cbc(), "changeit",
                                         8, nullptr, nullptr);
  });
  const KeyFile keys("keys", pkcs12_of(made.server_certificate, made.server_key));
  const KeyFile trusted("trusted", pkcs12_of(made.ca, ""));
  const KeyFile pem_keys("pem-keys", locked_key + made.server_certificate);
  const KeyFile pem_trusted("pem-trusted", made.ca);
  const std::vector<KeyConfigs> forms = {
      {{"ssl.keystore.type", "PEM"},
       {"ssl.keystore.key", on_one_line(made.server_key)},
       {"ssl.keystore.certificate.chain", on_one_line(made.server_certificate + made.ca)},
       {"ssl.truststore.type", "PEM"},
       {"ssl.truststore.certificates", on_one_line(made.ca)}},
      {{"ssl.keystore.type", "PEM"},
       {"ssl.keystore.location", pem_keys.path},
       {"ssl.key.password", "changeit"},
       {"ssl.truststore.type", "PEM"},
       {"ssl.truststore.location", pem_trusted.path}},
      {{"ssl.keystore.location", "overridden"},
       {"listener.name.ssl.ssl.keystore.location", keys.path},
       {"ssl.keystore.password", "changeit"},
       {"ssl.truststore.type", "PKCS12"},
       {"ssl.truststore.location", trusted.path},
       {"ssl.truststore.password", "changeit"}},
  };
  for (KeyConfigs configs : forms) {
    configs["ssl.client.auth"] = "required";
    const SessionOptions options = with_stores(configs);
    CHECK(options.cluster.warnings == KeyConfigs());
    CHECK(shakes_hands(options.tls, made.ca, made));
    CHECK_FALSE(shakes_hands(options.tls, made.ca, other));
    CHECK_THAT(cluster::to_json(simulated_options(options)),
               !Catch::Contains("changeit") && !Catch::Contains("BEGIN"));
  }
}

TEST_CASE("a key store that cannot be used keeps the cluster from starting, and the error names the cause") {
  const Certificates made = make_certificates({}).value();
  const KeyFile keys("keys", pkcs12_of(made.server_certificate, made.server_key));
  const KeyFile jks("jks", "\xfe\xed\xfe\xed");
  const KeyFile no_key("no-key", made.ca);
  const auto refusal = [](const std::string& path, KeyConfigs configs = {}) {
    configs["ssl.keystore.location"] = path;
    return refusal_of(configs, cluster::SecurityProtocol::ssl);
  };
  CHECK_THAT(refusal(keys.path + ".missing"), Catch::Contains("No such file"));
  CHECK_THAT(refusal(keys.path, {{"ssl.keystore.password", "wrong"}}), Catch::Contains("password is wrong"));
  CHECK_THAT(refusal(jks.path), Catch::Contains("JKS format"));
  CHECK_THAT(refusal(no_key.path), Catch::Contains("not in the PKCS12 format"));
  CHECK_THAT(refusal(no_key.path, {{"ssl.keystore.type", "PEM"}}), Catch::Contains("no private key"));
  CHECK_THAT(refusal(keys.path, {{"ssl.keystore.type", "PEM"}}), Catch::Contains("no certificate"));
  CHECK_THAT(
      with_stores({{"ssl.truststore.location", keys.path}}).cluster.warnings["ssl.truststore.location"],
      Catch::Contains("not asked for certificates"));
  CHECK(refusal("", {{"ssl.keystore.password", "left over"}}).empty());
}

TEST_CASE("a security setting that cannot be applied keeps the cluster from starting") {
  const std::string jwks = "sasl.oauthbearer.jwks.endpoint.url";
  const std::string prefix = "listener.name.sasl_ssl.oauthbearer.";
  const KeyConfigs lines = {
      {jwks, "https://login.invalid/keys"},
      {prefix + jwks, "file:/missing"},
      {prefix + "sasl.oauthbearer.expected.audience", "shop"},
      {prefix + "sasl.server.callback.handler.class",
       "org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler"},
      {"listener.name.sasl_ssl.plain.sasl.server.callback.handler.class", "shop.Ldap"},
      {"sasl.oauthbearer.jwt.validator.class",
       "org.apache.kafka.common.security.oauthbearer.BrokerJwtValidator"},
      {prefix + "sasl.jaas.config", "M required unsecuredValidatorRequiredScope=admin;"},
      {"listener.name.sasl_ssl.plain.sasl.jaas.config", "shop.LdapLoginModule required;"},
      {"principal.builder.class", "shop.Principals"},
      {"ssl.engine.factory.class", "shop.Engines"}};
  for (const auto& [key, value] : lines) {
    CHECK_THAT(refusal_of({{key, value}}, cluster::SecurityProtocol::sasl_ssl),
               Catch::Contains("'" + key + "' cannot be applied"));
    CHECK(refusal_of({{key, ""}}, cluster::SecurityProtocol::sasl_ssl).empty());
    CHECK(refusal_of({{key, value}}, cluster::SecurityProtocol::plaintext).empty());
  }
  CHECK_THAT(refusal_of({{"ssl.client.auth", "required"}, {"ssl.truststore.location", "/missing"}},
                        cluster::SecurityProtocol::ssl),
             Catch::Contains("'ssl.truststore.location' cannot be applied"));
  CHECK_THAT(refusal_of({{"listeners", "A://:0,B://:0"},
                         {"listener.security.protocol.map", "A:SSL,B:SSL"},
                         {"inter.broker.listener.name", "A"},
                         {"listener.name.a.ssl.client.auth", "required"},
                         {"listener.name.b.ssl.client.auth", "none"}},
                        cluster::SecurityProtocol::ssl),
             Catch::Contains("another line asks for less"));
  const KeyFile trusted("trusted", make_certificates({}).value().ca);
  CHECK_THAT(refusal_of({{"listeners", "A://:0,B://:0"},
                         {"listener.security.protocol.map", "A:SSL,B:SSL"},
                         {"inter.broker.listener.name", "A"},
                         {"ssl.client.auth", "required"},
                         {"ssl.truststore.type", "PEM"},
                         {"listener.name.a.ssl.truststore.location", trusted.path},
                         {"listener.name.b.ssl.truststore.location", "/missing"}},
                        cluster::SecurityProtocol::ssl),
             Catch::Contains("share one trust store"));
  CHECK(with_stores({{"authorizationProvider", "shop.Rights"}})
            .cluster.warnings.contains("authorizationProvider"));
  CHECK_THAT(refusal_of({{"authorizationEnabled", "true"}, {"authorizationProvider", "shop.Rights"}},
                        cluster::SecurityProtocol::plaintext),
             Catch::Contains("'authorizationProvider' cannot be applied"));
}

std::string in_base64url(const std::string& bytes) {
  return base64_encode(Slice::copy_of(bytes).bytes(), Base64Alphabet::kUrl);
}

std::string padded_number(const BIGNUM* number, int size_bytes) {
  std::vector<unsigned char> bytes(static_cast<std::size_t>(size_bytes));
  BN_bn2binpad(number, bytes.data(), size_bytes);
  return {bytes.begin(), bytes.end()};
}

std::string jwk_member(const TestKey& key, const char* parameter, int size_bytes) {
  BIGNUM* number = nullptr;
  REQUIRE(EVP_PKEY_get_bn_param(key.get(), parameter, &number) == 1);
  const std::string bytes = padded_number(number, size_bytes);
  BN_free(number);
  return '"' + in_base64url(bytes) + '"';
}

std::string token_signed_by(const TestKey& key, const std::string& header) {
  const std::string content =
      in_base64url(header) + "." + in_base64url(R"({"sub":"ann","iat":0,"exp":4000000000})");
  const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> context(EVP_MD_CTX_new(), &EVP_MD_CTX_free);
  std::vector<unsigned char> bytes(512);
  std::size_t size = bytes.size();
  const Slice input = Slice::copy_of(content);
  REQUIRE(EVP_DigestSignInit(context.get(), nullptr, EVP_sha256(), nullptr, key.get()) == 1);
  REQUIRE(EVP_DigestSign(context.get(), bytes.data(), &size, input.bytes().data(), input.size()) == 1);
  std::string signature(bytes.data(), bytes.data() + size);
  if (EVP_PKEY_base_id(key.get()) == EVP_PKEY_EC) {
    const unsigned char* next = bytes.data();
    const std::unique_ptr<ECDSA_SIG, decltype(&ECDSA_SIG_free)> pair(
        d2i_ECDSA_SIG(nullptr, &next, static_cast<long>(size)), &ECDSA_SIG_free);
    signature =
        padded_number(ECDSA_SIG_get0_r(pair.get()), 32) + padded_number(ECDSA_SIG_get0_s(pair.get()), 32);
  }
  return content + "." + in_base64url(signature);
}

TEST_CASE("with a key set, a broker accepts only the bearer tokens that its keys have signed") {
  const std::string name = "sasl.oauthbearer.jwks.endpoint.url";
  const TestKey rsa(EVP_PKEY_Q_keygen(nullptr, nullptr, "RSA", std::size_t{1024}), &EVP_PKEY_free);
  const TestKey curve(EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"), &EVP_PKEY_free);
  const std::string of_rsa = R"("kty":"RSA","e":"AQAB","n":)" + jwk_member(rsa, OSSL_PKEY_PARAM_RSA_N, 128);
  const KeyFile file("jwks", R"({"keys":[{"kid":"r",)" + of_rsa + R"(},{"kid":"e","use":"enc",)" + of_rsa +
                                 R"(},{"kid":"c","kty":"EC","crv":"P-256","x":)" +
                                 jwk_member(curve, OSSL_PKEY_PARAM_EC_PUB_X, 32) + R"(,"y":)" +
                                 jwk_member(curve, OSSL_PKEY_PARAM_EC_PUB_Y, 32) + "}]}");
  SessionOptions options;
  options.cluster = test::sasl_cluster();
  options.cluster.security.mechanisms = {"OAUTHBEARER"};
  const KeyFile empty("empty-jwks", R"({"keys":[{"kty":"RSA"},{"kty":"EC","crv":"P-256"},5]})");
  for (const std::string& url :
       {std::string("https://localhost/keys"), "file:" + empty.path, "file:" + file.path + "x"}) {
    REQUIRE(apply_broker_config(options, name, url).ok());
    CHECK(options.cluster.warnings.contains(name));
  }
  REQUIRE(apply_broker_config(options, name, "file://" + file.path).ok());
  CHECK(options.cluster.warnings.empty());

  // A replay has only the recorded options.
  test::KafkaSim sim(cluster::options_from_json(cluster::to_json(options.cluster)).value());
  const auto is_accepted = [&sim](const std::string& token) {
    test::SaslClient client(sim);
    client.handshake("OAUTHBEARER");
    return client.authenticate("n,,\001auth=Bearer " + token + "\001\001").value().auth_bytes.empty();
  };
  CHECK(is_accepted(token_signed_by(rsa, R"({"alg":"RS256","kid":"r"})")));
  CHECK(is_accepted(token_signed_by(curve, R"({"alg":"ES256","kid":"c"})")));
  CHECK(is_accepted(token_signed_by(curve, R"({"alg":"ES256"})")));
  CHECK_FALSE(is_accepted(token_signed_by(rsa, R"({"alg":"RS256","kid":"c"})")));
  CHECK_FALSE(is_accepted(token_signed_by(rsa, R"({"alg":"RS256","kid":"e"})")));
  const std::string unsigned_token = token_signed_by(rsa, R"({"alg":"none"})");
  CHECK_FALSE(is_accepted(unsigned_token.substr(0, unsigned_token.rfind('.') + 1)));
}

}  // namespace
}  // namespace wt::harness
