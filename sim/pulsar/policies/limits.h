// What the policies of a topic, of its namespace and of all brokers come to, ready to be acted on.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "sim/controller/image.h"
#include "sim/pulsar/choosers/key_shared.h"
#include "sim/pulsar/policies/broker_settings.h"
#include "sim/pulsar/policies/throttles.h"

namespace wt::pulsar {

struct BacklogQuota {
  std::int64_t limit = 0;  // bytes or seconds; 0 or less: none
  std::string action;      // "producer_request_hold", "producer_exception" or "consumer_backlog_eviction"

  bool is_set() const { return limit > 0; }
  bool evicts() const { return action == "consumer_backlog_eviction"; }
};

// When a topic that nobody uses is deleted.
struct InactiveTopics {
  bool deletes = false;
  bool is_default = false;          // No policy and no setting has asked for that.
  bool with_subscriptions = false;  // Subscriptions without a backlog do not keep the topic.
  bool with_partitioned = false;    // A partitioned topic goes once all its partitions are inactive.
  std::int64_t after_s = 0;
  std::int64_t retention_min = 0;  // The retention policy delays the deletion; -1 prevents it.
};

// How long and how much of the closed ledgers is kept that no subscription holds. A negative value is no
// limit.
struct LedgerRetention {
  std::int64_t time_ms = 0;
  std::int64_t size_bytes = 0;
  bool is_default = false;  // No policy and no setting has asked for it.
};

// A ledger closes at one of the other limits, once it has been open for `least_ns`.
struct Rollover {
  DurationNs least_ns = 0;
  DurationNs most_ns = kNever_ns;
  std::int64_t entries = std::numeric_limits<std::int64_t>::max();
  std::int64_t size_bytes = std::numeric_limits<std::int64_t>::max();
};

// The periodic checks of a topic that are due.
struct DueChecks {
  bool expiry = false;
  bool quotas = false;
  bool idle_subscriptions = false;
  bool inactive_topics = false;
  bool compaction = false;
  bool publish_rate = false;
  bool retention = false;
};

// A count of 0 is no limit.
struct TopicLimits {
  bool deduplicates = false;
  std::int64_t inactive_producer_min =
      360;             // The sequence id of a producer is kept so long after it has left.
  bool delays = true;  // messages that are to come later wait for their time
  std::int64_t delay_tick_ms = 0;
  std::int64_t delay_wheel_ms = 1;
  bool has_strict_delays = false;
  bool creates_subscriptions = true;
  bool wants_encryption = false;
  std::int64_t compaction_threshold_bytes = 0;
  std::vector<std::string> subscription_types;  // that are allowed; empty: all
  std::int64_t producers = 0;
  std::int64_t consumers = 0;
  std::int64_t consumers_per_subscription = 0;
  std::int64_t subscriptions = 0;
  std::int64_t unacked_per_consumer = 50'000;
  std::int64_t unacked_per_subscription = 200'000;
  // It is set only while the broker as a whole has too many unacknowledged messages.
  std::optional<std::int64_t> unacked_on_blocked_broker;
  // If it is set, a subscription with more acknowledged ranges is sent no new messages.
  std::optional<std::size_t> pausing_ack_ranges;
  KeyRing key_ring;
  bool throttles_dispatch = true;
  std::int64_t message_bytes = 0;
  std::int64_t producers_per_host = 0;
  std::int64_t consumers_per_host = 0;
  std::int64_t consumer_metadata_bytes = 0;
  std::int64_t longest_delay_ms = 0;
  bool counts_redeliveries = true;
  bool takes_key_shared = true;
  bool checks_subscription_names = false;
  bool checks_quotas = true;
  bool acknowledges_batch_indexes = true;
  bool hashes_failover = false;  // Partitions choose their active consumer as non-partitioned topics do.
  std::int64_t failover_delay_ms = 0;
  bool compaction_keeps_keyless = false;
  std::vector<std::string> system_subscriptions;  // Neither they nor their messages expire.
  TopicRates rates;

  std::int64_t time_to_live_s = 0;
  std::int64_t idle_subscription_min = 0;
  BacklogQuota size;
  BacklogQuota age;
  bool has_precise_age = false;  // Else only closed ledgers count for the quota.
  InactiveTopics inactive;
  Rollover rollover;
  std::optional<LedgerRetention> retention;  // Without it, only Kafka's retention deletes.
  bool is_only_pulsars = false;              // See kOnlyPulsarProperty.

  // Whether something has to be done when time passes, also without clients.
  bool need_care() const {
    return time_to_live_s > 0 || idle_subscription_min > 0 || size.is_set() || age.is_set() ||
           inactive.deletes || retention || is_only_pulsars || rates.has_relative();
  }
};

// All topics of a broker share these rates.
Rate broker_publish_rate(const BrokerSettings& settings);
Rate broker_dispatch_rate(const BrokerSettings& settings);
std::int64_t default_quota_bytes(const BrokerSettings& settings);
// Returns how many acknowledged ranges the record of a subscription holds.
std::size_t stored_ack_ranges(const BrokerSettings& settings);

// `file` holds the settings with which the brokers were started.
TopicLimits limits_of(const controller::MetadataImage& image, const controller::TopicState& topic,
                      const controller::ConfigMap& file = {});

}  // namespace wt::pulsar
