// apply_broker_config: gives each line of a broker's file its effect, a warning or an error.
#include <algorithm>
#include <cctype>
#include <charconv>

#include "harness/config/config_file.h"
#include "harness/config/key_sets.h"
#include "harness/config/pulsar_settings.h"
#include "harness/session/session.h"
#include "sim/cluster/key_store_configs.h"
#include "sim/cluster/option_table.h"
#include "sim/cluster/security_listeners.h"
#include "sim/controller/config_checks.h"
#include "sim/controller/config_defs.h"
#include "sim/controller/config_effects.h"
#include "sim/controller/follower.h"
#include "sim/formats/text/nearest_name.h"
#include "sim/kafka/profiles/release_profile.h"
#include "sim/kafka/security/sasl/mechanism.h"
#include "sim/pulsar/policies/broker_settings.h"

namespace wt::harness {
namespace {

Status bad(const std::string& message) {
  return make_status(StatusCode::kInvalidArgument, message);
}

// "1:broker.rack" is the rack of broker 1, "broker.rack" that of all.
Status set_rack(cluster::ClusterOptions& options, std::string_view brokers, const std::string& rack) {
  options.racks.resize(static_cast<std::size_t>(options.brokers));
  if (brokers.empty()) {
    for (std::string& each : options.racks) each = rack;
    return ok_status();
  }
  std::int32_t broker = 0;
  const auto [end, error] = std::from_chars(brokers.data(), brokers.data() + brokers.size(), broker);
  const bool is_number = error == std::errc() && end == brokers.data() + brokers.size();
  if (!is_number || broker < options.first_broker_id || broker - options.first_broker_id >= options.brokers)
    return bad("There is no broker '" + std::string(brokers) + "'.");
  options.racks[static_cast<std::size_t>(broker - options.first_broker_id)] = rack;
  return ok_status();
}

std::string trimmed(std::string_view text) {
  constexpr std::string_view kBlanks = " \t\r\n\f";
  const std::size_t first = text.find_first_not_of(kBlanks);
  if (first == std::string_view::npos) return "";
  return std::string(text.substr(first, text.find_last_not_of(kBlanks) - first + 1));
}

std::string lower_case(std::string text) {
  for (char& letter : text) letter = static_cast<char>(std::tolower(static_cast<unsigned char>(letter)));
  return text;
}

// Looks in the cluster's release first. A config of another release is still validated and then warned of.
const controller::ConfigDef* find_in_any_release(std::string_view name, int release) {
  const controller::ConfigDef* def =
      controller::find_any_config(controller::ConfigResourceType::broker, name, release);
  for (int other = controller::kNewestRelease; def == nullptr && other >= controller::kOldestRelease; --other)
    def = controller::find_config(controller::broker_config_defs(other), name);
  return def;
}

// Splits "listener.name.LISTENER[.MECHANISM].NAME".
struct PrefixedName {
  std::string listener;
  std::string mechanism;
  std::string name;
};

PrefixedName split_prefix(const std::string& key) {
  constexpr std::string_view kPrefix = "listener.name.";
  const std::size_t dot = key.find('.', kPrefix.size());
  if (!key.starts_with(kPrefix) || dot == std::string::npos) return {"", "", key};
  PrefixedName out{lower_case(key.substr(kPrefix.size(), dot - kPrefix.size())), "", key.substr(dot + 1)};
  const std::size_t next = out.name.find('.');
  if (next == std::string::npos) return out;
  const std::string rest = out.name.substr(next + 1);
  if (rest.starts_with("sasl.") || rest == "connections.max.reauth.ms") {
    out.mechanism = lower_case(out.name.substr(0, next));
    out.name = rest;
  }
  return out;
}

void warn_at_start(SessionOptions& options, const std::string& key, const std::string& why) {
  options.cluster.warnings[key] = "The broker config '" + key + "' has no effect" + why + ".";
}

// Takes the options user_NAME="PASSWORD" of PlainLoginModule, and returns whether there were any.
bool take_plain_users(std::string_view jaas, cluster::SecurityOptions& security) {
  constexpr std::string_view kOption = "user_";
  constexpr std::string_view kSeparators = " \t\r\n;=";
  std::vector<std::string> words;
  for (std::size_t at = jaas.find_first_not_of(kSeparators); at < jaas.size();) {
    const bool quoted = jaas[at] == '"' || jaas[at] == '\'';
    const std::size_t first = quoted ? at + 1 : at;
    const std::size_t end =
        std::min(quoted ? jaas.find(jaas[at], first) : jaas.find_first_of(kSeparators, first), jaas.size());
    words.emplace_back(jaas.substr(first, end - first));
    at = jaas.find_first_not_of(kSeparators, end + 1);
  }
  bool found = false;
  // The module and its flag come first, and pairs of a name and a value follow.
  for (std::size_t at = 2; at + 1 < words.size(); at += 2) {
    if (!words[at].starts_with(kOption)) continue;
    security.users[words[at].substr(kOption.size())] = words[at + 1];
    found = true;
  }
  return found;
}

void take_mechanisms(SessionOptions& options, const std::string& key, const std::string& value) {
  std::vector<std::string> known;
  std::string missing;
  for (const std::string& mechanism : controller::split_list(value)) {
    if (kafka::sasl::mechanism_from_name(mechanism)) {
      known.push_back(mechanism);
    } else {
      missing += (missing.empty() ? "" : ", ") + mechanism;
    }
  }
  if (!missing.empty())
    warn_at_start(options, key, " for " + missing + ", which Wavetank does not implement");
  // Without any known one, validation names what there is, instead of all mechanisms being enabled.
  options.cluster.security.mechanisms = known.empty() ? controller::split_list(value) : known;
}

bool is_tls_option(std::string_view name) {
  return name == "ssl.enabled.protocols" || name == "ssl.cipher.suites" ||
         name == "ssl.principal.mapping.rules" || !cluster::key_store_config(name).empty();
}

bool depends_on_listeners(const PrefixedName& parts) {
  return !parts.listener.empty() || parts.name == "ssl.client.auth" || parts.name == "sasl.jaas.config" ||
         parts.name == "sasl.enabled.mechanisms" || is_tls_option(parts.name);
}

// Returns the protocols of the listeners with that name, or of all listeners for an empty name.
std::vector<cluster::SecurityProtocol> protocols_of(const cluster::SecurityOptions& security,
                                                    const std::string& name) {
  std::vector<cluster::SecurityProtocol> protocols;
  const StatusOr<std::vector<cluster::ListenerConfig>> listeners = cluster::listeners_of(security);
  if (!listeners.ok()) return protocols;
  for (const cluster::ListenerConfig& listener : *listeners) {
    if (name.empty() || lower_case(listener.name) == name) protocols.push_back(listener.protocol);
  }
  return protocols;
}

void take_client_auth(SessionOptions& options, const std::string& key, const std::string& value,
                      const std::vector<cluster::SecurityProtocol>& protocols) {
  if (std::ranges::none_of(protocols, cluster::uses_tls)) {
    warn_at_start(options, key, " without the security protocol SSL or SASL_SSL");
  } else if (key == "ssl.client.auth" && std::ranges::count(protocols, cluster::SecurityProtocol::ssl) == 0) {
    warn_at_start(options, key, " with SASL_SSL, as in Kafka; set listener.name.sasl_ssl.ssl.client.auth");
  } else if (value == "none") {
    options.tls.client_auth = ClientAuth::none;
  } else {
    options.tls.client_auth = value == "required" ? ClientAuth::required : ClientAuth::requested;
  }
}

void take_tls_option(SessionOptions& options, const std::string& key, const std::string& value,
                     const std::vector<cluster::SecurityProtocol>& protocols) {
  if (std::ranges::none_of(protocols, cluster::uses_tls)) {
    warn_at_start(options, key, " without the security protocol SSL or SASL_SSL");
  } else if (!cluster::key_store_config(key).empty()) {
    return;  // The stores are read at the start, when all their configs are known.
  } else if (key.ends_with("ssl.enabled.protocols")) {
    options.tls.protocols = controller::split_list(value);
  } else if (key.ends_with("ssl.cipher.suites")) {
    options.tls.cipher_suites = controller::split_list(value);
  } else if (std::ranges::count(protocols, cluster::SecurityProtocol::ssl) == 0) {
    warn_at_start(options, key, " with SASL_SSL, where SASL names the principal");
  } else {
    options.tls.principal_rules = value;
  }
}

void take_listener_config(SessionOptions& options, const std::string& key, const std::string& value) {
  const PrefixedName parts = split_prefix(key);
  const std::vector<cluster::SecurityProtocol> protocols =
      protocols_of(options.cluster.security, parts.listener);
  options.cluster.warnings.erase(key);
  if (protocols.empty() && !parts.listener.empty()) {
    warn_at_start(options, key, ", because no listener for clients has that name");
  } else if (parts.name == "ssl.client.auth") {
    take_client_auth(options, key, value, protocols);
  } else if (is_tls_option(parts.name)) {
    take_tls_option(options, key, value, protocols);
  } else if (parts.name != "sasl.enabled.mechanisms" && parts.name != "sasl.jaas.config") {
    if (!controller::is_listener_limit(key)) warn_at_start(options, key, "");
  } else if (std::ranges::none_of(protocols, cluster::uses_sasl)) {
    warn_at_start(options, key, " without the security protocol SASL_PLAINTEXT or SASL_SSL");
  } else if (parts.name == "sasl.enabled.mechanisms") {
    take_mechanisms(options, key, value);
  } else if (parts.mechanism != "plain" || !take_plain_users(value, options.cluster.security)) {
    warn_at_start(options, key, ", because it names no users of the mechanism PLAIN");
  }
}

// The lines come in any order, so these are judged again whenever the listeners may have changed. A line with
// a listener's prefix overrides the plain one.
void take_listener_configs(SessionOptions& options) {
  for (const bool prefixed : {false, true}) {
    for (const auto& [key, value] : options.cluster.static_configs) {
      const PrefixedName parts = split_prefix(key);
      if (depends_on_listeners(parts) && parts.listener.empty() != prefixed)
        take_listener_config(options, key, value);
    }
  }
}

// Returns whether an option of the cluster has taken the config.
StatusOr<bool> take_option(SessionOptions& options, const std::string& name, const std::string& value) {
  if (name == "metric.reporters") {
    // Whatever the classes are called, there is one receiver, and it counts.
    options.cluster.telemetry_receiver = !value.empty();
    return true;
  }
  if (name == "node.id" || name == "broker.id") {
    // The value -1 is Kafka's default, and leaves the choice to the other of the two names.
    if (value != "-1")
      std::from_chars(value.data(), value.data() + value.size(), options.cluster.first_broker_id);
    return true;
  }
  const bool never_idle = name == "connections.max.idle.ms" && value.starts_with('-');
  return cluster::take_file_config(
      options.cluster, name, never_idle ? std::to_string(kLongestJump_ns * 10 / kMillisecond_ns) : value);
}

int release_of(const SessionOptions& options) {
  const kafka::ReleaseProfile* const profile = kafka::find_profile(options.cluster.profile);
  return profile != nullptr ? profile->minor : controller::kNewestRelease;
}

// Kafka starts with these values too, but its brokers then lose their sessions between two heartbeats.
void warn_of_heartbeats(cluster::ClusterOptions& cluster) {
  const std::string name = "broker.heartbeat.interval.ms";
  const std::string key = name + " and broker.session.timeout.ms";
  std::int64_t interval_ms = to_ms(controller::FollowerOptions().heartbeat_interval_ns);
  if (const auto found = cluster.static_configs.find(name); found != cluster.static_configs.end())
    std::from_chars(found->second.data(), found->second.data() + found->second.size(), interval_ms);
  const std::int64_t session_ms = to_ms(cluster.broker_session_timeout_ns);
  if (interval_ms < 1) {
    cluster.warnings[key] = "The broker config '" + name + "' is below 1, so it counts as 1.";
  } else if (interval_ms >= session_ms) {
    cluster.warnings[key] = "Running brokers will be fenced again and again, because " + name + " (" +
                            std::to_string(interval_ms) + ") is not less than broker.session.timeout.ms (" +
                            std::to_string(session_ms) + ").";
  } else {
    cluster.warnings.erase(key);
  }
}

// A real broker does not start with such a conflict. Here it is a warning, because each of the values has its
// effect. A later line can resolve a conflict, so all of them are judged again after each line.
void warn_of_conflicts(SessionOptions& options) {
  constexpr std::string_view kStart = "A real broker would not start with these configs: ";
  cluster::ClusterOptions& cluster = options.cluster;
  std::erase_if(cluster.warnings,
                [kStart](const auto& warning) { return warning.second.starts_with(kStart); });
  controller::ConfigMap lines(cluster.static_configs.begin(), cluster.static_configs.end());
  for (const auto& [name, number] : cluster.group_configs) lines[name] = std::to_string(number);
  for (const auto& [name, text] : cluster::file_configs(cluster)) lines[name] = text;
  for (const auto& [names, message] : controller::broker_config_conflicts(lines, release_of(options)))
    cluster.warnings[names] = std::string(kStart) + message + (message.ends_with('.') ? "" : ".");
}

StatusOr<bool> apply_kafka_config(SessionOptions& options, const std::string& key, std::string value) {
  // The controller would refuse to create the internal topic, and clients would wait for it for ever.
  const bool counts_internal_replicas = key == "offsets.topic.replication.factor" ||
                                        key == "transaction.state.log.replication.factor" ||
                                        key == "transaction.state.log.min.isr";
  if (counts_internal_replicas && options.cluster.single_replica && value != "1")
    return bad("'" + key + "' must be 1 in a cluster with a single replica.");
  const PrefixedName parts = split_prefix(key);
  const controller::ConfigDef* const def = find_in_any_release(parts.name, release_of(options));
  controller::Error error;
  if (def != nullptr) {
    value = controller::normalized_config_value(*def, value);
    error = controller::validate_config_value(*def, value);
    if (std::string problem = controller::broker_value_problem(key, value); error.ok() && !problem.empty())
      error = controller::Error(ErrorCode::kInvalidConfig, std::move(problem));
  }
  if (parts.listener.empty()) {
    // An option explains its own limits, which can be narrower than Kafka's.
    StatusOr<bool> taken = take_option(options, key, value);
    if (taken.ok() && *taken && key.find("listener") != std::string::npos) take_listener_configs(options);
    if (!taken.ok() || (*taken && error.ok())) return taken;
  }
  if (!error.ok()) return bad("'" + key + "': " + error.message);
  if (key == "min.insync.replicas" && options.cluster.single_replica && value != "1")
    return bad("'min.insync.replicas' must be 1 in a cluster with a single replica.");
  const bool is_listed =
      controller::find_config_group(controller::ConfigResourceType::broker, parts.name, false) != nullptr;
  if (def == nullptr && !is_listed) return false;
  // A recording holds these lines, and people pass recordings on.
  const bool is_secret = def != nullptr ? def->sensitive : key.find("password") != std::string::npos;
  const bool holds_users = parts.mechanism == "plain" && parts.name == "sasl.jaas.config";
  // The secrets of key stores are needed until the start, which drops them.
  const bool is_needed = holds_users || !cluster::key_store_config(key).empty();
  options.cluster.static_configs[key] = is_secret && !is_needed ? "" : value;
  if (key == "sasl.oauthbearer.jwks.endpoint.url") {
    take_key_set(options.cluster, key, value);
  } else if (depends_on_listeners(parts)) {
    take_listener_configs(options);
  } else if (const auto warning = controller::static_config_warning(key, options.cluster.replicated)) {
    options.cluster.warnings[key] = *warning;
  } else if (const auto of_value = controller::ignored_value_warning(key, value)) {
    options.cluster.warnings[key] = *of_value;
  } else {
    options.cluster.warnings.erase(key);
  }
  return true;
}

}  // namespace

StatusOr<bool> apply_known_config(SessionOptions& options, const std::string& key, const std::string& value) {
  const std::string name = trimmed(key);
  const std::string text = trimmed(value);
  if (const std::size_t colon = name.find(':'); colon != std::string::npos || name == "broker.rack") {
    const std::string of = colon == std::string::npos ? std::string() : name.substr(0, colon);
    if (colon != std::string::npos && name.substr(colon + 1) != "broker.rack")
      return bad("Only 'broker.rack' can be set for one broker, not '" + name.substr(colon + 1) + "'.");
    if (Status set = set_rack(options.cluster, of, text); !set.ok()) return set;
    return true;
  }
  // Kafka's names have a dot, except for these two, and Pulsar's have none.
  if (name.find('.') != std::string::npos || name == "listeners" || name == "port") {
    StatusOr<bool> known = apply_kafka_config(options, name, text);
    warn_of_conflicts(options);
    warn_of_heartbeats(options.cluster);
    return known;
  }
  const std::string lower = lower_case(text);
  return apply_pulsar_setting(options, name, lower == "true" || lower == "false" ? lower : text);
}

Status apply_broker_config(SessionOptions& options, const std::string& key, const std::string& value) {
  const StatusOr<bool> known = apply_known_config(options, key, value);
  if (!known.ok()) return known.status();
  if (*known) return ok_status();
  return bad("Kafka has no broker config '" + key + "', and Pulsar has no such setting." + setting_hint(key));
}

std::string setting_hint(const std::string& name) {
  const controller::ConfigDef* const of_topics =
      controller::find_config(controller::topic_config_defs(), name);
  if (of_topics != nullptr && !of_topics->broker_synonym.empty())
    return " It is a topic config, whose default is '" + std::string(of_topics->broker_synonym) + "'.";
  NearestName nearest(name);
  for (const controller::ConfigDef& def : controller::broker_config_defs()) nearest.offer(def.name);
  for (const controller::ConfigGroup& group : controller::config_groups()) {
    if (group.type != controller::ConfigResourceType::broker) continue;
    for (const std::string& listed : controller::split_list(group.names)) {
      if (!listed.ends_with('*')) nearest.offer(listed);
    }
  }
  for (const pulsar::SettingDef& def : pulsar::setting_defs()) nearest.offer(def.name);
  return nearest.hint();
}

}  // namespace wt::harness
