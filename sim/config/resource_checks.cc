#include "sim/config/resource_checks.h"

#include <algorithm>
#include <string>
#include <utility>

#include "absl/strings/ascii.h"
#include "sim/config/catalog.h"
#include "sim/config/rows.h"
#include "sim/config/values.h"

namespace wt::config {
namespace {

// Of several wrong values, a broker reports the one that comes first here. Other names come last.
constexpr std::string_view kTopicConfigOrder[] = {
    "segment.bytes",
    "segment.ms",
    "segment.jitter.ms",
    "segment.index.bytes",
    "flush.messages",
    "flush.ms",
    "retention.bytes",
    "retention.ms",
    "max.message.bytes",
    "max.decompressed.message.bytes",
    "index.interval.bytes",
    "delete.retention.ms",
    "min.compaction.lag.ms",
    "max.compaction.lag.ms",
    "file.delete.delay.ms",
    "min.cleanable.dirty.ratio",
    "cleanup.policy",
    "unclean.leader.election.enable",
    "min.insync.replicas",
    "compression.type",
    "compression.gzip.level",
    "compression.lz4.level",
    "compression.zstd.level",
    "preallocate",
    "message.timestamp.type",
    "message.timestamp.before.max.ms",
    "message.timestamp.after.max.ms",
    "leader.replication.throttled.replicas",
    "follower.replication.throttled.replicas",
    "remote.storage.enable",
    "local.retention.ms",
    "local.retention.bytes",
    "remote.log.copy.disable",
    "remote.copy.lag.ms",
    "remote.copy.lag.bytes",
    "remote.log.delete.on.disable",
    "errors.deadletterqueue.group.enable",
    "internal.segment.bytes",
};

// From this release on, a broker states a group's range instead of naming the config that bounds it.
constexpr int kReleaseThatTellsRanges = 4;

constexpr std::string_view kMatchKeys[] = {"client_id",
                                           "client_instance_id",
                                           "client_software_name",
                                           "client_software_version",
                                           "client_source_address",
                                           "client_source_port"};

KafkaError invalid_config(std::string why) {
  return KafkaError(ErrorCode::kInvalidConfig, std::move(why));
}

KafkaError first_invalid_topic_value(const Map& configs, int release) {
  KafkaError first;
  const std::string_view* first_place = nullptr;
  for (const auto& [key, value] : configs) {
    const Def* const def = find_def(ResourceType::topic, key, release);
    if (def == nullptr) return invalid_config("Unknown topic config name: " + key);
    KafkaError error = validate_value(*def, value);
    if (error.ok()) continue;
    const std::string_view* const place =
        std::find(std::begin(kTopicConfigOrder), std::end(kTopicConfigOrder), key);
    if (first_place != nullptr && first_place <= place) continue;
    first = std::move(error);
    first_place = place;
  }
  return first;
}

// Checks the form PnDTnHnMn.nS, in which each part is optional and one must be present.
bool is_duration(std::string_view text) {
  if (!text.starts_with('p') || text.ends_with('p') || text.ends_with('t')) return false;
  text.remove_prefix(1);
  const auto skip_part = [&text](char unit, std::string_view digits) {
    const std::size_t end = text.find_first_not_of(digits);
    if (end != 0 && end != std::string_view::npos && text[end] == unit) text.remove_prefix(end + 1);
  };
  skip_part('d', "0123456789");
  if (!text.starts_with('t')) return text.empty();
  text.remove_prefix(1);
  skip_part('h', "0123456789");
  skip_part('m', "0123456789");
  skip_part('s', "0123456789.,");
  return text.empty();
}

bool is_offset_reset(std::string_view value) {
  constexpr std::string_view kByDuration = "by_duration:";
  if (!value.starts_with(kByDuration)) return value == "earliest" || value == "latest";
  return is_duration(absl::AsciiStrToLower(std::string(value.substr(kByDuration.size()))));
}

KafkaError check_bounds(const Def& def, const Resolver& configs, int release) {
  if (def.upper_bound == nullptr) return {};
  const std::int64_t number = configs.number_or_default(def);
  const std::int64_t low = def.lower_bound == nullptr ? number : configs.number_or_default(*def.lower_bound);
  const std::int64_t high = configs.number_or_default(*def.upper_bound);
  if (number >= low && number <= high) return {};
  const std::string must = std::string(def.name) + " must be ";
  if (release < kReleaseThatTellsRanges) {
    return invalid_config(number < low
                              ? must + "greater than or equal to " + std::string(def.lower_bound->name)
                              : must + "less than or equal to " + std::string(def.upper_bound->name));
  }
  if (def.lower_bound == nullptr)
    return invalid_config(must + "less than or equal to " + std::to_string(high));
  return invalid_config(must + "in the range " + std::to_string(low) + " to " + std::to_string(high) +
                        " inclusive.");
}

KafkaError check_group_value(const std::string& key, const std::string& value) {
  if (key == group::kShareAutoOffsetReset.name && !is_offset_reset(value)) {
    return invalid_config("Invalid value " + value + " for configuration " + key + ": Invalid value `" +
                          value + "` for configuration " + key +
                          ". The value must be either 'earliest', 'latest' or of the format "
                          "'by_duration:<PnDTnHnMn.nS>'.");
  }
  if (key == group::kErrorsDeadletterqueueTopicName.name && value.starts_with("__"))
    return invalid_config(key + ": DLQ topic name must not start with '__'");
  if (key == group::kStreamsAssignorName.name && value != "sticky") {
    return invalid_config(key + " '" + value +
                          "' is not a registered task assignor. Registered assignors are: [sticky].");
  }
  return {};
}

// A session must outlast the time between two heartbeats.
KafkaError check_sessions(const Map& own, const Resolver& configs) {
  constexpr std::pair<const Def*, const Def*> kPairs[] = {
      {&group::kConsumerSessionTimeoutMs, &group::kConsumerHeartbeatIntervalMs},
      {&group::kShareSessionTimeoutMs, &group::kShareHeartbeatIntervalMs},
      {&group::kStreamsSessionTimeoutMs, &group::kStreamsHeartbeatIntervalMs}};
  for (const auto& [session, heartbeat] : kPairs) {
    if (!own.contains(session->name) && !own.contains(heartbeat->name)) continue;
    if (configs.number_or_default(*session) <= configs.number_or_default(*heartbeat))
      return invalid_config(std::string(session->name) + " must be greater than " +
                            std::string(heartbeat->name));
  }
  return {};
}

KafkaError check_subscription_value(const Def& def, const std::string& value) {
  if (KafkaError error = validate_value(def, value); !error.ok()) return error;
  const std::int64_t number = parse_whole(value).value_or(0);
  if (def.name == client_metrics::kIntervalMs.name && (number < 100 || number > 3'600'000)) {
    return KafkaError(
        ErrorCode::kInvalidRequest,
        "Invalid value " + value + " for interval.ms, interval must be between 100 and 3600000 (1 hour)");
  }
  if (def.name != client_metrics::kMatch.name) return {};
  for (const std::string& pattern : split_list(value)) {
    const std::size_t equals = pattern.find('=');
    if (equals == std::string::npos ||
        std::count(std::begin(kMatchKeys), std::end(kMatchKeys), pattern.substr(0, equals)) == 0)
      return invalid_config("Illegal client matching pattern: " + pattern);
  }
  return {};
}

}  // namespace

void normalize_configs(ResourceType type, int release, Map& configs) {
  for (auto& [key, value] : configs) {
    if (const Def* const def = find_def(type, key, release)) value = normalized_value(*def, value);
  }
}

KafkaError validate_topic_configs(const Map& configs, int release) {
  if (KafkaError error = first_invalid_topic_value(configs, release); !error.ok()) return error;
  const Resolver own = Resolver().with(Source::topic, configs);
  const std::int64_t min_lag_ms = own.get(topic::kMinCompactionLagMs);
  const std::int64_t max_lag_ms = own.get(topic::kMaxCompactionLagMs);
  if (min_lag_ms > max_lag_ms) {
    return invalid_config("conflict topic config setting min.compaction.lag.ms (" +
                          std::to_string(min_lag_ms) + ") > max.compaction.lag.ms (" +
                          std::to_string(max_lag_ms) + ")");
  }
  if (!own.get(topic::kRemoteStorageEnable)) return {};
  return invalid_config(
      "Tiered Storage functionality is disabled in the broker. Topic cannot be configured with remote log "
      "storage.");
}

KafkaError validate_group_configs(const Map& configs, const Resolver& brokers, int release) {
  const Resolver all = brokers.with(Source::group, configs);
  for (const auto& [key, value] : configs) {
    const Def* const def = find_def(ResourceType::group, key, release);
    if (def == nullptr) return invalid_config("Unknown group config name: " + key);
    KafkaError error = validate_value(*def, value);
    if (error.ok()) error = check_group_value(key, value);
    if (error.ok()) error = check_bounds(*def, all, release);
    if (!error.ok()) return error;
  }
  return check_sessions(configs, all);
}

KafkaError validate_client_metrics_configs(const Map& configs) {
  for (const auto& [key, value] : configs) {
    if (find_def(ResourceType::client_metrics, key) == nullptr)
      return KafkaError(ErrorCode::kInvalidRequest, "Unknown client metrics configuration: " + key);
  }
  for (const auto& [key, value] : configs) {
    KafkaError error = check_subscription_value(*find_def(ResourceType::client_metrics, key), value);
    if (!error.ok()) return error;
  }
  return {};
}

}  // namespace wt::config
