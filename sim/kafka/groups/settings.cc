#include "sim/kafka/groups/settings.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "sim/config/broker_checks.h"
#include "sim/config/rows.h"
#include "sim/config/values.h"
#include "sim/controller/configs.h"

namespace wt::kafka {
namespace {

struct NumberField {
  const config::Def* row;
  std::int32_t GroupSettings::*member;
};
constexpr NumberField kNumberFields[] = {
    {&config::broker::kGroupMinSessionTimeoutMs, &GroupSettings::min_session_timeout_ms},
    {&config::broker::kGroupMaxSessionTimeoutMs, &GroupSettings::max_session_timeout_ms},
    {&config::broker::kGroupMaxSize, &GroupSettings::max_size},
    {&config::broker::kGroupInitialRebalanceDelayMs, &GroupSettings::initial_rebalance_delay_ms},
    {&config::group::kConsumerSessionTimeoutMs, &GroupSettings::consumer_session_timeout_ms},
    {&config::group::kConsumerHeartbeatIntervalMs, &GroupSettings::consumer_heartbeat_interval_ms},
    {&config::broker::kGroupConsumerMaxSize, &GroupSettings::consumer_max_size},
    {&config::group::kConsumerAssignmentIntervalMs, &GroupSettings::consumer_assignment_interval_ms},
    {&config::broker::kGroupConsumerRegexRefreshIntervalMs,
     &GroupSettings::consumer_regex_refresh_interval_ms},
    {&config::group::kStreamsSessionTimeoutMs, &GroupSettings::streams_session_timeout_ms},
    {&config::group::kStreamsHeartbeatIntervalMs, &GroupSettings::streams_heartbeat_interval_ms},
    {&config::broker::kGroupStreamsMaxSize, &GroupSettings::streams_max_size},
    {&config::group::kStreamsNumStandbyReplicas, &GroupSettings::streams_standby_replicas},
    {&config::group::kStreamsInitialRebalanceDelayMs, &GroupSettings::streams_initial_rebalance_delay_ms},
    {&config::group::kStreamsAssignmentIntervalMs, &GroupSettings::streams_assignment_interval_ms},
    {&config::broker::kOffsetMetadataMaxBytes, &GroupSettings::offset_metadata_max_bytes},
};

// In the order of MigrationPolicy.
constexpr std::string_view kPolicies[] = {"disabled", "upgrade", "downgrade", "bidirectional"};
// By their bits.
constexpr std::string_view kProtocols[] = {"classic", "consumer", "streams", "share"};

void take_numbers(const config::Resolver& configs, GroupSettings& settings) {
  for (const NumberField& field : kNumberFields) {
    if (const std::optional<std::int64_t> number = configs.number(*field.row))
      settings.*field.member = static_cast<std::int32_t>(*number);
  }
}

// Returns 0 for a list that names something twice or something unknown.
std::int64_t protocol_bits(std::string_view list) {
  std::int64_t bits = 0;
  for (const std::string& word : config::split_list(list)) {
    const auto* found = std::find(std::begin(kProtocols), std::end(kProtocols), word);
    const std::int64_t bit = std::int64_t{1} << (found - std::begin(kProtocols));
    if (found == std::end(kProtocols) || (bits & bit) != 0) return 0;
    bits |= bit;
  }
  return bits;
}

}  // namespace

GroupSettings::GroupSettings()
    : consumer_assignors(default_of(config::broker::kGroupConsumerAssignors)),
      consumer_migration(static_cast<MigrationPolicy>(
          *migration_policy(default_of(config::broker::kGroupConsumerMigrationPolicy)))) {
  for (const NumberField& field : kNumberFields)
    this->*field.member = static_cast<std::int32_t>(field.row->default_number);
}

GroupSettings group_settings(const controller::MetadataImage& image, std::int32_t broker,
                             const GroupSettings& defaults, std::string_view group) {
  GroupSettings settings = defaults;
  take_numbers(controller::group_configs(image, group, broker), settings);
  return settings;
}

void apply_switches(const Switches& switches, GroupSettings& settings) {
  settings.rejoin_with_epoch_zero = switches.member_rejoin_with_epoch_zero;
  settings.commit_with_older_epoch = switches.commit_with_older_member_epoch;
  if (!switches.assignment_interval)
    settings.consumer_assignment_interval_ms = settings.streams_assignment_interval_ms = 0;
}

GroupCoordinatorOptions coordinator_options(const config::Map& file, const Switches& switches,
                                            std::int16_t copies) {
  const config::Resolver configs(file);
  GroupCoordinatorOptions options;
  options.static_configs = file;
  options.partitions = configs.get(config::broker::kOffsetsTopicNumPartitions);
  options.replication_factor = static_cast<std::int16_t>(
      configs.number(config::broker::kOffsetsTopicReplicationFactor).value_or(copies));
  options.segment_bytes = configs.get(config::broker::kOffsetsTopicSegmentBytes);
  options.retention_ms = configs.get(config::broker::kOffsetsRetentionMinutes) * to_ms(kMinute_ns);
  options.retention_check_interval_ms = configs.get(config::broker::kOffsetsRetentionCheckIntervalMs);
  options.protocols = static_cast<std::uint8_t>(
      protocol_bits(configs.text(config::broker::kGroupCoordinatorRebalanceProtocols)));
  GroupSettings& settings = options.settings;
  apply_switches(switches, settings);
  take_numbers(configs, settings);
  if (const auto policy = migration_policy(configs.get(config::broker::kGroupConsumerMigrationPolicy)))
    settings.consumer_migration = static_cast<MigrationPolicy>(*policy);
  if (const std::optional<config::Origin> line = configs.find(config::broker::kGroupConsumerAssignors)) {
    config::Assignors assignors = config::assignors_of(line->key, line->value);
    if (!assignors.built_in.empty()) settings.consumer_assignors = std::move(assignors.built_in);
  }
  return options;
}

StatusOr<std::int64_t> group_config_number(const config::Def& def, std::string_view text) {
  std::optional<std::int64_t> number = config::parse_whole(text);
  std::string wanted =
      "a whole number between " + std::to_string(def.own_low) + " and " + std::to_string(def.own_high);
  if (def.name == config::broker::kGroupConsumerMigrationPolicy.name) {
    number = migration_policy(text);
    wanted = "disabled, upgrade, downgrade or bidirectional";
  } else if (def.name == config::broker::kGroupCoordinatorRebalanceProtocols.name) {
    number = rebalance_protocols(text);
    wanted = "a list of classic, consumer, streams and share, with classic in it";
  }
  if (number && *number >= def.own_low && *number <= def.own_high) return *number;
  return make_status(StatusCode::kInvalidArgument,
                     "'" + std::string(def.name) + "' is " + wanted + ", not '" + std::string(text) + "'.");
}

std::string group_config_text(std::string_view name, std::int64_t number) {
  if (name == config::broker::kGroupConsumerMigrationPolicy.name && number >= 0 &&
      number < std::ssize(kPolicies))
    return std::string(kPolicies[static_cast<std::size_t>(number)]);
  if (name != config::broker::kGroupCoordinatorRebalanceProtocols.name) return std::to_string(number);
  std::string words;
  for (std::size_t i = 0; i < std::size(kProtocols); ++i) {
    if (((number >> i) & 1) != 0) words += (words.empty() ? "" : ",") + std::string(kProtocols[i]);
  }
  return words;
}

std::optional<std::int64_t> migration_policy(std::string_view word) {
  const auto* found =
      std::find_if(std::begin(kPolicies), std::end(kPolicies),
                   [word](std::string_view policy) { return config::equals_ignoring_case(policy, word); });
  if (found == std::end(kPolicies)) return std::nullopt;
  return found - std::begin(kPolicies);
}

std::optional<std::int64_t> rebalance_protocols(std::string_view list) {
  const std::int64_t bits = protocol_bits(list);
  if ((bits & kClassicProtocol) == 0) return std::nullopt;
  return bits;
}

}  // namespace wt::kafka
