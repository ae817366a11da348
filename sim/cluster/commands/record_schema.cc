#include "sim/cluster/commands/record_schema.h"

#include "absl/strings/escaping.h"
#include "sim/pulsar/schemas/inspect.h"
#include "sim/registry/names.h"
#include "sim/registry/subjects.h"

namespace wt::cluster::commands {
namespace {

constexpr std::uint8_t kMagicOfId = 0;
constexpr std::uint8_t kMagicOfGuid = 1;
constexpr std::size_t kId_bytes = 4;
constexpr std::size_t kGuid_bytes = 16;

// Returns the schemas that the bytes may name. Each context counts its own ids, and the default context comes
// first.
std::vector<registry::Subjects::SchemaId> framed_schema_ids(const Cluster& cluster,
                                                            std::span<const std::uint8_t> bytes) {
  if (bytes.size() > kId_bytes && bytes[0] == kMagicOfId) {
    std::uint32_t id = 0;
    for (const std::uint8_t byte : bytes.subspan(1, kId_bytes)) id = id << 8 | byte;
    std::vector<registry::Subjects::SchemaId> ids;
    for (const auto& context : cluster.registry_subjects().contexts())
      ids.emplace_back(context.first, static_cast<std::int32_t>(id));
    return ids;
  }
  if (bytes.size() <= kGuid_bytes || bytes[0] != kMagicOfGuid) return {};
  std::string guid = absl::BytesToHexString(std::string(bytes.begin() + 1, bytes.begin() + 1 + kGuid_bytes));
  for (const std::size_t at : {8U, 13U, 18U, 23U}) guid.insert(at, "-");
  return cluster.registry_subjects().ids_with_guid(guid);
}

}  // namespace

void RecordSchema::describe(Table& table) {
  table.name("RecordSchema");
  table.field("registry", registry, "The registry that has the schema.").one_of({"kafka", "pulsar"});
  table.field("type", type, "The type of the schema, such as AVRO.");
  table.field("version", version, "The version in its subject, or in its Pulsar topic.");
  table.field("id", id, "The id in the Kafka schema registry.");
  table.field("subject", subject,
              "The subject that is named after the topic, or else the first one that has the schema.");
}

std::optional<RecordSchema> registry_schema(const Cluster& cluster, const std::string& topic,
                                            const std::string& part,
                                            const std::optional<std::span<const std::uint8_t>>& data,
                                            const formats::RecordView& record) {
  if (!cluster.options().registry) return std::nullopt;
  std::optional<std::span<const std::uint8_t>> framing = data;
  for (const formats::HeaderView& header : record.headers()) {
    if (header.key == "__" + part + "_schema_id") framing = header.value;
  }
  if (!framing) return std::nullopt;
  std::optional<RecordSchema> first;
  for (const auto& [context, id] : framed_schema_ids(cluster, *framing)) {
    const registry::StoredSchema* const stored = cluster.registry_subjects().schema(id, context);
    if (stored == nullptr) continue;
    for (const auto& [sequence, use] : stored->uses) {
      const bool is_of_topic = registry::local_name(use.subject) == topic + "-" + part;
      if (first && !is_of_topic) continue;
      first = RecordSchema{"kafka", std::string(registry::type_name(stored->definition.type)), use.version,
                           id, use.subject};
      if (is_of_topic) return first;
    }
  }
  return first;
}

std::optional<RecordSchema> pulsar_schema(Cluster& cluster, const std::string& topic,
                                          const formats::Entry& entry) {
  if (entry.header.kind != formats::PayloadKind::kPulsarEntry) return std::nullopt;
  const StatusOr<formats::PulsarPayload> message = formats::read_pulsar_payload(entry.payload);
  if (!message.ok()) return std::nullopt;
  const std::optional<pulsar::MessageSchema> found = pulsar::schema_of_message(
      cluster.metadata_store(), cluster.options().cluster_id, topic, message->metadata);
  if (!found || found->type.empty()) return std::nullopt;
  return RecordSchema{"pulsar", std::string(found->type), found->version, std::nullopt, std::nullopt};
}

}  // namespace wt::cluster::commands
