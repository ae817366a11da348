#include "sim/cluster/commands/schema_text.h"

#include <optional>
#include <string>

#include "absl/strings/str_cat.h"
#include "sim/controller/names.h"
#include "sim/formats/schema/protobuf.h"
#include "sim/formats/text/utf8.h"
#include "sim/pulsar/schemas/records.h"
#include "sim/pulsar/schemas/types.h"
#include "sim/registry/subjects.h"

namespace wt::cluster::commands {
namespace {

struct SchemaTextRequest {
  std::optional<std::string> subject;
  std::optional<std::string> topic;
  std::int32_t version = 0;

  void describe(Table& table) {
    table.name("SchemaVersion");
    table.field("subject", subject, "A subject of the schema registry.");
    table.field("topic", topic, "A topic with Pulsar schemas, instead of `subject`.");
    table.field("version", version, "The version. Those of a subject count from 1, and Pulsar's from 0.")
        .required()
        .at_least(0);
  }
};

struct SchemaText {
  std::string type;
  std::string definition;

  void describe(Table& table) {
    table.name("SchemaText");
    table.field("type", type, "The type of the schema, such as AVRO.");
    table.field("definition", definition, "The text of the schema. Pulsar's primitive types have none.");
  }
};

Result<SchemaText> subject_schema_text(const Cluster& cluster, const std::string& subject,
                                       std::int32_t number) {
  if (!cluster.options().registry) return not_found("This cluster has no schema registry.");
  const registry::Subjects& stored = cluster.registry_subjects();
  const registry::Version* const version = stored.version(subject, number);
  if (version == nullptr)
    return not_found(absl::StrCat("The subject '", subject, "' has no version ", number, "."));
  const registry::Definition& definition = stored.schema_of(subject, *version).definition;
  return SchemaText{std::string(registry::type_name(definition.type)), as_utf8(definition.text)};
}

Result<SchemaText> pulsar_schema_text(Cluster& cluster, const std::string& topic, std::int32_t number) {
  const std::string prefix =
      pulsar::schema_prefix(cluster.options().cluster_id, controller::kafka_topic_name(topic));
  if (const auto stored = cluster.metadata_store().find(pulsar::schema_version_key(prefix, number))) {
    const StatusOr<pulsar::SchemaRecord> record = protobuf::decode<pulsar::SchemaRecord>(stored->value);
    if (record.ok()) {
      const auto bytes = record->schema.schema_data.bytes();
      return SchemaText{std::string(pulsar::schema_type_name(record->schema.type)),
                        as_utf8(std::string(bytes.begin(), bytes.end()))};
    }
  }
  return not_found(absl::StrCat("The topic '", topic, "' has no Pulsar schema of version ", number, "."));
}

Result<SchemaText> get_schema_text(const Context& context, const SchemaTextRequest& request) {
  if (request.subject.has_value() == request.topic.has_value())
    return invalid("Give either 'subject' or 'topic'.");
  return request.subject ? subject_schema_text(context.cluster, *request.subject, request.version)
                         : pulsar_schema_text(context.cluster, *request.topic, request.version);
}

}  // namespace

Command schema_query() {
  return query<&get_schema_text>(
             "schema",
             "Returns a schema of the registry or of a Pulsar topic, without a request to "
             "either.")
      .example(R"({"subject":"orders-value","version":1})");
}

}  // namespace wt::cluster::commands
