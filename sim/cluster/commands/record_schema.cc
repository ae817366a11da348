#include "sim/cluster/commands/record_schema.h"

#include <algorithm>

#include "absl/strings/escaping.h"
#include "sim/cluster/topic_names.h"
#include "sim/pulsar/schemas/inspect.h"
#include "sim/pulsar/schemas/key_value.h"
#include "sim/registry/formats.h"
#include "sim/registry/names.h"
#include "sim/registry/parsing.h"
#include "sim/registry/values/scalars.h"

namespace wt::cluster::commands {
namespace {

constexpr char kMagicOfId = 0;
constexpr char kMagicOfGuid = 1;
constexpr std::size_t kId_bytes = 4;
constexpr std::size_t kGuid_bytes = 16;

// These bound the texts of the schemas whose codecs are kept. Even a short text takes some memory.
constexpr std::size_t kMaxKeptSchemas_bytes = std::size_t{4} << 20;
constexpr std::size_t kMinSchema_bytes = 4096;

std::string_view chars_of(const std::optional<std::span<const std::uint8_t>>& bytes) {
  return bytes ? std::string_view(reinterpret_cast<const char*>(bytes->data()), bytes->size()) : "";
}

// Confluent's framing, which stands in the first bytes of the data or in a header.
struct Framing {
  std::string name;  // It is "id 7" or "guid …".
  // Each context counts its own ids, so there may be several schemas. The default context comes first.
  std::vector<registry::Subjects::SchemaId> schemas;
  std::string_view rest;
};

std::optional<Framing> read_framing(const registry::Subjects& subjects, std::string_view bytes) {
  if (bytes.size() > kId_bytes && bytes[0] == kMagicOfId) {
    std::uint32_t id = 0;
    for (const char byte : bytes.substr(1, kId_bytes)) id = id << 8 | static_cast<std::uint8_t>(byte);
    Framing framing{"id " + std::to_string(id), {}, bytes.substr(1 + kId_bytes)};
    for (const auto& context : subjects.contexts())
      framing.schemas.emplace_back(context.first, static_cast<std::int32_t>(id));
    return framing;
  }
  if (bytes.size() <= kGuid_bytes || bytes[0] != kMagicOfGuid) return std::nullopt;
  std::string guid = absl::BytesToHexString(std::string(bytes.substr(1, kGuid_bytes)));
  for (const std::size_t at : {8U, 13U, 18U, 23U}) guid.insert(at, "-");
  return Framing{"guid " + guid, subjects.ids_with_guid(guid), bytes.substr(1 + kGuid_bytes)};
}

std::string framing_of(std::int32_t id) {
  std::string bytes = registry::little_endian_bytes(static_cast<std::uint32_t>(id), kId_bytes);
  std::ranges::reverse(bytes);
  return kMagicOfId + bytes;
}

// Prefers a use in the subject that is named after the topic.
std::optional<RecordSchema> framed_schema(const registry::Subjects& subjects, const Framing& framing,
                                          const std::string& topic_subject) {
  std::optional<RecordSchema> first;
  for (const auto& [context, id] : framing.schemas) {
    const registry::StoredSchema* const stored = subjects.schema(id, context);
    if (stored == nullptr) continue;
    for (const auto& [sequence, use] : stored->uses) {
      const bool is_of_topic = registry::local_name(use.subject) == topic_subject;
      if (first && !is_of_topic) continue;
      first = RecordSchema{"kafka",     std::string(registry::type_name(stored->definition.type)),
                           use.version, id,
                           use.subject, std::nullopt};
      if (is_of_topic) return first;
    }
  }
  return first;
}

// Returns why a record of the entry does not hold all that its producer has encoded, or an empty text.
std::string obstacle_in(const formats::MessageMetadata& message) {
  if (!message.encryption_keys.empty()) return "The message is encrypted.";
  return message.num_chunks_from_msg.value_or(1) > 1 ? "The record is only a chunk of its message." : "";
}

void obstruct(pulsar::DecodeValue& decoder, const std::string& external_id, const std::string& reason) {
  if (decoder || !external_id.empty())
    decoder = pulsar::failing_with(make_status(StatusCode::kInvalidArgument, reason));
}

}  // namespace

std::optional<std::string> missing_schema(const registry::Subjects& subjects, std::string_view bytes) {
  const std::optional<Framing> framing = read_framing(subjects, bytes);
  return framing && !framed_schema(subjects, *framing, "") ? std::optional(framing->name) : std::nullopt;
}

void RecordSchema::describe(Table& table) {
  table.name("RecordSchema");
  table.field("registry", registry, "The registry that has the schema.").one_of({"kafka", "pulsar"});
  table.field("type", type, "The type of the schema, such as AVRO.");
  table.field("version", version, "The version in its subject, or in its Pulsar topic.");
  table.field("id", id, "The id in the Kafka schema registry.");
  table.field("subject", subject,
              "The subject that is named after the topic, or else the first one that has the schema.");
  table.field("message", message,
              "The full name of a decoded Protobuf message of the Kafka schema registry.");
}

void SchemaChoice::describe(Table& table) {
  table.name("SchemaChoice");
  table.field("subject", subject, "The subject. Without it, the subject is TOPIC-value or TOPIC-key.")
      .not_empty();
  table.field("version", version, "The version. Without it, the latest one is used.").at_least(1);
  table.field("message", message, "The name of a Protobuf message. Without it, the first one is used.");
}

void RecordCodecs::make_room(std::size_t schema_bytes) {
  if (kept_bytes_ > kMaxKeptSchemas_bytes) {
    codecs_.clear();
    entry_schemas_.clear();
    kept_bytes_ = 0;
  }
  kept_bytes_ += std::max(schema_bytes, kMinSchema_bytes);
}

const StatusOr<registry::CodecPtr>& RecordCodecs::codec_of(const std::string& context,
                                                           const registry::StoredSchema& stored) {
  if (const auto known = codecs_.find({context, stored.guid}); known != codecs_.end()) return known->second;
  make_room(stored.definition.text.size());
  const StatusOr<registry::SchemaPtr> parsed = registry::parsed_schema(known_subjects(), context, stored);
  StatusOr<registry::CodecPtr>& codec = codecs_[{context, stored.guid}];
  codec = parsed.ok() ? StatusOr<registry::CodecPtr>(registry::make_codec(*parsed)) : parsed.status();
  return codec;
}

std::shared_ptr<const EntrySchema> RecordCodecs::schema_of_entry(const std::string& topic,
                                                                 const formats::Entry& entry) {
  if (entry.header.kind != formats::PayloadKind::kPulsarEntry) return nullptr;
  const StatusOr<formats::PulsarPayload> message = formats::read_pulsar_payload(entry.payload);
  if (!message.ok()) return nullptr;
  const std::optional<pulsar::MessageSchema> found = pulsar::schema_of_message(
      cluster_.metadata_store(), cluster_.options().cluster_id, topic, message->metadata);
  if (!found || found->type.empty()) return nullptr;
  if (!entry_schemas_.contains({topic, found->version})) {
    make_room(found->schema.schema_data.size());
    const RecordSchema schema{"pulsar", std::string(found->type), found->version, {}, {}, {}};
    entry_schemas_[{topic, found->version}] =
        std::make_shared<const EntrySchema>(EntrySchema{schema, pulsar::decoders_of(found->schema)});
  }
  const std::shared_ptr<const EntrySchema>& plain = entry_schemas_[{topic, found->version}];
  const formats::ExternalIds ids = formats::external_ids(message->metadata);
  const std::string obstacle = obstacle_in(message->metadata);
  if (obstacle.empty() && !message->metadata.ordering_key && ids.key.empty() && ids.value.empty())
    return plain;
  EntrySchema own = *plain;
  own.ids = ids;
  if (!obstacle.empty()) obstruct(own.decoders.value, ids.value, obstacle);
  if (message->metadata.ordering_key)
    obstruct(own.decoders.key, ids.key, "The record's key is the ordering key, which has no schema.");
  // An INLINE pair has its key in the value.
  if (plain->decoders.value && !pulsar::is_separated(found->schema)) own.ids = {};
  return std::make_shared<const EntrySchema>(std::move(own));
}

DecodedPart RecordCodecs::decode_with(const RecordSchema& schema, const pulsar::DecodeValue& decoder,
                                      const Bytes& data) const {
  if (!is_decoding_ || !decoder || !data) return {schema, std::nullopt, std::nullopt};
  StatusOr<std::string> json = decoder(chars_of(data));
  if (!json.ok()) return {schema, std::nullopt, std::string(message_of(json.status()))};
  return {schema, *std::move(json), std::nullopt};
}

DecodedPart RecordCodecs::decode_framed(const std::string& topic, const std::string& part, const Bytes& data,
                                        const formats::RecordView& record, std::string_view in_metadata) {
  if (!cluster_.options().registry) return {};
  const registry::Subjects& subjects = known_subjects();
  std::optional<std::string_view> detached_id;
  for (const formats::HeaderView& header : record.headers()) {
    if (header.key == "__" + part + "_schema_id") detached_id = chars_of(header.value);
  }
  // A serializer may put the id both into the metadata and before the data. Other ids than Confluent's mean
  // nothing here.
  if (read_framing(subjects, in_metadata) && !chars_of(data).starts_with(in_metadata))
    detached_id = in_metadata;
  const std::string topic_subject = topic + "-" + part;
  const std::optional<Framing> framing = read_framing(subjects, detached_id.value_or(chars_of(data)));
  DecodedPart out;
  if (framing) out.schema = framed_schema(subjects, *framing, topic_subject);
  if (!is_decoding_ || !data) return out;
  if (!out.schema) {
    // Any binary data may look like the framing, so only a header or a subject makes this a mistake.
    if (!detached_id && subjects.latest(topic_subject) == 0) return out;
    out.error = framing ? "The registry has no schema with the " + framing->name + "."
                : detached_id
                    ? "The header __" + part + "_schema_id holds no schema id."
                    : "The data begins with no schema id, although the subject " + topic_subject + " exists.";
    return out;
  }
  const std::string context(registry::context_of(*out.schema->subject));
  const StatusOr<registry::CodecPtr>& codec = codec_of(context, *subjects.schema(*out.schema->id, context));
  // Protobuf's message indexes follow the id, also in a header.
  const std::string body = std::string(framing->rest).append(detached_id ? chars_of(data) : "");
  StatusOr<registry::DecodedValue> decoded = codec.ok() ? (*codec)->decode(body) : codec.status();
  // An id in the metadata may come without any indexes, and then means the first message.
  if (!decoded.ok() && codec.ok() && !in_metadata.empty() && out.schema->type == "PROTOBUF" &&
      framing->rest.empty())
    decoded = (*codec)->decode(registry::zigzag_bytes(0) + body);
  if (!decoded.ok()) {
    out.error = message_of(decoded.status());
    return out;
  }
  out.json = std::move(decoded->json);
  if (!decoded->message.empty()) out.schema->message = std::move(decoded->message);
  return out;
}

DecodedRecord RecordCodecs::decode(const std::string& topic, const formats::RecordView& record,
                                   const EntrySchema* of_pulsar) {
  const formats::ExternalIds ids = of_pulsar == nullptr ? formats::ExternalIds() : of_pulsar->ids;
  DecodedRecord out;
  out.key = of_pulsar != nullptr && of_pulsar->decoders.key
                ? decode_with(of_pulsar->schema, of_pulsar->decoders.key, record.key)
                : decode_framed(topic, "key", record.key, record, ids.key);
  // The value of any other Pulsar schema could look like the registry's framing by chance.
  const bool may_be_framed =
      of_pulsar == nullptr ||
      (!of_pulsar->decoders.value && (of_pulsar->schema.type == "EXTERNAL" || !ids.value.empty()));
  out.value = may_be_framed ? decode_framed(topic, "value", record.value, record, ids.value)
                            : decode_with(of_pulsar->schema, of_pulsar->decoders.value, record.value);
  if (!out.value.schema && of_pulsar != nullptr) out.value.schema = of_pulsar->schema;
  return out;
}

StatusOr<std::string> RecordCodecs::encode(const std::string& topic, const std::string& part,
                                           const SchemaChoice& choice, std::string_view json) {
  if (!cluster_.options().registry)
    return make_status(StatusCode::kInvalidArgument, "The cluster has no schema registry.");
  const registry::Subjects& subjects = known_subjects();
  const std::string subject =
      registry::qualify(choice.subject ? *choice.subject : subject_of_topic(cluster_, subjects, topic, part));
  if (subjects.latest(subject) == 0)
    return make_status(StatusCode::kNotFound, "The registry has no subject '" + subject + "'.");
  const std::int32_t number = choice.version.value_or(subjects.latest(subject));
  const std::string name = "version " + std::to_string(number) + " of the subject '" + subject + "'";
  const registry::Version* const version = subjects.version(subject, number);
  if (version == nullptr || version->deleted)
    return make_status(StatusCode::kNotFound, "The registry has no " + name + ".");
  const registry::StoredSchema& stored = subjects.schema_of(subject, *version);
  if (choice.message && stored.definition.type != registry::SchemaType::protobuf)
    return make_status(StatusCode::kInvalidArgument,
                       "Only Protobuf has messages, and " + name + " has another type.");
  const StatusOr<registry::JsonValue> value = registry::parse_value(json);
  if (!value.ok()) return value.status();
  const StatusOr<registry::CodecPtr>& codec = codec_of(std::string(registry::context_of(subject)), stored);
  if (!codec.ok()) return codec.status();
  const StatusOr<std::string> data = (*codec)->encode(*value, choice.message.value_or(""));
  if (data.ok()) return framing_of(version->id) + *data;
  return make_status(data.status().code(),
                     "It does not fit " + name + ". " + std::string(message_of(data.status())));
}

}  // namespace wt::cluster::commands
