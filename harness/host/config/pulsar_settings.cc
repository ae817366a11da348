#include "harness/host/config/pulsar_settings.h"

#include <algorithm>
#include <cstdint>
#include <fstream>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "harness/core/journal/paths.h"
#include "harness/host/config/key_types.h"
#include "harness/host/system/ip_address.h"
#include "sim/cluster/option_table.h"
#include "sim/cluster/security_listeners.h"
#include "sim/config/values.h"
#include "sim/formats/text/base64.h"
#include "sim/formats/token/token.h"
#include "sim/pulsar/policies/broker_options.h"
#include "sim/pulsar/policies/broker_settings.h"
#include "sim/pulsar/policies/listeners.h"

namespace wt::harness {
namespace {

constexpr std::size_t kMostKey_bytes = 65'536;
constexpr std::string_view kTokenProvider =
    "org.apache.pulsar.broker.authentication.AuthenticationProviderToken";

Status bad_setting(const std::string& message) {
  return make_status(StatusCode::kInvalidArgument, message);
}

std::string given(const SessionOptions& options, const std::string& name) {
  const auto found = options.cluster.static_configs.find(name);
  return found == options.cluster.static_configs.end() ? std::string() : found->second;
}

// Warns unless the setting is absent or has its default.
void warn_if_given(SessionOptions& options, const std::string& name, const std::string& why) {
  const std::string value = given(options, name);
  if (value.empty() || value == pulsar::find_setting(name)->fallback) return;
  options.cluster.warnings[name] = "The Pulsar broker setting '" + name + "' has no effect " + why + ".";
}

StatusOr<std::string> key_in_file(const std::string& path, const std::string& name) {
  std::ifstream file(to_path(path), std::ios::binary);
  std::string bytes(kMostKey_bytes + 1, '\0');
  file.read(bytes.data(), static_cast<std::streamsize>(bytes.size()));
  bytes.resize(static_cast<std::size_t>(file.gcount()));
  if (bytes.empty()) return bad_setting(name + ": the file '" + path + "' cannot be read or is empty.");
  if (bytes.size() > kMostKey_bytes)
    return bad_setting(name + ": the file '" + path + "' is larger than 64 KiB.");
  return token_key_of(bytes);
}

StatusOr<std::string> key_in_base64(std::string_view text, const std::string& name) {
  const auto bytes = base64_decode(text, Base64Alphabet::kStandard);
  if (!bytes || bytes->empty())
    return bad_setting(name + " is neither a file:PATH nor a data:;base64,KEY with valid Base64.");
  return token_key_of(std::string(bytes->begin(), bytes->end()));
}

// Without a scheme, Pulsar's settings are a path or Base64, whereas the session's own option is the key
// itself.
StatusOr<std::string> read_key(const std::string& value, const std::string& name, bool is_setting) {
  constexpr std::string_view kFile = "file:";
  if (value.starts_with(kFile))
    return key_in_file(value.substr(kFile.size() + (value.starts_with("file://") ? 2 : 0)), name);
  if (const std::size_t comma = value.find(','); value.starts_with("data:") && comma != std::string::npos) {
    const std::string_view data = std::string_view(value).substr(comma + 1);
    if (value.substr(0, comma).ends_with(";base64") || data.empty()) return key_in_base64(data, name);
    return token_key_of(data);
  }
  if (!is_setting || value.starts_with("-----BEGIN")) return value;
  return std::ifstream(to_path(value)).is_open() ? key_in_file(value, name) : key_in_base64(value, name);
}

// As in Pulsar, the algorithm only says which type the key has. A token names its own.
Status check_public_key(const std::string& pem, std::string algorithm) {
  constexpr std::string_view kAlgorithms[] = {"RS256", "RS384", "RS512", "PS256", "PS384",
                                              "PS512", "ES256", "ES384", "ES512"};
  if (algorithm.empty()) algorithm = kAlgorithms[0];
  absl::AsciiStrToUpper(&algorithm);
  if (std::ranges::count(kAlgorithms, algorithm) == 0)
    return bad_setting("'tokenPublicAlg' is RS, PS or ES followed by 256, 384 or 512, not '" + algorithm +
                       "'.");
  const bool is_ecdsa = algorithm.starts_with("ES");
  if (type_of_public_key(pem) == (is_ecdsa ? KeyType::ec : KeyType::rsa)) return ok_status();
  return bad_setting("'tokenPublicKey' is not the " + std::string(is_ecdsa ? "EC" : "RSA") +
                     " public key that tokenPublicAlg=" + algorithm + " needs.");
}

Status settle_authentication(SessionOptions& options) {
  auto& users = options.cluster.security.users;
  auto& settings = options.cluster.static_configs;
  const auto own = users.find(std::string(kTokenPrefix));
  const bool has_own = own != users.end();
  const bool is_enabled = given(options, "authenticationEnabled") == "true";
  if (has_own) {
    StatusOr<std::string> key = read_token_key(own->second);
    if (!key.ok()) return key.status();
    own->second = std::move(*key);
  }
  for (const char* const name : {"tokenSecretKey", "tokenPublicKey"}) {
    if (has_own || !is_enabled) {
      warn_if_given(options, name, has_own ? "with --token-key" : "without authenticationEnabled=true");
      settings.erase(name);
    } else if (settings.contains(name)) {
      StatusOr<std::string> key = read_key(settings[name], "'" + std::string(name) + "'", true);
      if (!key.ok()) return key.status();
      settings[name] = std::move(*key);
    }
  }
  if (!settings.contains("tokenPublicKey") || settings.contains("tokenSecretKey")) {
    warn_if_given(options, "tokenPublicAlg", "unless tokens are checked with tokenPublicKey");
  } else if (Status key = check_public_key(settings["tokenPublicKey"], given(options, "tokenPublicAlg"));
             !key.ok()) {
    return key;
  }
  if (!has_own && given(options, "authorizationEnabled") != "true")
    warn_if_given(options, "proxyRoles", "without authorizationEnabled=true");
  if (!has_own && !is_enabled) {
    if (given(options, "authorizationEnabled") == "true")
      return bad_setting("'authorizationEnabled' needs authenticationEnabled=true.");
    for (const char* const name :
         {"superUserRoles", "anonymousUserRole", "authenticationProviders",
          "authorizationAllowWildcardsMatching", "authenticateMetricsEndpoint", "tokenAuthClaim",
          "tokenAudienceClaim", "tokenAudience", "authenticationRefreshCheckSeconds",
          "authenticateOriginalAuthData", "brokerClientAuthenticationPlugin"})
      warn_if_given(options, name, "without authenticationEnabled=true");
    return ok_status();
  }
  if (!has_own && !settings.contains("tokenSecretKey") && !settings.contains("tokenPublicKey") &&
      !pulsar::has_certificate_provider(settings)) {
    return bad_setting(
        "'authenticationEnabled' needs 'tokenSecretKey', 'tokenPublicKey' or AuthenticationProviderTls, "
        "because Wavetank "
        "implements only Pulsar's providers for tokens and certificates.");
  }
  if (settings.contains("tokenAudienceClaim") && !settings.contains("tokenAudience"))
    return bad_setting("'tokenAudienceClaim' needs 'tokenAudience'.");
  for (const std::string& provider : cluster::split_config(given(options, "authenticationProviders"), ',')) {
    if (provider != kTokenProvider && provider != pulsar::kCertificateProvider)
      warn_if_given(options, "authenticationProviders", "for " + provider);
  }
  return ok_status();
}

// A broker's main ports speak TLS if the cluster does. Further brokers take the next ports.
Status settle_ports(SessionOptions& options, const std::string& plain, std::vector<std::uint16_t>& ports) {
  const bool tls = options.cluster.security.tls();
  const std::string name = tls ? plain + "Tls" : plain;
  const bool is_closed = given(options, plain).empty() && options.cluster.static_configs.erase(plain) > 0;
  if (is_closed && !tls && !given(options, plain + "Tls").empty())
    return bad_setting(
        "'" + plain +
        "' is empty, which asks for TLS alone. Add --security-protocol SSL, or give it a port.");
  if (tls && given(options, name).empty())
    warn_if_given(options, plain, "with TLS, unless " + name + " is set too");
  std::int32_t first = 0;
  if (!absl::SimpleAtoi(given(options, name), &first) || first == 0) return ok_status();
  if (first < 0 || first > 65'536 - options.cluster.brokers)
    return bad_setting("'" + name +
                       "' must be between 0 and 65535 and leave room for the ports of all brokers.");
  if (options.cluster.replicated) {
    warn_if_given(options, name, "with the replicated log, which has no Pulsar ports");
  } else if (ports.empty()) {
    for (std::int32_t i = 0; i < options.cluster.brokers; ++i)
      ports.push_back(static_cast<std::uint16_t>(first + i));
  }
  return ok_status();
}

// A stock broker.conf says 0.0.0.0, which must not open a test's cluster to the network.
void settle_bind_address(SessionOptions& options) {
  std::string address = given(options, "bindAddress");
  if (address == "localhost") address = "127.0.0.1";
  if (address.empty() || address == "0.0.0.0" || address == options.listen) return;
  if (!is_ipv4_address(address)) {
    warn_if_given(options, "bindAddress", "unless it is an IPv4 address or localhost");
  } else if (options.listen != SessionOptions().listen) {
    warn_if_given(options, "bindAddress", "with --listen");
  } else {
    options.listen = address;
  }
}

// All ports share one list, which the first setting gives.
void settle_tls_list(SessionOptions& options, const std::string& name, std::vector<std::string>& list) {
  const std::vector<std::string> wanted = config::split_list(given(options, name));
  if (list.empty()) list = wanted;
  if (!std::ranges::is_permutation(list, wanted))
    warn_if_given(options, name, "because another setting gives the list that all ports share");
}

Status check_tls_files(const SessionOptions& options) {
  if (given(options, "tlsCertificateFilePath").empty() != given(options, "tlsKeyFilePath").empty())
    return bad_setting("A TLS port needs both tlsCertificateFilePath and tlsKeyFilePath, or neither.");
  for (const char* const name : {"tlsCertificateFilePath", "tlsKeyFilePath", "tlsTrustCertsFilePath"}) {
    const std::string path = given(options, name);
    if (path.empty() || std::ifstream(to_path(path)).is_open()) continue;
    return bad_setting("The security setting '" + std::string(name) + "' cannot be applied, because '" +
                       path + "' cannot be read. To start without it, give it an empty value.");
  }
  return ok_status();
}

// A broker.conf of production names hosts that a test's machine lacks. Its main ports still open.
std::vector<pulsar::Listener> settle_listeners(SessionOptions& options) {
  auto& settings = options.cluster.static_configs;
  const bool is_main_tls = options.cluster.security.tls();
  const StatusOr<std::vector<pulsar::Listener>> listeners = pulsar::extra_listeners(settings, is_main_tls);
  std::string obstacle;
  if (!listeners.ok()) {
    obstacle = "because of this error: " + std::string(message_of(listeners.status()));
    obstacle.pop_back();
  } else if (options.cluster.replicated) {
    obstacle = "with the replicated log, which has no Pulsar ports";
  }
  if (obstacle.empty()) return *listeners;
  for (const char* const name :
       {"advertisedListeners", "bindAddresses", is_main_tls ? "brokerServicePort" : "brokerServicePortTls",
        is_main_tls ? "webServicePort" : "webServicePortTls"}) {
    warn_if_given(options, name, obstacle);
    settings.erase(name);
  }
  return {};
}

// Pulsar gives the internal listener, by default the first, to clients that name none. A cluster on loopback
// does so only if that address is its own, so that a test is never sent to another broker.
void settle_internal_listener(SessionOptions& options, const std::vector<pulsar::Listener>& listeners) {
  constexpr const char* kSetting = "internalListenerName";
  const auto is_own = [&](const pulsar::Listener& listener) {
    const std::uint16_t port = listener.advertised_port;
    return cluster::is_loopback_host(listener.advertised_host) &&
           (port == 0 || std::ranges::count(options.pulsar_ports, port) > 0 ||
            std::ranges::count(listeners, port, &pulsar::Listener::port) > 0);
  };
  std::string name = given(options, kSetting);
  bool is_advertised = false;
  bool is_reachable = true;
  for (const pulsar::Listener& listener : listeners) {
    if (listener.is_web || listener.advertised_host.empty()) continue;
    if (name.empty()) name = listener.name;
    if (name != listener.name) continue;
    is_advertised = true;
    is_reachable = is_reachable && (!cluster::is_loopback_host(options.listen) || is_own(listener));
  }
  if (is_advertised && is_reachable) {
    options.cluster.static_configs[kSetting] = name;
    return;
  }
  warn_if_given(options, kSetting, "unless advertisedListeners gives it an address of this cluster");
  options.cluster.static_configs.erase(kSetting);
}

void settle_tls(SessionOptions& options, const std::vector<pulsar::Listener>& listeners) {
  constexpr const char* kClientAuth = "tlsRequireTrustedClientCertOnConnect";
  const bool takes_certificates = pulsar::has_certificate_provider(options.cluster.static_configs);
  if (!options.cluster.security.tls() && std::ranges::none_of(listeners, &pulsar::Listener::tls)) {
    if (takes_certificates)
      warn_if_given(options, "authenticationProviders", "for certificates without a TLS port");
    for (const char* const name :
         {"tlsCertificateFilePath", "tlsKeyFilePath", "tlsTrustCertsFilePath", kClientAuth, "tlsProtocols",
          "tlsCiphers", "webServiceTlsProtocols", "webServiceTlsCiphers"})
      warn_if_given(options, name, "without a TLS port");
    return;
  }
  TlsOptions& tls = options.tls;
  if (tls.certificate_file.empty()) tls.certificate_file = given(options, "tlsCertificateFilePath");
  if (tls.key_file.empty()) tls.key_file = given(options, "tlsKeyFilePath");
  if (tls.client_ca_file.empty()) tls.client_ca_file = given(options, "tlsTrustCertsFilePath");
  if (given(options, kClientAuth) == "true") tls.client_auth = ClientAuth::required;
  if (takes_certificates && tls.client_auth == ClientAuth::none) {
    if (tls.client_ca_file.empty() && !tls.certificate_file.empty()) {
      warn_if_given(options, "authenticationProviders", "for certificates without tlsTrustCertsFilePath");
    } else {
      tls.client_auth = ClientAuth::requested;
    }
  }
  if (!tls.client_ca_file.empty() && tls.client_auth == ClientAuth::none) {
    options.cluster.warnings["client_ca_file"] =
        "The TLS authority '" + tls.client_ca_file +
        "' has no effect, because clients are not asked for certificates. Use --tls-client-auth.";
  }
  settle_tls_list(options, "tlsProtocols", tls.protocols);
  settle_tls_list(options, "webServiceTlsProtocols", tls.protocols);
  settle_tls_list(options, "tlsCiphers", tls.cipher_suites);
  settle_tls_list(options, "webServiceTlsCiphers", tls.cipher_suites);
}

}  // namespace

StatusOr<std::string> read_token_key(const std::string& value) {
  return read_key(value, "The token key", false);
}

Status settle_pulsar_settings(SessionOptions& options) {
  if (Status ports = settle_ports(options, "brokerServicePort", options.pulsar_ports); !ports.ok())
    return ports;
  if (Status ports = settle_ports(options, "webServicePort", options.admin_ports); !ports.ok()) return ports;
  if (options.advertise.empty()) options.advertise = given(options, "advertisedAddress");
  settle_bind_address(options);
  const std::vector<pulsar::Listener> listeners = settle_listeners(options);
  const bool needs_files = !options.cluster.security.tls() && options.tls.certificate_file.empty() &&
                           std::ranges::any_of(listeners, &pulsar::Listener::tls);
  if (Status files = needs_files ? check_tls_files(options) : ok_status(); !files.ok()) return files;
  settle_internal_listener(options, listeners);
  settle_tls(options, listeners);
  return settle_authentication(options);
}

StatusOr<bool> apply_pulsar_setting(SessionOptions& options, const std::string& key,
                                    const std::string& value) {
  const pulsar::SettingDef* def = pulsar::find_setting(key);
  if (def == nullptr) return false;
  if (const std::optional<std::string> error = pulsar::setting_error(*def, value))
    return make_status(StatusCode::kInvalidArgument, *error);
  // A later line replaces an earlier one.
  options.cluster.warnings.erase(key);
  options.cluster.static_configs.erase(key);
  // An empty value closes such a port, which settle_ports() must know.
  if (value.empty() && (key == "brokerServicePort" || key == "webServicePort"))
    options.cluster.static_configs[key] = "";
  if (value.empty()) return true;
  const std::string normal = def->type == "flag" ? absl::AsciiStrToLower(value) : value;
  if (const std::optional<std::string> warning = pulsar::setting_warning(*def, normal))
    options.cluster.warnings[key] = *warning;
  if (!def->has_effect()) return true;
  StatusOr<bool> taken = cluster::take_file_config(options.cluster, key, normal);
  if (!taken.ok()) return taken;
  options.cluster.static_configs[key] = normal;
  return true;
}

}  // namespace wt::harness
