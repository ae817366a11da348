#include "harness/host/config/security_settings.h"

#include <algorithm>
#include <set>
#include <vector>

#include "absl/strings/str_cat.h"
#include "harness/host/config/key_stores.h"
#include "sim/cluster/security_listeners.h"
#include "sim/config/broker_checks.h"
#include "sim/config/listener_prefix.h"
#include "sim/config/resolver.h"
#include "sim/config/rows.h"
#include "sim/config/values.h"
#include "sim/formats/token/token.h"
#include "sim/kafka/security/sasl/key_set.h"

namespace wt::harness {
namespace {

using Listeners = std::vector<cluster::ListenerConfig>;

constexpr std::string_view kKeySetUrl = config::broker::kSaslOauthbearerJwksEndpointUrl.name;

Status cannot_apply(const std::string& key, const std::string& why) {
  return make_status(StatusCode::kInvalidArgument,
                     absl::StrCat("The security setting '", key, "' cannot be applied, because ", why,
                                  ". To start without it, give it an empty value."));
}

std::string static_config(const SessionOptions& options, std::string_view key) {
  const auto found = options.cluster.static_configs.find(std::string(key));
  return found == options.cluster.static_configs.end() ? "" : found->second;
}

bool offers_tokens(const cluster::SecurityOptions& security) {
  const auto is_oauth = [](const std::string& text) { return text.find("OAUTHBEARER") != std::string::npos; };
  const auto enables_oauth = [&](const auto& config) {
    return config.first.ends_with(config::broker::kSaslEnabledMechanisms.name) && is_oauth(config.second);
  };
  return security.mechanisms.empty() || std::ranges::any_of(security.mechanisms, is_oauth) ||
         std::ranges::any_of(security.configs, enables_oauth);
}

bool has_foreign_login_module(const std::string& jaas) {
  const std::string module = jaas.substr(0, jaas.find_first_of(" \t\n"));
  return module.find('.') != std::string::npos && module.ends_with("LoginModule") &&
         !module.starts_with("org.apache.kafka.") && !module.starts_with("com.sun.security.");
}

// Returns why the config would have no effect on tokens that it is to check, or an empty text.
std::string obstacle_to_token_check(const SessionOptions& options, const std::string& key,
                                    const std::string& value) {
  const std::string_view name = config::split_listener_prefix(key).name;
  const bool has_own_key = options.cluster.security.users.contains(std::string(kTokenPrefix));
  const bool has_key = has_own_key || !static_config(options, kafka::sasl::kKeySetConfig).empty();
  const bool checks_claims = name == config::broker::kSaslOauthbearerExpectedAudience.name ||
                             name == config::broker::kSaslOauthbearerExpectedIssuer.name;
  if (key != name && (checks_claims || (name == kKeySetUrl && !has_own_key)) &&
      value != static_config(options, name))
    return "all listeners share '" + std::string(name) + "', which needs this value too";
  if (key == kKeySetUrl && !has_key)
    return "it names no file: URL that can be read and has an RSA or EC key for signatures";
  const bool needs_keys =
      value.ends_with(".OAuthBearerValidatorCallbackHandler") || value.ends_with(".BrokerJwtValidator");
  if (needs_keys && !has_key && static_config(options, kKeySetUrl).empty())
    return "it has no keys; set " + std::string(kKeySetUrl) + " without a listener's prefix, or --token-key";
  if (name == config::broker::kSaslJaasConfig.name &&
      value.find("unsecuredValidatorRequiredScope") != std::string::npos)
    return "the scope of a token is not checked";
  return "";
}

Status check_kafka_config(const SessionOptions& options, const Listeners& listeners, const std::string& key,
                          const std::string& value) {
  const config::PrefixedName parts = config::split_listener_prefix(key);
  const auto is_for = [&](bool (*has_feature)(cluster::SecurityProtocol)) {
    return std::ranges::any_of(listeners, [&](const cluster::ListenerConfig& listener) {
      return has_feature(listener.protocol) &&
             (parts.listener.empty() || config::equals_ignoring_case(listener.name, parts.listener));
    });
  };
  const bool has_sasl = is_for(cluster::uses_sasl);
  const bool has_tls = is_for(cluster::uses_tls);
  const bool checks_tokens = has_sasl && offers_tokens(options.cluster.security);
  const bool names_guard = ((has_sasl || has_tls) && parts.name == config::kPrincipalBuilderClass) ||
                           (has_sasl && parts.name == config::kSaslServerHandlerClass) ||
                           (has_tls && parts.name == config::kSslEngineFactoryClass) ||
                           (checks_tokens && parts.name == config::kJwtValidatorClass);
  if (names_guard && !value.starts_with("org.apache.kafka."))
    return cannot_apply(key, "Wavetank runs no Java class");
  if (parts.name.ends_with(".policy.class.name"))
    return cannot_apply(key, "Wavetank runs no Java class, and would allow what that one refuses");
  if (has_sasl && parts.name == config::broker::kSaslJaasConfig.name && has_foreign_login_module(value))
    return cannot_apply(key, "Wavetank runs no login module of your own");
  const std::string obstacle = checks_tokens ? obstacle_to_token_check(options, key, value) : "";
  return obstacle.empty() ? ok_status() : cannot_apply(key, obstacle);
}

Status check_client_auth(const SessionOptions& options, const Listeners& listeners) {
  const config::Map lines(options.cluster.static_configs.begin(), options.cluster.static_configs.end());
  const config::Def& def = config::broker::kSslClientAuth;
  for (const cluster::ListenerConfig& listener : listeners) {
    if (!cluster::uses_tls(listener.protocol) || options.tls.client_auth == ClientAuth::required) continue;
    const config::Resolver configs = config::Resolver(lines).with_listener(listener.name);
    const std::optional<config::Origin> own =
        cluster::uses_sasl(listener.protocol) ? configs.find_with_prefix(def) : configs.find(def);
    if (!own || own->value != "required") continue;
    return make_status(StatusCode::kInvalidArgument,
                       "The security setting '" + std::string(own->key) +
                           "' cannot be applied, because all listeners share it, and another line asks for "
                           "less. Give them one value.");
  }
  return ok_status();
}

// All listeners share one trust store, which would admit the clients of one listener to another.
Status check_trust_stores(const SessionOptions& options, const Listeners& listeners) {
  const config::Map lines(options.cluster.static_configs.begin(), options.cluster.static_configs.end());
  std::set<std::string> stores;
  std::string key;
  for (const cluster::ListenerConfig& listener : listeners) {
    const config::Resolver configs = config::Resolver(lines).with_listener(listener.name);
    const std::optional<config::Origin> store = configs.find(config::broker::kSslTruststoreLocation);
    const std::optional<config::Origin> text = configs.find(config::broker::kSslTruststoreCertificates);
    for (const std::optional<config::Origin>& own : {store, text}) {
      if (!cluster::uses_tls(listener.protocol) || !own || own->value.empty()) continue;
      stores.emplace(own->value);
      key = own->key;
    }
  }
  const bool is_clear = stores.size() < 2 || options.tls.client_auth == ClientAuth::none;
  return is_clear ? ok_status()
                  : cannot_apply(key, "all listeners share one trust store, and another line names another");
}

Status check_pulsar_settings(SessionOptions& options) {
  const std::string provider = static_config(options, "authorizationProvider");
  const bool is_own_provider = !provider.empty() && !provider.ends_with(".PulsarAuthorizationProvider");
  if (is_own_provider && static_config(options, "authorizationEnabled") == "true")
    return cannot_apply("authorizationProvider", "Wavetank runs no Java class");
  const bool has_tls = options.cluster.security.tls() ||
                       !static_config(options, "brokerServicePortTls").empty() ||
                       !static_config(options, "webServicePortTls").empty();
  if (has_tls && static_config(options, "tlsEnabledWithKeyStore") == "true" &&
      options.tls.certificate_file.empty()) {
    return make_status(
        StatusCode::kInvalidArgument,
        "The security setting 'tlsEnabledWithKeyStore' cannot be applied, because Pulsar's ports "
        "take only PEM files. Set it to false, or give tlsCertificateFilePath and tlsKeyFilePath.");
  }
  if (static_config(options, "tlsEnabledWithKeyStore") == "true")
    options.cluster.warnings["tlsEnabledWithKeyStore"] =
        "The Pulsar broker setting 'tlsEnabledWithKeyStore' has no effect.";
  if (is_own_provider)
    options.cluster.warnings["authorizationProvider"] =
        "The Pulsar broker setting 'authorizationProvider' has no effect without authorizationEnabled=true.";
  return ok_status();
}

}  // namespace

Status settle_security(SessionOptions& options) {
  if (const auto [key, why] = settle_key_stores(options); !key.empty()) return cannot_apply(key, why);
  // validate() names what is wrong with the listeners.
  const Listeners listeners = cluster::listeners_of(options.cluster.security).value_or(Listeners());
  for (const auto& [key, value] : options.cluster.static_configs) {
    if (value.empty()) continue;
    if (Status checked = check_kafka_config(options, listeners, key, value); !checked.ok()) return checked;
  }
  if (Status checked = check_client_auth(options, listeners); !checked.ok()) return checked;
  if (Status checked = check_trust_stores(options, listeners); !checked.ok()) return checked;
  return check_pulsar_settings(options);
}

std::string control_host(const SessionOptions& options, bool is_port_asked_for) {
  const cluster::SecurityOptions& security = options.cluster.security;
  const bool is_secured = security.sasl() || security.tls() || options.tls.client_auth != ClientAuth::none ||
                          static_config(options, "authenticationEnabled") == "true";
  const bool stays = is_port_asked_for || !is_secured || cluster::is_loopback_host(options.listen);
  return stays ? options.listen : "127.0.0.1";
}

}  // namespace wt::harness
