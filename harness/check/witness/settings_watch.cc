#include "harness/check/witness/settings_watch.h"

#include <algorithm>
#include <limits>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "harness/core/journal/json_access.h"
#include "sim/broker/settings.h"
#include "sim/config/rows.h"
#include "sim/config/values.h"
#include "sim/controller/configs.h"
#include "sim/controller/names.h"
#include "sim/controller/policies.h"
#include "sim/pulsar/policies/limits.h"
#include "sim/pulsar/policies/policies.h"
#include "sim/pulsar/schemas/policy.h"
#include "sim/pulsar/topics/topic_properties.h"

namespace wt::harness::check {
namespace {

using controller::MetadataImage;
using controller::TopicState;
using Fact = clients::Audit::Fact;

bool has_usual_schema_rules(const cluster::ClusterOptions& options) {
  const auto concerns_schemas = [](const auto& config) {
    return config.first != "schemaCompatibilityStrategy" &&
           absl::StrContains(absl::AsciiStrToLower(config.first), "schema");
  };
  return !options.apache_schema_rules && !options.documented_schema_rules && options.schema_auto_update &&
         std::ranges::none_of(options.static_configs, concerns_schemas);
}

// What a user has set as Pulsar's retention of a topic. A negative value is no limit.
struct PulsarRetention {
  std::int64_t time_ms = -1;
  std::int64_t size_bytes = -1;
};

PulsarRetention pulsar_retention_of(const cluster::Cluster& cluster, const controller::MetadataImage& image,
                                    const controller::TopicState& topic) {
  const auto name = controller::parse_topic_name(topic.name);
  if (!name) return {};
  const auto& configs = cluster.options().static_configs;
  // Where only Pulsar's clients have written, its default retention counts as a policy.
  const bool has_policy =
      topic.property(pulsar::kOnlyPulsarProperty) != nullptr ||
      controller::own_policy(topic, "retention") != nullptr ||
      controller::find_policy(image, controller::namespace_resource(name->tenant + "/" + name->name_space),
                              "retention") != nullptr;
  if (!has_policy && !configs.contains("defaultRetentionTimeInMinutes") &&
      !configs.contains("defaultRetentionSizeInMB"))
    return {};
  const cluster::json::object policy =
      cluster::parse_object(pulsar::policy_of(image, topic, "retention", {configs.begin(), configs.end()}))
          .value_or(cluster::json::object());
  const auto amount_of = [&policy](const char* member) {
    return std::clamp<std::int64_t>(json_access::number_at(policy, member), -1,
                                    std::numeric_limits<std::int32_t>::max());
  };
  const std::int64_t minutes = amount_of("retentionTimeInMinutes");
  const std::int64_t size_mb = amount_of("retentionSizeInMB");
  if (!has_policy && minutes == 0 && size_mb == 0) return {};
  return {minutes * 60'000, size_mb >= 0 ? size_mb << 20 : -1};
}

}  // namespace

SettingsWatch::SettingsWatch(const cluster::Cluster& cluster, clients::Audit& audit,
                             RetentionWatch& retention, ExcuseWatch& excuses)
    : cluster_(cluster),
      audit_(audit),
      retention_(retention),
      excuses_(excuses),
      file_(cluster.options().static_configs.begin(), cluster.options().static_configs.end()) {
  audit_.schema_strategy = cluster.options().schema_compatibility_strategy;
}

void SettingsWatch::see(const MetadataImage& before, const MetadataImage& now, clients::History::Moment at) {
  now_ = at;
  std::set<std::string> changed;
  MetadataImage::for_each_changed_topic(before, now, [&](const TopicState* old, const TopicState* topic) {
    see_topic(old, topic);
    if (topic == nullptr || (old != nullptr && old->properties == topic->properties)) return;
    changed.insert(topic->name);
    if (old != nullptr) administered_.insert(topic->name);
  });
  controller::for_each_topic_with_new_settings(
      before, now, [&changed](const TopicState& topic) { changed.insert(topic.name); });
  for (const std::string& name : changed) {
    see_configs(now, *now.topic(name));
    if (!controller::is_internal_topic(name)) see_policies(now, *now.topic(name));
  }
  MetadataImage::for_each_changed_config(
      before, now, [&](const controller::ConfigResource& resource) { see_resource(before, now, resource); });
  see_cluster(before, now);
}

void SettingsWatch::note(const clients::Audit::FactKey& key, std::string value) {
  auto& values = audit_.metadata[key];
  if (values.empty() || values.rbegin()->second != value) values[now_] = std::move(value);
}

void SettingsWatch::see_topic(const TopicState* before, const TopicState* now) {
  if (now == nullptr) return note({Fact::partitions, before->name, ""}, "");
  note({Fact::partitions, now->name, ""}, absl::StrCat(now->partition_count()));
  const bool is_internal = controller::is_internal_topic(now->name);
  for (std::int32_t number = 0; number < now->partition_count() && (before != nullptr || !is_internal);
       ++number) {
    const controller::PartitionState& state = *now->partition(number);
    const controller::PartitionState* const old = before == nullptr ? nullptr : before->partition(number);
    if (old == nullptr ? audit_.leader_epochs.contains({now->name, number})
                       : old->leader_epoch != state.leader_epoch)
      audit_.leader_epochs[{now->name, number}][now_] = state.leader_epoch;
    if (is_internal || (old != nullptr && old->replicas == state.replicas && old->removing == state.removing))
      continue;
    std::set<std::int32_t> target(state.replicas.begin(), state.replicas.end());
    for (const std::int32_t leaving : state.removing) target.erase(leaving);
    note({Fact::replicas, now->name, absl::StrCat(number)}, absl::StrJoin(target, ","));
  }
}

void SettingsWatch::see_resource(const MetadataImage& before, const MetadataImage& now,
                                 const controller::ConfigResource& resource) {
  const std::string& name = resource.second;
  if (resource.first == controller::ConfigResourceType::topic) {
    for (const auto& [key, value] : now.configs(resource.first, name)) note({Fact::config, name, key}, value);
  }
  if (resource.first != controller::ConfigResourceType::group) return;
  const auto limit_in = [&](const MetadataImage& image) {
    return controller::group_configs(image, name, cluster_.options().first_broker_id)
        .get(config::group::kShareDeliveryCountLimit);
  };
  if (limit_in(before) == limit_in(now)) return;
  auto& limits = audit_.share_groups[name].limits;
  limits.try_emplace(0, static_cast<std::int32_t>(limit_in(before)));
  limits[now_] = static_cast<std::int32_t>(limit_in(now));
}

void SettingsWatch::see_cluster(const MetadataImage& before, const MetadataImage& now) {
  if (&before.features() != &now.features()) {
    for (const auto& [name, level] : before.features()) {
      if (!now.features().contains(name)) note({Fact::feature, name, ""}, "");
    }
    for (const auto& [name, level] : now.features())
      note({Fact::feature, name, ""}, level == 0 ? "" : absl::StrCat(level));
  }
  if (before.brokers().size() == now.brokers().size()) return;
  for (const std::int32_t id : cluster_.broker_ids())
    note({Fact::broker, absl::StrCat(id), ""}, now.broker(id) == nullptr ? "" : "registered");
}

void SettingsWatch::see_limits(const std::string& topic, std::int64_t time_ms, std::int64_t size_bytes) {
  retention_.see_limits(topic, time_ms, size_bytes);
  expect_trims(topic, time_ms, size_bytes);
}

void SettingsWatch::expect_trims(const std::string& topic, std::int64_t time_ms, std::int64_t size_bytes) {
  constexpr std::int64_t kUsualRetention_ms = to_ms(kHour_ns) * 24 * 7;
  if (size_bytes >= 0 || (time_ms >= 0 && time_ms < kUsualRetention_ms))
    audit_.trimmed_from.try_emplace(topic, now_);
}

void SettingsWatch::see_configs(const MetadataImage& image, const TopicState& topic) {
  for (const std::int32_t broker : cluster_.broker_ids()) {
    const config::Resolver configs = controller::topic_configs(image, topic.name, broker);
    if (configs.get(config::topic::kUncleanLeaderElectionEnable)) permit_unclean_election(topic.name);
    if (configs.text(config::topic::kMessageTimestampType) == "LogAppendTime")
      audit_.append_times.try_emplace(topic.name, now_);
    clients::Audit::Cleaner& cleaner = audit_.cleaners[topic.name];
    const std::int64_t tombstones_ms = configs.get(config::topic::kDeleteRetentionMs);
    if (cleaner.delete_retention_ms > tombstones_ms)
      cleaner.earlier_ms.try_emplace(now_, *cleaner.delete_retention_ms);
    cleaner.delete_retention_ms =
        std::min(cleaner.delete_retention_ms.value_or(tombstones_ms), tombstones_ms);
    if (config::list_contains(configs.text(config::topic::kCleanupPolicy), "compact")) {
      if (audit_.compacted.insert(topic.name).second) cleaner.idle_until = now_;
      audit_.trimmed_from.try_emplace(topic.name, now_);
    }
    if (!config::list_contains(configs.text(config::topic::kCleanupPolicy), "delete")) continue;
    see_limits(topic.name, configs.get(config::topic::kRetentionMs),
               configs.get(config::topic::kRetentionBytes));
    // Whole segments go, so `kept_bytes` promises less than it says.
    if (cluster_.options().kept_bytes > 0)
      retention_.see_limits(topic.name, -1, cluster_.options().kept_bytes / 2);
  }
}

void SettingsWatch::see_policies(const MetadataImage& image, const TopicState& topic) {
  const PulsarRetention retention = pulsar_retention_of(cluster_, image, topic);
  retention_.see_pulsar_limits(topic.name, retention.time_ms, retention.size_bytes);
  expect_trims(topic.name, retention.time_ms, retention.size_bytes);
  if (!cluster_.options().pulsar) return;
  const std::string* const given = topic.property(broker::kEntryFormatProperty);
  const std::string format =
      given == nullptr || (cluster_.options().ursa && *given == "pulsar_non_batched") ? "pulsar" : *given;
  auto& first =
      audit_.entry_formats.try_emplace(topic.name, clients::Audit::EntryFormat{format}).first->second;
  if (first.name != format) first.changed = std::min(first.changed, now_);

  const pulsar::SchemaPolicy schemas = pulsar::topic_schema_policy(image, topic.name, {});
  if (schemas.strategy || !schemas.auto_update || !has_usual_schema_rules(cluster_.options()))
    audit_.schemas_unknown_from.try_emplace(topic.name, now_);
  const pulsar::TopicLimits limits = pulsar::limits_of(image, topic, file_);
  if (limits.deduplicates) audit_.deduplicated.insert(topic.name);
  const clients::History::Place place(topic.name, clients::kEveryPartition);
  Expiry& expiry = expiries_[topic.name];
  if (limits.time_to_live_s > 0) lower_limit(expiry.message_ms, limits.time_to_live_s * 1'000);
  if (limits.idle_subscription_min > 0)
    lower_limit(expiry.subscription_ms, limits.idle_subscription_min * to_ms(kMinute_ns));
  if ((limits.size.is_set() && limits.size.evicts()) || (limits.age.is_set() && limits.age.evicts()) ||
      (limits.inactive.deletes && limits.inactive.with_subscriptions))
    excuses_.see_moved_subscription(clients::Gap::intervention,
                                    "a policy lets brokers move the subscriptions of " + topic.name, place,
                                    "");
  if (limits.compaction_keeps_keyless)
    excuses_.add({clients::Gap::intervention, "a setting lets compaction keep messages without a key",
                  clients::AnomalyKinds(clients::AnomalyKind::uncompacted), place});
  if (!limits.acknowledges_batch_indexes)
    excuses_.add({clients::Gap::intervention, "a setting turns the acknowledgement of batch indexes off",
                  clients::AnomalyKinds(clients::AnomalyKind::undone, clients::AnomalyKind::reprocessed),
                  place});
  const controller::TopicName name =
      controller::parse_topic_name(topic.name).value_or(controller::TopicName());
  if (!controller::is_unchanged_since_start(
          image, controller::namespace_resource(name.tenant + "/" + name.name_space)) ||
      (controller::find_policies(image, controller::kBrokersResource) != nullptr &&
       !controller::is_unchanged_since_start(image, controller::kBrokersResource)))
    administered_.insert(topic.name);
}

SettingsWatch::Expiry SettingsWatch::expiry_of(const std::string& topic) const {
  const auto found = expiries_.find(topic);
  return found == expiries_.end() ? Expiry() : found->second;
}

bool SettingsWatch::is_rightful(const broker::Partition& leader) const {
  const auto epochs = audit_.leader_epochs.find({leader.identity().topic, leader.identity().index});
  return epochs == audit_.leader_epochs.end() || epochs->second.rbegin()->second == leader.leader_epoch();
}

std::int64_t SettingsWatch::deduplication_ms(const broker::Partition& leader) {
  const broker::Broker* const broker = cluster_.broker(leader.identity().broker);
  const TopicState* const topic =
      broker == nullptr ? nullptr : broker->image().topic(leader.identity().topic_id);
  if (topic == nullptr || !audit_.deduplicated.contains(topic->name)) return 0;
  auto& [known_until, time_ms] = deduplication_ms_[{topic->name, broker->id()}];
  if (std::exchange(known_until, broker->image().end_offset()) == broker->image().end_offset())
    return time_ms;
  const pulsar::TopicLimits limits = pulsar::limits_of(broker->image(), *topic, file_);
  time_ms = limits.deduplicates ? limits.inactive_producer_min * to_ms(kMinute_ns) : 0;
  return time_ms;
}

}  // namespace wt::harness::check
