#include "sim/controller/configs.h"

#include <algorithm>
#include <limits>
#include <optional>
#include <string>

#include "sim/config/catalog.h"
#include "sim/config/listener_prefix.h"
#include "sim/config/rows.h"
#include "sim/config/values.h"
#include "sim/config/warnings.h"

namespace wt::controller {
namespace {

bool limits_unknown_listener(const ControllerOptions& options, std::string_view key) {
  const std::string_view wanted = config::split_listener_prefix(key).listener;
  const auto is_wanted = [wanted](const std::string& name) {
    return config::equals_ignoring_case(name, wanted);
  };
  return config::is_listener_limit(key) && std::ranges::none_of(options.listeners, is_wanted);
}

}  // namespace

ControllerOptions::ControllerOptions()
    : broker_session_timeout_ns(from_ms(default_of(config::broker::kBrokerSessionTimeoutMs))),
      default_partitions(default_of(config::broker::kNumPartitions)),
      default_replication_factor(
          static_cast<std::int16_t>(default_of(config::broker::kDefaultReplicationFactor))),
      delete_topic_enable(default_of(config::broker::kDeleteTopicEnable)) {
  broker_default_configs.emplace(config::broker::kMinInsyncReplicas.name,
                                 *config::broker::kMinInsyncReplicas.default_text);
  apply_static_configs(*this);
}

config::Resolver broker_configs(const MetadataImage& image, BrokerId broker) {
  constexpr ConfigResourceType kType = ConfigResourceType::broker;
  const config::Resolver of_all =
      config::Resolver(image.configs(kType, kBrokerFiles))
          .with(config::Source::builtin, image.configs(kType, kConvertedBrokerFiles))
          .with(config::Source::all_brokers, image.configs(kType, ""));
  if (broker == kNoBroker) return of_all;
  return of_all.with(config::Source::broker, image.configs(kType, std::to_string(broker)));
}

config::Resolver topic_configs(const MetadataImage& image, std::string_view topic, BrokerId broker) {
  return broker_configs(image, broker)
      .with(config::Source::topic, image.configs(ConfigResourceType::topic, topic));
}

config::Resolver group_configs(const MetadataImage& image, std::string_view group, BrokerId broker) {
  return broker_configs(image, broker)
      .with(config::Source::group, image.configs(ConfigResourceType::group, group));
}

Error warn_of_configs(const ControllerOptions& options, TimeNs now_ns, ConfigResourceType type,
                      const ConfigMap& before, const ConfigMap& after) {
  if (options.warnings == nullptr) return {};
  for (const auto& [name, value] : after) {
    if (const auto old = before.find(name); old != before.end() && old->second == value) continue;
    std::optional<std::string> warning =
        config::warning_about(type, name, value, config::SetAt::run_time, options.replicated);
    if (limits_unknown_listener(options, name)) warning = config::unknown_listener_warning(name);
    if (!warning) continue;
    const Status allowed =
        options.warnings->add_or_refuse(WarningKind::ignored_setting, name, *warning, now_ns);
    if (!allowed.ok()) return Error(ErrorCode::kInvalidConfig, std::string(message_of(allowed)));
  }
  return {};
}

std::vector<ConfigRecord> static_config_records(const ControllerOptions& options) {
  std::vector<ConfigRecord> records;
  for (const auto& [name, value] : options.static_configs) {
    const config::Def* const def = config::find_def(ConfigResourceType::broker, name, options.release);
    if (def != nullptr ? !def->is_sensitive() : config::is_listener_limit(name))
      records.push_back({ConfigResourceType::broker, std::string(kBrokerFiles), name, value});
  }
  for (const auto& [name, value] : config::converted_lines(options.static_configs))
    records.push_back({ConfigResourceType::broker, std::string(kConvertedBrokerFiles), name, value});
  return records;
}

void apply_static_configs(ControllerOptions& options) {
  const config::Resolver file(options.static_configs);
  // With eligible leader replicas, Kafka's controller makes this line the dynamic default of all brokers.
  if (const std::optional<config::Origin> line = file.find(config::broker::kMinInsyncReplicas))
    options.broker_default_configs[std::string(line->key)] = line->value;
  options.auto_leader_rebalance = file.get(config::broker::kAutoLeaderRebalanceEnable);
  const std::int64_t check_s = file.get(config::broker::kLeaderImbalanceCheckIntervalSeconds);
  options.leader_imbalance_check_ns =
      std::clamp<std::int64_t>(check_s, 1, std::numeric_limits<std::int32_t>::max()) * kSecond_ns;
  options.unclean_election_interval_ns =
      from_ms(std::max<std::int64_t>(file.get(config::broker::kUncleanLeaderElectionIntervalMs), 1));
}

}  // namespace wt::controller
