#include "harness/host/config/image_settings.h"

#include <algorithm>
#include <fstream>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "harness/core/journal/paths.h"
#include "harness/host/config/config_file.h"
#include "harness/host/config/kafka_image.h"
#include "harness/host/system/environment.h"
#include "sim/cluster/security_listeners.h"
#include "sim/config/catalog.h"
#include "sim/config/rows.h"
#include "sim/pulsar/policies/broker_settings.h"

namespace wt::harness {
namespace {

constexpr std::string_view kPulsarPrefix = "PULSAR_PREFIX_";

// Pulsar's image takes a setting under its own name too. This returns null for any other variable.
const pulsar::SettingDef* pulsar_setting_of(std::string_view variable) {
  return pulsar::find_setting(
      variable.substr(variable.starts_with(kPulsarPrefix) ? kPulsarPrefix.size() : 0));
}

bool configures_pulsar(const Variables& variables) {
  return std::ranges::any_of(variables,
                             [](const auto& one) { return pulsar_setting_of(one.first) != nullptr; });
}

bool configures_kafka(const Variables& variables) {
  return std::ranges::any_of(variables, [](const auto& one) { return is_kafka_setting(one.first); });
}

Status apply_pulsar_variables(SessionOptions& options, const Variables& variables,
                              std::set<std::string>& unused) {
  cluster::ClusterOptions& cluster = options.cluster;
  cluster.apache_schema_rules = !cluster.documented_schema_rules;
  cluster.static_configs.try_emplace("transactionCoordinatorEnabled", "false");
  if (cluster.brokers == 1) cluster.static_configs.try_emplace("isRunningStandalone", "true");
  for (const auto& [variable, value] : variables) {
    const pulsar::SettingDef* const setting = pulsar_setting_of(variable);
    if (setting == nullptr) continue;
    unused.erase(variable);
    if (variables.contains(std::string(kPulsarPrefix) + variable)) continue;
    const StatusOr<bool> known = apply_known_config(options, std::string(setting->name), value);
    if (!known.ok())
      return make_status(known.status().code(), variable + ": " + std::string(message_of(known.status())));
  }
  return ok_status();
}

Status translate_variables(SessionOptions& options, Image image, const Variables& variables) {
  if (options.has_default_brokers) options.cluster.brokers = 1;
  std::set<std::string> unused;
  for (const auto& variable : variables) unused.insert(variable.first);
  if (image == Image::kafka || configures_kafka(variables)) {
    if (Status applied = apply_kafka_variables(options, variables, unused); !applied.ok()) return applied;
  }
  if (image == Image::pulsar || configures_pulsar(variables)) {
    if (Status applied = apply_pulsar_variables(options, variables, unused); !applied.ok()) return applied;
  }
  // As a setting, the default name still gives way to a later `advertisedAddress`.
  if (options.advertise.empty() && (options.listen == "0.0.0.0" || options.listen == "127.0.0.1"))
    options.cluster.static_configs.try_emplace("advertisedAddress", "localhost");
  if (!unused.empty())
    options.cluster.warnings[*unused.begin()] =
        "These variables have no effect: " + absl::StrJoin(unused, ", ") + ".";
  return ok_status();
}

Status apply_mounted_file(SessionOptions& options, Image image, const Variables& environment) {
  const auto named = environment.find("PULSAR_STANDALONE_CONF");
  if (image == Image::pulsar && named != environment.end()) return apply_config_file(options, named->second);
  const std::vector<std::string> paths =
      image == Image::pulsar ? std::vector<std::string>{"/pulsar/conf/standalone.conf"}
                             : std::vector<std::string>{"/mnt/shared/config/server.properties",
                                                        "/bitnami/kafka/config/server.properties"};
  for (const std::string& path : paths) {
    if (std::ifstream(to_path(path)).is_open()) return apply_config_file(options, path);
  }
  return ok_status();
}

}  // namespace

Variables own_environment() {
  Variables variables;
  for (const std::string& text : environment_with({})) {
    const std::size_t equals = text.find('=');
    if (equals != std::string::npos) variables[text.substr(0, equals)] = text.substr(equals + 1);
  }
  return variables;
}

bool is_variable_name(std::string_view name) {
  return !name.empty() && absl::ascii_isupper(static_cast<unsigned char>(name.front()));
}

bool configures_image(const Variables& variables) {
  return configures_kafka(variables) || configures_pulsar(variables);
}

Status apply_image_variables(SessionOptions& options, const Variables& variables) {
  return translate_variables(options, configures_kafka(variables) ? Image::kafka : Image::pulsar, variables);
}

Status stand_in_for_image(SessionOptions& options, Image image, const Variables& environment) {
  if (Status applied = apply_mounted_file(options, image, environment); !applied.ok()) return applied;
  Variables variables;
  for (const auto& [name, value] : environment) {
    if (name == "PULSAR_STANDALONE_CONF") continue;
    if (!is_of_kafka_image(name) && !name.starts_with("PULSAR_") && pulsar_setting_of(name) == nullptr)
      continue;
    // The images write their variables into a properties file, whose escapes the broker then resolves.
    variables[name] = unescape_property(value).value_or(value);
  }
  if (image == Image::pulsar || configures_pulsar(variables)) {
    options.cluster.static_configs.try_emplace("brokerServicePort", "6650");
    options.cluster.static_configs.try_emplace("webServicePort", "8080");
  }
  // Kafka advertises the machine's name for a listener without a host. An image's stock file says localhost.
  const auto host = environment.find("HOSTNAME");
  if (image == Image::kafka && options.advertise.empty() && host != environment.end() &&
      !host->second.empty() && !cluster::is_loopback_host(options.listen) && configures_kafka(variables))
    options.advertise = host->second;
  if (Status applied = translate_variables(options, image, variables); !applied.ok()) return applied;
  const config::Map& configs = options.cluster.security.configs;
  if (image == Image::kafka && options.ports.empty() && !configs.contains(config::broker::kListeners.name) &&
      !configs.contains(config::broker::kAdvertisedListeners.name)) {
    for (std::int32_t i = 0; i < options.cluster.brokers; ++i)
      options.ports.push_back(static_cast<std::uint16_t>(9092 + i));
  }
  return ok_status();
}

}  // namespace wt::harness
