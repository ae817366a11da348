#include "sim/pulsar/schemas/inspect.h"

#include "sim/formats/schema/protobuf.h"
#include "sim/pulsar/schemas/records.h"
#include "sim/pulsar/schemas/types.h"

namespace wt::pulsar {

std::optional<MessageSchema> schema_of_message(const metadata::MetadataStore& store,
                                               std::string_view cluster_id, std::string_view topic,
                                               const formats::MessageMetadata& message) {
  const std::optional<std::int64_t> version = decode_schema_version(message.schema_version.value_or(Slice()));
  if (!version) return std::nullopt;
  MessageSchema found;
  found.version = *version;
  if (const auto stored = store.find(schema_version_key(schema_prefix(cluster_id, topic), *version))) {
    const StatusOr<SchemaRecord> record = protobuf::decode<SchemaRecord>(stored->value);
    if (record.ok()) found = {*version, schema_type_name(record->schema.type), record->schema};
  }
  return found;
}

}  // namespace wt::pulsar
