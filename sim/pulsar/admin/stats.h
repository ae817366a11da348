// What a topic's leader knows of its clients and its log, as administrators are shown it.
//
// Rates are averages since the client came; they are reckoned in thousandths.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/broker/client_traffic.h"
#include "sim/formats/json/json_writer.h"
#include "sim/kernel/time.h"
#include "sim/pulsar/topics/topic.h"

namespace wt::pulsar {

struct Flow {
  Traffic total;
  std::int64_t message_rate = 0;  // thousandths a second
  std::int64_t byte_rate = 0;
  std::int64_t chunk_rate = 0;
  std::int64_t ack_rate = 0;
  std::int64_t redelivery_rate = 0;

  void add(const Flow& other);
};

// A client as others are shown it. Empty in the sum of several partitions.
struct ClientStats {
  std::string address;
  std::string version;
  bool supports_partial_producer = false;
  std::int64_t since_ms = 0;
  std::vector<KeyValue> metadata;
};

struct ProducerStats {
  std::string name;
  std::uint64_t id = 0;
  AccessMode mode = AccessMode::shared;
  bool is_of_kafka = false;  // stands for all of Kafka's producers
  Flow sent;
  ClientStats client;
  friend bool same_client(const ProducerStats& one, const ProducerStats& other) {
    return one.is_of_kafka == other.is_of_kafka && (one.is_of_kafka || one.name == other.name);
  }
};

struct ConsumerStats {
  std::string name;
  std::int64_t permits = 0;
  std::int64_t unacked = 0;
  bool is_blocked = false;  // It has reached its own limit of unacknowledged messages.
  std::int64_t entries = 0;
  KeyShared::Draining draining;
  std::optional<std::vector<KeyShared::Range>> key_ranges;  // Only Key_Shared consumers have them.
  Flow received;
  LastTimes last;
  ClientStats client;
  friend bool same_client(const ConsumerStats& one, const ConsumerStats& other) {
    return one.name == other.name;
  }
};

struct SubscriptionStats {
  std::string type;  // as clients say it; "None" without consumers
  std::string active_consumer;
  bool is_durable = true;
  std::int64_t backlog = 0;        // entries that are not acknowledged
  std::int64_t backlog_bytes = 0;  // from the first of them on
  std::int64_t unacked = 0;
  std::int64_t in_replay = 0;
  std::int64_t delayed = 0;
  std::int64_t expired = 0;
  std::int64_t expiry_rate = 0;
  std::int64_t ack_ranges = 0;  // These lie above the first unacknowledged entry.
  std::int64_t ack_state_bytes = 0;
  std::int64_t earliest_publish_ms = 0;  // It is 0 without a backlog.
  std::optional<KeySharedMeta> key_shared;
  bool is_blocked = false;  // its consumers hold as much as they may together
  Flow sent;
  LastTimes last;
  std::map<std::string, std::string> properties;
  std::vector<ConsumerStats> consumers;
};

struct TopicStats {
  std::int64_t storage_bytes = 0;
  std::int64_t backlog_bytes = 0;  // of the durable subscription that is furthest behind
  std::int64_t waiting_producers = 0;
  std::int64_t created_ms = 0;
  std::int64_t last_publish_ms = 0;  // 0: nothing since the topic was loaded
  std::int64_t quota_bytes = -1;
  std::int64_t quota_s = -1;
  std::int64_t oldest_age_s = -1;
  std::int64_t times_limited = 0;
  std::int64_t ongoing_transactions = 0;
  std::int64_t committed_transactions = 0;
  std::int64_t aborted_transactions = 0;
  CompactionCounts compaction;
  Flow in;
  std::vector<ProducerStats> producers;
  std::map<std::string, SubscriptionStats> subscriptions;
  std::string owner;
  bool deduplicates = false;
  std::optional<std::uint64_t> topic_epoch;

  // Of another partition. Clients of one name are one, and so are Kafka's producers.
  void add(const TopicStats& other);
  // For who does not want to know the sizes of subscriptions' backlogs.
  void leave_out_backlog_bytes();
};

// What a real broker would have stored of the partition's log.
std::int64_t stored_bytes(const broker::Partition& partition);
// Estimates what the log holds from the ordinal on as a real broker does: each entry takes the average.
std::int64_t backlog_bytes(const broker::Partition& partition, std::int64_t ordinal);
// The rate of expiry is an average from `since_ns` on.
TopicStats collect_stats(const Topic& topic, TimeNs since_ns, TimeNs now_ns);
// Adds the times of the oldest unacknowledged messages, for which the log must be read.
Task<void> add_backlog_times(Process& process, std::shared_ptr<Topic> topic, TopicStats& stats);
// Kafka's clients of the topic: one producer of that name, and a subscription of their own. Both are there as
// long as somebody is connected; they acknowledge nothing and hold nothing back.
void add_kafka_clients(const broker::ClientTraffic::OfPartition& traffic, const std::string& producer,
                       TimeNs now_ns, TopicStats& stats);

struct StatsOptions {
  bool producers = true;
  bool consumers = true;
  bool earliest_times = false;
  bool is_sum = false;  // The statistics are those of all partitions together.
};
// The members of the object, which stays open for more.
void write_stats(const TopicStats& stats, const StatsOptions& options, JsonWriter& out);

}  // namespace wt::pulsar
