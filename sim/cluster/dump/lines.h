// The lines of a dump (docs/reference/dump-format.md), except for those of records. Each is a JSON object
// with a `type`.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/cluster/commands/type.h"

namespace wt::cluster::dump {

inline constexpr std::int64_t kFormatVersion = 2;
// Only a file of `serve --data` has lines that the readers of version 2 lack.
inline constexpr std::int64_t kSavedFormatVersion = 3;
inline constexpr std::int64_t kMaxLeaderEpoch = 2'000'000'000;
// A log has no holes, so a gap of 2^31 offsets costs one entry. This bounds their number.
inline constexpr std::int64_t kMaxOffset = std::int64_t{1} << 42;
inline constexpr std::int64_t kMaxPartitions = 1'000'000;
// This is the longest string of Kafka's protocol.
inline constexpr std::int64_t kMaxName_bytes = 32'767;

using commands::Table;
// Configs, policies or properties. They are left out of a line where there are none.
using Settings = std::optional<commands::Map<commands::Loose>>;

template <class Entries>
Settings settings_of(const Entries& entries) {
  Settings settings;
  for (const auto& [key, value] : entries) {
    if (!settings) settings = commands::Map<commands::Loose>();
    settings->entries.emplace_back(key, commands::Loose{json::value(json_view(value))});
  }
  return settings;
}
std::map<std::string, std::string> entries_of(const Settings& settings);

// A flag is left out of a line unless it is set.
inline std::optional<bool> flag_of(bool is_set) {
  return is_set ? std::optional(true) : std::nullopt;
}

struct HeaderLine {
  static constexpr std::string_view kType = "wavetank_dump";
  std::int64_t format_version = kFormatVersion;
  void describe(Table& table);
};

struct EndLine {
  static constexpr std::string_view kType = "end";
  std::optional<std::int64_t> checksum;  // The CRC-32C of all earlier lines of a file of `serve --data`.
  void describe(Table& table);
};

struct TopicLine {
  static constexpr std::string_view kType = "topic";
  std::string topic;
  std::optional<std::int32_t> partitions;
  std::optional<std::int32_t> replication_factor;
  Settings configs;
  Settings properties;
  void describe(Table& table);
};

// The lines of one partition begin with these fields.
struct PartitionFields {
  std::string topic;
  std::int32_t partition = 0;
  void describe(Table& table);
};

struct PartitionLine : PartitionFields {
  static constexpr std::string_view kType = "partition";
  std::int64_t start_offset = 0;
  std::optional<std::int64_t> end_offset;
  std::optional<bool> terminated;
  std::optional<bool> in_transactions = std::nullopt;  // See transactional_log.h.
  void describe(Table& table);
};

struct CommittedOffsetLine : PartitionFields {
  static constexpr std::string_view kType = "committed_offset";
  std::string group;
  std::int64_t offset = 0;
  std::optional<std::string> metadata;
  void describe(Table& table);
};

struct ConfigLine {
  static constexpr std::string_view kType = "config";
  std::string resource_type;
  std::string name;
  Settings configs;
  void describe(Table& table);
};

struct AclLine {
  static constexpr std::string_view kType = "acl";
  std::string resource_type;
  std::string name;
  std::string pattern = "Literal";
  std::string principal;
  std::string host = "*";
  std::string operation;
  std::string permission = "Allow";
  void describe(Table& table);
};

// --- what only a restart reads ---

struct ClusterLine {
  static constexpr std::string_view kType = "cluster";
  std::string cluster_id;
  std::int64_t restarts = 0;
  std::int64_t next_producer_id = 0;
  std::int64_t next_ledger_id = 1;
  bool shut_down = false;  // No client was served after this dump.
  void describe(Table& table);
};

// An internal topic has no line of the type `topic`, so this one describes it.
struct TopicIdLine : TopicLine {
  static constexpr std::string_view kType = "topic_id";
  std::string id;
  void describe(Table& table);
};

// The batches of the partition follow it.
struct LogLine : PartitionLine {
  static constexpr std::string_view kType = "log";
  std::int32_t leader_epoch = 0;
  // Only the shared log has the rest.
  std::optional<std::int64_t> ledger_id;
  std::optional<std::int64_t> start_entry_id;
  std::optional<std::int64_t> end_entry_id;
  Settings cursors;  // The records of the subscriptions by name, in base64.
  void describe(Table& table);
};

struct QuotaLine {
  static constexpr std::string_view kType = "quota";
  Settings entity;  // The names by type. The default of a type has no name, and is in `defaults`.
  std::vector<std::string> defaults;
  std::string key;
  std::string value_bits;  // The protocol's double, as a decimal number of its 64 bits.
  void describe(Table& table);
};

struct ScramUserLine {
  static constexpr std::string_view kType = "scram_user";
  std::string user;
  std::int32_t mechanism = 0;
  std::int32_t iterations = 0;
  std::string salt_base64;
  std::string stored_key_base64;
  std::string server_key_base64;
  void describe(Table& table);
};

// --- the schema registry ---

struct SchemaMetadata {
  commands::Map<std::vector<std::string>> tags;
  commands::Map<std::string> properties;
  std::vector<std::string> sensitive;
  void describe(Table& table);
};

struct SchemaReference {
  std::string name;
  std::string subject;
  std::int32_t version = 0;
  void describe(Table& table);
};

struct SchemaLine {
  static constexpr std::string_view kType = "schema";
  std::string subject;
  std::int32_t version = 0;
  std::int32_t id = 0;
  std::string schema_type = "AVRO";
  std::string schema;
  std::optional<std::vector<SchemaReference>> references;
  std::optional<SchemaMetadata> metadata;
  std::optional<std::int64_t> timestamp_ms;
  std::optional<bool> deleted;
  void describe(Table& table);
};

struct RegistryConfigLine {
  static constexpr std::string_view kType = "registry_config";
  std::string subject;
  std::optional<std::string> compatibility;
  std::optional<bool> normalize;
  std::optional<bool> validate_new_schemas;
  std::optional<std::string> alias;
  std::optional<std::string> compatibility_group;
  std::optional<SchemaMetadata> default_metadata;
  std::optional<SchemaMetadata> override_metadata;
  void describe(Table& table);
};

struct RegistryModeLine {
  static constexpr std::string_view kType = "registry_mode";
  std::string subject;
  std::string mode;
  void describe(Table& table);
};

struct RegistryContextLine {
  static constexpr std::string_view kType = "registry_context";
  std::string context = ".";
  std::int32_t max_id = 0;
  std::optional<bool> deleted;
  void describe(Table& table);
};

// --- Pulsar ---

struct PulsarPoliciesLine {
  static constexpr std::string_view kType = "pulsar_policies";
  std::string scope;
  std::string name;
  Settings policies;
  void describe(Table& table);
};

struct PulsarSchemaLine {
  static constexpr std::string_view kType = "pulsar_schema";
  std::string topic;
  std::int64_t version = 0;
  std::optional<std::string> schema_type;
  std::optional<std::string> schema;
  std::optional<std::string> schema_base64;
  Settings properties;
  std::optional<std::int64_t> timestamp_ms;
  std::optional<bool> deleted;  // This version deleted all earlier ones.
  void describe(Table& table);
};

struct PulsarEntryLine : PartitionFields {
  static constexpr std::string_view kType = "pulsar_entry";
  std::int64_t offset = 0;
  std::string entry_base64;
  void describe(Table& table);
};

// A cursor is written in offsets, because Pulsar's entry ids depend on how the records are batched.
struct SubscriptionLine : PartitionFields {
  static constexpr std::string_view kType = "subscription";
  std::string subscription;
  std::int64_t offset = 0;  // The first message that is not acknowledged.
  // These are the first and last offsets of acknowledged ranges behind it.
  std::optional<std::vector<std::vector<std::int64_t>>> acknowledged;
  Settings properties;
  void describe(Table& table);
};

void append_line(std::string& text, std::string_view type, const json::value& fields);

template <class Line>
void append_line(std::string& text, const Line& line) {
  append_line(text, Line::kType, commands::write(line));
}

std::uint32_t extend_checksum(std::uint32_t checksum, std::string_view text);

template <class Line>
struct Numbered {
  std::int64_t number = 0;  // It is the line's place in the file, from 1.
  Line line;
};

// Returns the error that refuses a file, whose message is "line 7: " and the sentence.
Status refuse_line(std::int64_t number, std::string_view sentence,
                   StatusCode code = StatusCode::kInvalidArgument);

}  // namespace wt::cluster::dump
