// Everything that a cluster is made from. With the seed and the inputs it determines the run.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/cluster/security.h"
#include "sim/kernel/kernel.h"
#include "sim/kernel/status.h"
#include "sim/network/links.h"

namespace wt::cluster {

inline constexpr std::int32_t kMaxBrokers = 64;
inline constexpr std::int32_t kMaxControllers = 7;
inline constexpr std::int32_t kMaxBookies = 16;

// Numbers and truths have their names and limits in option_table.cc.
struct ClusterOptions {
  ClusterOptions();  // A member that is a broker config gets the default of its row (option_table.cc).

  std::uint64_t seed = 1;
  TimeNs epoch_ns = kDefaultEpoch_ns;
  std::int32_t brokers = 3;
  std::int32_t first_broker_id = 1;
  std::int32_t controllers = 1;       // More than one form a quorum (docs/simulated/replication.md).
  std::string cluster_id;             // empty: drawn from the seed
  std::vector<std::string> racks;     // broker.rack, by broker; missing or empty: none
  std::string profile = "kafka-4.4";  // sim/kafka/profiles
  // Levels of features that the cluster begins with, where they are not those of the profile; 0: without.
  std::map<std::string, std::int16_t> features;
  bool pulsar = false;  // brokers have a port for Pulsar clients too
  // As on StreamNative's engine Ursa: pulsar_non_batched means pulsar, the statistics of a topic lack
  // Kafka's clients, and those have neither transactions nor compaction.
  bool ursa = false;
  bool strict_entry_format = false;  // no Pulsar producer comes to a topic in Kafka's format
  // Pulsar's schemas follow the defaults of Apache Pulsar, where a changed Protobuf or KeyValue schema may
  // pass without a compatibility strategy.
  bool apache_schema_rules = false;
  // Pulsar's schemas follow StreamNative's documentation even where a real broker does otherwise.
  bool documented_schema_rules = false;
  // These are the broker's settings for Pulsar's schemas, which namespaces and topics override. An empty
  // strategy is not set; any other one is a name such as "FULL_TRANSITIVE".
  std::string schema_compatibility_strategy;
  bool schema_auto_update = true;
  bool schema_validation_enforced = false;
  bool registry = false;  // The cluster has a schema registry.
  bool advertise_only_implemented = false;
  bool replicated = false;  // Each broker has a disk, and followers fetch (docs/simulated/replication.md).

  std::int32_t default_partitions = 0;
  std::int16_t default_replication_factor = 0;  // -1: min(3, brokers)
  // Static broker configs of coordinators, such as offsets.topic.num.partitions; their rows have
  // of_coordinators().
  std::map<std::string, std::int64_t> group_configs;
  // The lines of the brokers' files that no other member holds, with stand-ins for secrets.
  std::map<std::string, std::string> static_configs;
  // The warnings with which the cluster starts, by name (sim/kernel/warnings.h).
  std::map<std::string, std::string> warnings;
  bool strict = false;  // Warnings are errors.
  bool auto_create_topics = false;
  bool telemetry_receiver = false;     // metric.reporters: clients are asked for their metrics
  bool delete_topics = false;          // delete.topic.enable
  std::size_t max_fetch_sessions = 0;  // of each broker
  bool single_replica = false;         // any replication factor but 1 is refused

  // These are the options of shared storage (docs/simulated/storage.md).
  std::string storage_profile = "OBJECT_WAL";  // This is the default for new topics.
  std::int32_t bookies = 0;
  std::int32_t write_quorum = 2;
  std::int32_t ack_quorum = 2;
  std::int64_t max_offload_lag_bytes = 64 << 20;
  // With low limits, a short run takes the paths of a long one.
  std::size_t cache_entries = 8192;          // The tail cache of each log.
  std::int32_t page_entries = 64;            // One page of an index or of a recovery.
  std::int64_t checkpoint_entries = 65'536;  // The distance between two checkpoints.
  std::size_t scan_bytes = 1 << 20;          // One read of a coordinator's load or of a compaction.
  bool start_stopped = false;                // The controller and the brokers start only on command.
  bool activation_barrier = true;  // Only the replay of an earlier release's recording turns it off.
  // The cluster replays a recording of 0.9.0 or earlier, in which loads had another meaning, and rules and
  // commands that cannot act were carried out.
  bool is_recorded_by_0_9 = false;

  // The clock moves only on request, so the cluster waits for nothing that merely takes time: a crash is
  // noticed at once. The inputs in recordings of 0.9.0 and earlier rely on that too.
  bool frozen_clock = false;
  // The test passes the time of a failover itself: no call waits for it, and a frozen clock does not skip it.
  bool crash_by_session = false;
  LinkLatency link_latency;  // of every link between nodes; zero by default
  DurationNs broker_session_timeout_ns = 0;
  // How often a broker looks for producer ids that wrote nothing for producer.id.expiration.ms.
  DurationNs producer_expiry_check_ns = 0;
  // Retention is carried out first so long after a broker's start (log.initial.task.delay.ms), then so often
  // (log.retention.check.interval.ms).
  DurationNs first_retention_check_ns = 0;
  DurationNs retention_check_ns = 0;
  // Of each partition's log: what is more goes at once, oldest first, as by retention. 0: no such limit.
  std::int64_t kept_bytes = 0;
  DurationNs max_idle_ns = 0;       // of client connections
  std::size_t max_connections = 0;  // of each broker
  std::int64_t max_request_bytes = 0;
  std::int32_t max_pulsar_message_bytes = 5 * 1024 * 1024;  // of a message or batch from Pulsar's clients
  // A silent Pulsar client is pinged after this long, and given up after as long again.
  DurationNs pulsar_keep_alive_ns = 30 * kSecond_ns;

  SecurityOptions security;

  ReadyPolicyOptions ready;
  std::size_t trace_ring_records = 4096;
  // More at one instant, without anything new from outside, end the run as a live-lock.
  std::uint64_t max_events_at_once = 1'000'000;

  // Steps between which nothing can happen are taken in one. Off, the same run takes longer; no recording
  // and no trace says which way it went.
  bool fast_paths = true;
};

// A sentence that says what is wrong, or OK.
Status validate(const ClusterOptions& options);

// All options as JSON text, in a fixed order: the head of a recording.
std::string to_json(const ClusterOptions& options);
// InvalidArgument with a sentence for what is no such text. Fields that are absent keep their defaults.
StatusOr<ClusterOptions> options_from_json(std::string_view text);

}  // namespace wt::cluster
