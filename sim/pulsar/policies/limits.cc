#include "sim/pulsar/policies/limits.h"

#include <algorithm>
#include <limits>

#include "absl/numeric/int128.h"
#include "absl/strings/str_split.h"
#include "sim/controller/names.h"
#include "sim/controller/policies.h"
#include "sim/pulsar/policies/policies.h"
#include "sim/pulsar/topics/topic_properties.h"

namespace wt::pulsar {
namespace {

class PolicyReader {
 public:
  PolicyReader(const controller::MetadataImage& image, const controller::TopicState& topic,
               const controller::ConfigMap& file)
      : image_(image), topic_(topic), file_(file) {
    const auto name = controller::parse_topic_name(topic.name);
    if (name) name_space_ = controller::namespace_resource(name->tenant + "/" + name->name_space);
  }

  std::string text(std::string_view name) const { return policy_of(image_, topic_, name, file_); }
  bool flag(std::string_view name) const { return text(name) == "true"; }
  std::int64_t number(std::string_view name, std::int64_t otherwise = 0) const {
    return number_in(text(name), otherwise);
  }
  json_text::Object members(std::string_view name) const {
    return json_text::read_object(text(name)).value_or(json_text::Object());
  }
  // Of those that only namespaces have.
  std::string of_namespace(std::string_view name) const {
    const std::string* value = controller::find_policy(image_, name_space_, name);
    return value == nullptr ? std::string() : *value;
  }

  // Whether the topic or its namespace has the policy.
  bool is_set(std::string_view name) const {
    return controller::own_policy(topic_, name) != nullptr || !of_namespace(name).empty();
  }

  BacklogQuota quota(const std::string& type, const std::string& member) const {
    const std::string key = "backlogQuota/" + type;
    const std::string* own = controller::own_policy(topic_, key);
    const auto given = json_text::read_object(own != nullptr ? *own : of_namespace(key));
    BacklogQuota quota;
    if (!given) {
      const BrokerSettings settings(image_, file_);
      quota.limit = member == "limitSize" ? default_quota_bytes(settings)
                                          : settings.number("backlogQuotaDefaultLimitSecond");
      quota.action = settings.text("backlogQuotaDefaultRetentionPolicy");
      return quota;
    }
    if (const auto limit = given->find(member); limit != given->end())
      quota.limit = json_text::to_number(limit->second).value_or(0);
    if (const auto action = given->find("policy"); action != given->end()) quota.action = action->second;
    return quota;
  }

 private:
  static std::int64_t number_in(const std::string& json, std::int64_t otherwise) {
    const std::optional<std::string> value = json_text::read_value(json);
    const std::int64_t number = value ? json_text::to_number(*value).value_or(otherwise) : otherwise;
    return std::min<std::int64_t>(number, std::numeric_limits<std::int32_t>::max());  // as in reality
  }

  const controller::MetadataImage& image_;
  const controller::TopicState& topic_;
  const controller::ConfigMap& file_;
  std::string name_space_;
};

bool is_off(const json_text::Object& members, std::string_view name) {
  const auto found = members.find(name);
  return found != members.end() && found->second == "false";
}

std::int64_t member_of(const json_text::Object& members, std::string_view name) {
  const auto found = members.find(name);
  return found == members.end() ? 0 : json_text::to_number(found->second).value_or(0);
}

Rate dispatch_rate(const json_text::Object& members) {
  const auto relative = members.find("relativeToPublishRate");
  return {member_of(members, "dispatchThrottlingRateInMsg"),
          member_of(members, "dispatchThrottlingRateInByte"), member_of(members, "ratePeriodInSecond"),
          relative != members.end() && relative->second == "true"};
}

TopicRates rates_of(const PolicyReader& policies, const controller::TopicState& topic) {
  TopicRates rates;
  const json_text::Object publish = policies.members("publishRate");
  rates.publish.messages = member_of(publish, "publishThrottlingRateInMsg");
  rates.publish.bytes = member_of(publish, "publishThrottlingRateInByte");
  const json_text::Object subscribe = policies.members("subscribeRate");
  rates.subscribe.messages = member_of(subscribe, "subscribeThrottlingRatePerConsumer");
  rates.subscribe.period_s = member_of(subscribe, "ratePeriodInSecond");
  rates.dispatch = dispatch_rate(policies.members("dispatchRate"));
  rates.of_each_subscription = dispatch_rate(policies.members("subscriptionDispatchRate"));
  for (const std::string_view scope : {controller::kGlobalPolicy, std::string_view()}) {
    const std::string prefix = std::string(controller::kPolicyProperty).append(scope) + "dispatchRate/";
    for (const auto& [key, value] : topic.properties) {
      if (!key.starts_with(prefix)) continue;
      rates.by_subscription[key.substr(prefix.size())] =
          dispatch_rate(json_text::read_object(value).value_or(json_text::Object()));
    }
  }
  return rates;
}

InactiveTopics inactive_topics_of(const PolicyReader& policies, const BrokerSettings& settings,
                                  bool is_only_pulsars) {
  json_text::Object members = policies.members("inactiveTopicPolicies");
  InactiveTopics inactive;
  inactive.is_default = !policies.is_set("inactiveTopicPolicies") &&
                        settings.given("brokerDeleteInactiveTopicsEnabled") == nullptr;
  inactive.deletes = members["deleteWhileInactive"] == "true" && (is_only_pulsars || !inactive.is_default);
  inactive.with_subscriptions = members["inactiveTopicDeleteMode"] == "delete_when_subscriptions_caught_up";
  inactive.after_s = member_of(members, "maxInactiveDurationSeconds");
  inactive.retention_min = member_of(policies.members("retention"), "retentionTimeInMinutes");
  return inactive;
}

std::optional<LedgerRetention> retention_of(const PolicyReader& policies, bool is_only_pulsars) {
  const json_text::Object members = policies.members("retention");
  const auto amount_of = [&members](std::string_view name, std::int64_t unit) {
    return std::clamp<std::int64_t>(member_of(members, name), -1, std::numeric_limits<std::int32_t>::max()) *
           unit;
  };
  LedgerRetention retention{amount_of("retentionTimeInMinutes", to_ms(kMinute_ns)),
                            amount_of("retentionSizeInMB", std::int64_t{1} << 20)};
  // Every stock broker.conf has these zeros.
  retention.is_default = !policies.is_set("retention") && retention.time_ms == 0 && retention.size_bytes == 0;
  return is_only_pulsars || !retention.is_default ? std::optional(retention) : std::nullopt;
}

Rollover rollover_of(const BrokerSettings& settings) {
  const auto duration_ns = [&settings](std::string_view name) {
    return from_ms(std::max<std::int64_t>(settings.number(name), 0) * to_ms(kMinute_ns));
  };
  return {.least_ns = duration_ns("managedLedgerMinLedgerRolloverTimeMinutes"),
          .most_ns = duration_ns("managedLedgerMaxLedgerRolloverTimeMinutes"),
          .entries = settings.number("managedLedgerMaxEntriesPerLedger"),
          .size_bytes = settings.number("managedLedgerMaxSizePerLedgerMbytes") * (std::int64_t{1} << 20)};
}

void take_settings(const BrokerSettings& settings, TopicLimits& limits) {
  limits.wants_encryption = limits.wants_encryption || settings.flag("encryptionRequireOnProducer");
  limits.producers_per_host = settings.number("maxSameAddressProducersPerTopic");
  limits.consumers_per_host = settings.number("maxSameAddressConsumersPerTopic");
  limits.consumer_metadata_bytes = settings.number("maxConsumerMetadataSize");
  limits.counts_redeliveries = settings.flag("subscriptionRedeliveryTrackerEnabled");
  limits.takes_key_shared = settings.flag("subscriptionKeySharedEnable");
  limits.checks_subscription_names = settings.flag("strictlyVerifySubscriptionName");
  limits.rollover = rollover_of(settings);
  limits.has_strict_delays = settings.flag("isDelayedDeliveryDeliverAtTimeStrict");
  limits.has_precise_age = settings.flag("preciseTimeBasedBacklogQuotaCheck");
  limits.checks_quotas = settings.flag("backlogQuotaCheckEnabled");
  limits.acknowledges_batch_indexes = settings.flag("acknowledgmentAtBatchIndexLevelEnabled");
  limits.hashes_failover = settings.flag("activeConsumerFailoverConsistentHashing");
  limits.failover_delay_ms = settings.number("activeConsumerFailoverDelayTimeMillis");
  limits.compaction_keeps_keyless = settings.flag("topicCompactionRetainNullKey");
  limits.inactive.with_partitioned = settings.flag("brokerDeleteInactivePartitionedTopicMetadataEnabled");
  if (const std::string* names = settings.given("additionalSystemCursorNames"))
    limits.system_subscriptions = absl::StrSplit(*names, absl::ByAnyChar(", "), absl::SkipEmpty());
  limits.rates.counts_entries = settings.flag("dispatchThrottlingOnBatchMessageEnabled");
  // Pulsar 4.2.4 counts every subscription that has a consumer as one without a backlog.
  limits.throttles_dispatch = settings.flag("dispatchThrottlingOnNonBacklogConsumerEnabled");
  limits.inactive_producer_min = settings.number("brokerDeduplicationProducerInactivityTimeoutMinutes");
  if (settings.flag("dispatcherPauseOnAckStatePersistentEnabled"))
    limits.pausing_ack_ranges = stored_ack_ranges(settings);
  limits.key_ring.is_consistent = settings.flag("subscriptionKeySharedUseConsistentHashing");
  limits.key_ring.points_per_consumer =
      settings.number("subscriptionKeySharedConsistentHashingReplicaPoints");
  const std::string* types = settings.given("subscriptionTypesEnabled");
  if (types != nullptr && limits.subscription_types.empty())
    limits.subscription_types = absl::StrSplit(*types, absl::ByAnyChar(", "), absl::SkipEmpty());
}

}  // namespace

Rate broker_publish_rate(const BrokerSettings& settings) {
  return {settings.number("brokerPublisherThrottlingMaxMessageRate"),
          settings.number("brokerPublisherThrottlingMaxByteRate"), 1};
}

Rate broker_dispatch_rate(const BrokerSettings& settings) {
  return {settings.number("dispatchThrottlingRateInMsg"), settings.number("dispatchThrottlingRateInByte"), 1};
}

std::int64_t default_quota_bytes(const BrokerSettings& settings) {
  const absl::int128 millionths_gb = settings.millionths("backlogQuotaDefaultLimitGB");
  if (millionths_gb == 0) return settings.number("backlogQuotaDefaultLimitBytes");
  return static_cast<std::int64_t>(millionths_gb * (std::int64_t{1} << 30) / 1'000'000);
}

std::size_t stored_ack_ranges(const BrokerSettings& settings) {
  return static_cast<std::size_t>(
      std::clamp<std::int64_t>(settings.number("managedLedgerMaxUnackedRangesToPersist"), 0, kMostAckRanges));
}

TopicLimits limits_of(const controller::MetadataImage& image, const controller::TopicState& topic,
                      const controller::ConfigMap& file) {
  const PolicyReader policies(image, topic, file);
  TopicLimits limits;
  limits.deduplicates = policies.flag("deduplicationEnabled");
  limits.delays = !is_off(policies.members("delayedDelivery"), "active");
  limits.creates_subscriptions =
      !is_off(policies.members("autoSubscriptionCreation"), "allowAutoSubscriptionCreation");
  limits.wants_encryption = policies.of_namespace("encryptionRequired") == "true";
  limits.subscription_types =
      json_text::read_list(policies.text("subscriptionTypesEnabled")).value_or(std::vector<std::string>());
  limits.producers = policies.number("maxProducers");
  limits.consumers = policies.number("maxConsumers");
  limits.consumers_per_subscription = policies.number("maxConsumersPerSubscription");
  limits.subscriptions = policies.number("maxSubscriptionsPerTopic");
  limits.unacked_per_consumer = policies.number("maxUnackedMessagesOnConsumer", limits.unacked_per_consumer);
  limits.unacked_per_subscription =
      policies.number("maxUnackedMessagesOnSubscription", limits.unacked_per_subscription);
  limits.message_bytes = policies.number("maxMessageSize");
  limits.time_to_live_s = policies.number("messageTTL");
  limits.compaction_threshold_bytes = policies.number("compactionThreshold");
  limits.idle_subscription_min = policies.number("subscriptionExpirationTime");
  limits.size = policies.quota("destination_storage", "limitSize");
  limits.age = policies.quota("message_age", "limitTime");
  limits.age.limit = std::min<std::int64_t>(limits.age.limit, std::numeric_limits<std::int32_t>::max());
  limits.longest_delay_ms = member_of(policies.members("delayedDelivery"), "maxDeliveryDelayInMillis");
  limits.delay_tick_ms = std::clamp<std::int64_t>(member_of(policies.members("delayedDelivery"), "tickTime"),
                                                  0, std::numeric_limits<std::int32_t>::max());
  const BrokerSettings settings(image, file);
  limits.delay_wheel_ms = std::clamp<std::int64_t>(settings.number("delayedDeliveryTickTimeMillis"), 1,
                                                   std::numeric_limits<std::int32_t>::max());
  limits.is_only_pulsars = topic.property(kOnlyPulsarProperty) != nullptr;
  limits.inactive = inactive_topics_of(policies, settings, limits.is_only_pulsars);
  limits.retention = retention_of(policies, limits.is_only_pulsars);
  limits.rates = rates_of(policies, topic);
  take_settings(settings, limits);
  return limits;
}

}  // namespace wt::pulsar
