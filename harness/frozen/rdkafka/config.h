// The configuration objects of the C API, and the settings that a client or a topic takes from them.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/frozen/rdkafka/errors.h"
#include "harness/frozen/rdkafka/properties.h"
#include "sim/formats/compression/compression.h"
#include "sim/kernel/time.h"

namespace wt::rdkafka {

class Values {
 public:
  explicit Values(Scope scope) : scope_(scope) {}

  Scope scope() const noexcept { return scope_; }
  // A null value restores the default. `problem` receives a sentence unless the result is RD_KAFKA_CONF_OK.
  rd_kafka_conf_res_t set(std::string_view name, const char* value, std::string& problem);
  void erase_with_prefix(std::string_view prefix);
  // These take the names of the table, and no aliases.
  void adjust(std::string_view name, std::string value) { given_[name] = std::move(value); }
  bool is_set(std::string_view name) const { return given_.contains(name); }
  // Returns null if there is neither a value nor a default.
  const char* get(std::string_view name) const;
  std::string text(std::string_view name) const;
  bool flag(std::string_view name) const { return text(name) == "true"; }
  std::int32_t integer(std::string_view name) const;
  DurationNs duration(std::string_view name) const;
  // Returns the properties without effect that were given another value than their default.
  std::vector<std::string> ignored() const;

 private:
  Scope scope_;
  std::map<std::string_view, std::string> given_;
};

using Partitioner = std::int32_t (*)(const rd_kafka_topic_t*, const void*, size_t, std::int32_t, void*,
                                     void*);
using CommitCallback = void (*)(rd_kafka_t*, Code, rd_kafka_topic_partition_list_t*, void*);
using ConsumeCallback = void (*)(rd_kafka_message_t*, void*);
using LogCallback = void (*)(const rd_kafka_t*, int, const char*, const char*);

struct Callbacks {
  void (*delivery)(rd_kafka_t*, const rd_kafka_message_t*, void*) = nullptr;
  void (*legacy_delivery)(rd_kafka_t*, void*, size_t, Code, void*, void*) = nullptr;
  ConsumeCallback consume = nullptr;
  void (*rebalance)(rd_kafka_t*, Code, rd_kafka_topic_partition_list_t*, void*) = nullptr;
  CommitCallback commit = nullptr;
  void (*error)(rd_kafka_t*, int, const char*, void*) = nullptr;
  void (*throttle)(rd_kafka_t*, const char*, std::int32_t, int, void*) = nullptr;
  LogCallback log = nullptr;
  int (*statistics)(rd_kafka_t*, char*, size_t, void*) = nullptr;
  void* opaque = nullptr;
};

}  // namespace wt::rdkafka

struct rd_kafka_topic_conf_s final : wt::rdkafka::Owned {
  wt::rdkafka::Values values{wt::rdkafka::Scope::topic};
  wt::rdkafka::Partitioner partitioner = nullptr;
  void* opaque = nullptr;
};

struct rd_kafka_conf_s final : wt::rdkafka::Owned {
  rd_kafka_conf_s() = default;
  rd_kafka_conf_s(const rd_kafka_conf_s& other);

  wt::rdkafka::Values values{wt::rdkafka::Scope::global};
  wt::rdkafka::Callbacks callbacks;
  std::unique_ptr<rd_kafka_topic_conf_s> topic;  // It is the default for topics, and may be null.
  std::set<std::string> ignored_callbacks;
};

namespace wt::rdkafka {

struct ConsumerSettings {
  std::string group_id;
  std::optional<std::string> instance_id;
  std::vector<std::string> assignors;
  std::string protocol_type;
  DurationNs session_timeout_ns;
  DurationNs heartbeat_interval_ns;
  DurationNs max_poll_interval_ns;
  bool commits_automatically;
  DurationNs commit_interval_ns;
  bool stores_automatically;
  std::int64_t max_queued_records;
  std::int64_t max_queued_bytes;
  std::int32_t fetch_wait_ms;
  std::int32_t partition_fetch_bytes;
  std::int32_t max_fetch_bytes;
  std::int32_t min_fetch_bytes;
  DurationNs fetch_backoff_ns;
  bool reads_committed;
  bool reports_eof;
  bool checks_crcs;
};

struct ProducerSettings {
  std::optional<std::string> transactional_id;
  DurationNs transaction_timeout_ns;
  bool is_idempotent;
  bool is_gapless;
  std::int64_t max_queued_messages;  // 0 means no limit.
  std::int64_t max_queued_bytes;
  DurationNs linger_ns;
  std::int32_t max_retries;
  std::size_t batch_messages;
  std::size_t batch_bytes;
  bool reports_only_errors;
  DurationNs sticky_ns;
};

struct Settings {
  std::string client_id;
  std::size_t max_message_bytes;
  std::size_t max_in_flight;
  DurationNs refresh_interval_ns;
  DurationNs fast_refresh_interval_ns;
  DurationNs propagation_ns;
  DurationNs socket_timeout_ns;
  DurationNs reconnect_backoff_ns;
  DurationNs max_reconnect_backoff_ns;
  DurationNs retry_backoff_ns;
  DurationNs statistics_interval_ns;
  int events;
  int log_level;
  bool queues_logs;
  bool logs_disconnects;
  bool creates_topics;
  bool uses_sasl;
  std::string user;
  std::string password;
  ConsumerSettings consumer;
  ProducerSettings producer;
};

struct TopicSettings {
  std::int16_t acks;
  std::int32_t request_timeout_ms;
  DurationNs message_timeout_ns;
  Partitioner partitioner;
  formats::Codec codec;
  std::int64_t reset_offset;  // It is RD_KAFKA_OFFSET_INVALID if a reset is an error.
  int max_callback_messages;
};

// These return a sentence if the properties contradict each other, and nothing otherwise. The first one also
// sets the properties whose defaults depend on others.
std::string complete_config(rd_kafka_conf_s& config, rd_kafka_type_t type);
std::string check_topic_config(const rd_kafka_topic_conf_s& topic, const rd_kafka_conf_s& config);

Settings settings_of(const rd_kafka_conf_s& config);
TopicSettings topic_settings_of(const rd_kafka_topic_conf_s& topic, const rd_kafka_conf_s& config);

}  // namespace wt::rdkafka
