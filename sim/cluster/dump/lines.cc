#include "sim/cluster/dump/lines.h"

#include <limits>

#include "absl/strings/str_cat.h"
#include "sim/formats/crc32c.h"
#include "sim/formats/text/utf8.h"

namespace wt::cluster::dump {
namespace {

// Only docs/reference/dump-format.md describes these fields, because no generated interface has them.
template <class Value>
commands::Field& add_field(Table& table, std::string_view name, const Value& member) {
  return table.field(name, member, {});
}

commands::Field& add_name(Table& table, std::string_view name, const std::string& member) {
  return add_field(table, name, member).required().between(1, kMaxName_bytes);
}

}  // namespace

std::map<std::string, std::string> entries_of(const Settings& settings) {
  std::map<std::string, std::string> entries;
  if (!settings) return entries;
  for (const auto& [key, value] : settings->entries) entries[key] = value.text();
  return entries;
}

void HeaderLine::describe(Table& table) {
  add_field(table, "format_version", format_version).required().at_least(1);
}

void EndLine::describe(Table& table) {
  add_field(table, "checksum", checksum);
}

void TopicLine::describe(Table& table) {
  add_name(table, "topic", topic);
  add_field(table, "partitions", partitions).between(1, kMaxPartitions);
  add_field(table, "replication_factor", replication_factor)
      .between(1, std::numeric_limits<std::int16_t>::max());
  add_field(table, "configs", configs);
  add_field(table, "properties", properties);
}

void PartitionFields::describe(Table& table) {
  add_name(table, "topic", topic);
  add_field(table, "partition", partition).between(0, kMaxPartitions - 1);
}

void PartitionLine::describe(Table& table) {
  PartitionFields::describe(table);
  add_field(table, "start_offset", start_offset).between(0, kMaxOffset);
  add_field(table, "end_offset", end_offset).between(0, kMaxOffset);
  add_field(table, "terminated", terminated);
  add_field(table, "in_transactions", in_transactions);
}

void CommittedOffsetLine::describe(Table& table) {
  add_field(table, "group", group).required().between(0, kMaxName_bytes);
  PartitionFields::describe(table);
  add_field(table, "offset", offset).required();
  add_field(table, "metadata", metadata).between(0, kMaxName_bytes);
}

void ConfigLine::describe(Table& table) {
  add_field(table, "resource_type", resource_type).required().one_of({"broker", "group", "client_metrics"});
  add_field(table, "name", name).between(0, kMaxName_bytes);
  add_field(table, "configs", configs).required();
}

void AclLine::describe(Table& table) {
  add_name(table, "resource_type", resource_type);
  add_name(table, "name", name);
  add_field(table, "pattern", pattern).one_of({"Literal", "Prefixed"});
  add_name(table, "principal", principal);
  add_field(table, "host", host).between(1, kMaxName_bytes);
  add_name(table, "operation", operation);
  add_field(table, "permission", permission).one_of({"Allow", "Deny"});
}

void ClusterLine::describe(Table& table) {
  add_name(table, "cluster_id", cluster_id);
  add_field(table, "restarts", restarts).between(0, std::numeric_limits<std::int32_t>::max());
  add_field(table, "next_producer_id", next_producer_id)
      .between(0, std::numeric_limits<std::int64_t>::max() / 2);
  add_field(table, "next_ledger_id", next_ledger_id).between(1, std::numeric_limits<std::int32_t>::max());
  add_field(table, "shut_down", shut_down);
}

void TopicIdLine::describe(Table& table) {
  TopicLine::describe(table);
  add_name(table, "id", id);
}

void LogLine::describe(Table& table) {
  PartitionLine::describe(table);
  add_field(table, "leader_epoch", leader_epoch).between(0, kMaxLeaderEpoch);
  add_field(table, "ledger_id", ledger_id).at_least(1);
  add_field(table, "start_entry_id", start_entry_id).between(0, kMaxOffset);
  add_field(table, "end_entry_id", end_entry_id).between(0, kMaxOffset);
  add_field(table, "cursors", cursors);
}

void QuotaLine::describe(Table& table) {
  add_field(table, "entity", entity);
  add_field(table, "defaults", defaults);
  add_name(table, "key", key);
  add_name(table, "value_bits", value_bits);
}

void ScramUserLine::describe(Table& table) {
  add_name(table, "user", user);
  add_field(table, "mechanism", mechanism).required().between(1, 2);
  add_field(table, "iterations", iterations).required();
  add_field(table, "salt_base64", salt_base64).required();
  add_name(table, "stored_key_base64", stored_key_base64);
  add_name(table, "server_key_base64", server_key_base64);
}

void SchemaMetadata::describe(Table& table) {
  add_field(table, "tags", tags);
  add_field(table, "properties", properties);
  add_field(table, "sensitive", sensitive);
}

void SchemaReference::describe(Table& table) {
  add_field(table, "name", name).required();
  add_name(table, "subject", subject);
  add_field(table, "version", version).required().at_least(1);
}

void SchemaLine::describe(Table& table) {
  add_name(table, "subject", subject);
  add_field(table, "version", version).required().at_least(1);
  add_field(table, "id", id).required().at_least(0);
  add_field(table, "schema_type", schema_type).one_of({"AVRO", "JSON", "PROTOBUF"});
  add_field(table, "schema", schema).required();
  add_field(table, "references", references);
  add_field(table, "metadata", metadata);
  add_field(table, "timestamp_ms", timestamp_ms);
  add_field(table, "deleted", deleted);
}

void RegistryConfigLine::describe(Table& table) {
  add_field(table, "subject", subject);
  add_field(table, "compatibility", compatibility);
  add_field(table, "normalize", normalize);
  add_field(table, "validate_new_schemas", validate_new_schemas);
  add_field(table, "alias", alias);
  add_field(table, "compatibility_group", compatibility_group);
  add_field(table, "default_metadata", default_metadata);
  add_field(table, "override_metadata", override_metadata);
}

void RegistryModeLine::describe(Table& table) {
  add_field(table, "subject", subject);
  add_field(table, "mode", mode).required();
}

void RegistryContextLine::describe(Table& table) {
  add_field(table, "context", context);
  add_field(table, "max_id", max_id).required().at_least(0);
  add_field(table, "deleted", deleted);
}

void PulsarPoliciesLine::describe(Table& table) {
  add_field(table, "scope", scope).required().one_of({"brokers", "cluster", "tenant", "namespace"});
  add_field(table, "name", name);
  add_field(table, "policies", policies);
}

void PulsarSchemaLine::describe(Table& table) {
  add_name(table, "topic", topic);
  add_field(table, "version", version).required().between(0, kMaxOffset);
  add_field(table, "schema_type", schema_type);
  add_field(table, "schema", schema);
  add_field(table, "schema_base64", schema_base64);
  add_field(table, "properties", properties);
  add_field(table, "timestamp_ms", timestamp_ms);
  add_field(table, "deleted", deleted);
}

void PulsarEntryLine::describe(Table& table) {
  PartitionFields::describe(table);
  add_field(table, "offset", offset).required().between(0, kMaxOffset);
  add_field(table, "entry_base64", entry_base64).required();
}

void SubscriptionLine::describe(Table& table) {
  add_name(table, "subscription", subscription);
  PartitionFields::describe(table);
  add_field(table, "offset", offset).required().between(0, kMaxOffset);
  add_field(table, "acknowledged", acknowledged);
  add_field(table, "properties", properties);
}

void append_line(std::string& text, std::string_view type, const json::value& fields) {
  // Clients choose names, which may be any bytes.
  const std::string members = as_utf8(json::serialize(fields));
  text.append(R"({"type":")").append(type).append(fields.get_object().empty() ? "\"" : "\",");
  text.append(members, 1).push_back('\n');
}

std::uint32_t extend_checksum(std::uint32_t checksum, std::string_view text) {
  return formats::crc32c_extend(checksum, {reinterpret_cast<const std::uint8_t*>(text.data()), text.size()});
}

Status refuse_line(std::int64_t number, std::string_view sentence, StatusCode code) {
  return make_status(code, absl::StrCat("line ", number, ": ", as_utf8(std::string(sentence))));
}

}  // namespace wt::cluster::dump
