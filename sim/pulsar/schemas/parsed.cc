#include "sim/pulsar/schemas/parsed.h"

#include <algorithm>
#include <utility>

#include "sim/formats/schema/protobuf.h"
#include "sim/formats/text/base64.h"
#include "sim/pulsar/schemas/key_value.h"
#include "sim/pulsar/schemas/types.h"
#include "sim/registry/avro/parser.h"
#include "sim/registry/avro/resolution.h"
#include "sim/registry/protobuf/descriptor_set.h"

namespace wt::pulsar {
namespace {

namespace avro = registry::avro;

constexpr int kMaxKeyValueDepth = 8;
constexpr std::size_t kMaxReasons = 3;

struct EncodedFiles {
  std::vector<std::string> files;
  WT_HAS_TABLE;
};
WT_STRUCT(EncodedFiles, WT_FIELD(files).maybe(1));

Status invalid(const std::string& message) {
  return make_status(StatusCode::kInvalidArgument, message);
}

Status in_part(std::size_t part, const Status& status) {
  return make_status(status.code(), "In the " + std::string(kKeyValueParts[part]) +
                                        " schema: " + std::string(message_of(status)));
}

Status parse_avro_notation(ParsedSchema& parsed) {
  StatusOr<avro::Definition> definition = avro::parse_definition(parsed.data.text(), avro::Dialect::pulsar);
  if (!definition.ok()) return definition.status();
  if (parsed.type == SchemaType::avro && (*definition)[definition->root].kind == avro::Kind::union_of)
    return invalid("Pulsar does not support a union as the top-level type of an AVRO schema.");
  parsed.avro = std::move(*definition);
  return ok_status();
}

Status parse_protobuf_native(ParsedSchema& parsed) {
  const StatusOr<registry::JsonValue> json = registry::parse_json(parsed.data.text());
  if (!json.ok()) return json.status();
  const registry::JsonValue* files = json->find("fileDescriptorSet");
  const registry::JsonValue* root_file = json->find("rootFileDescriptorName");
  const registry::JsonValue* root_message = json->find("rootMessageTypeName");
  if (files == nullptr || root_file == nullptr || root_message == nullptr) {
    return invalid(
        "A PROTOBUF_NATIVE schema needs the members 'fileDescriptorSet', 'rootFileDescriptorName' and "
        "'rootMessageTypeName'.");
  }
  const auto bytes = base64_decode(files->text(), Base64Alphabet::kStandard);
  if (!bytes) return invalid("The member 'fileDescriptorSet' is not base64.");
  parsed.root_message = root_message->text();
  parsed.root_file = root_file->text();
  parsed.descriptor_set = Slice::copy_of(*bytes);
  const Slice& descriptors = parsed.descriptor_set;
  Status status = registry::check_descriptor_set(descriptors.text(), parsed.root_file, parsed.root_message);
  if (!status.ok()) return status;
  StatusOr<EncodedFiles> encoded = protobuf::decode<EncodedFiles>(descriptors);
  if (!encoded.ok()) return encoded.status();
  parsed.proto_files = std::move(encoded->files);
  std::ranges::stable_sort(parsed.proto_files);
  return ok_status();
}

Status parse_into(const Schema& schema, int depth, ParsedSchema& parsed);

Status parse_key_value(const Schema& schema, int depth, ParsedSchema& parsed) {
  if (depth == kMaxKeyValueDepth) {
    return make_status(StatusCode::kResourceExhausted,
                       "More than " + std::to_string(kMaxKeyValueDepth) + " KEY_VALUE schemas are nested.");
  }
  const StatusOr<std::array<Schema, 2>> parts = split_key_value(schema);
  if (!parts.ok()) return parts.status();
  for (std::size_t i = 0; i < parts->size(); ++i) {
    const Status status = parse_into((*parts)[i], depth + 1, parsed.parts.emplace_back());
    if (!status.ok()) return in_part(i, status);
  }
  return ok_status();
}

Status parse_into(const Schema& schema, int depth, ParsedSchema& parsed) {
  parsed.type = schema.type;
  parsed.data = schema.schema_data;
  switch (schema.type) {
    case SchemaType::avro:
    case SchemaType::json:
    case SchemaType::protobuf:
      return parse_avro_notation(parsed);
    case SchemaType::protobuf_native:
      return parse_protobuf_native(parsed);
    case SchemaType::key_value:
      return parse_key_value(schema, depth, parsed);
    case SchemaType::none:
    case SchemaType::external:
      return ok_status();
    case SchemaType::auto_consume:
      return invalid("AUTO_CONSUME is for consumers, and cannot be the schema of a topic.");
    default:
      // The Python client sends its STRING schema with the definition `null`.
      if (parsed.data.empty() || (schema.type == SchemaType::string && parsed.data.text() == "null"))
        return ok_status();
      return invalid("A schema of the type " + std::string(schema_type_name(schema.type)) +
                     " must have an empty definition.");
  }
}

Status verdict_of(const StatusOr<std::vector<registry::Incompatibility>>& found) {
  if (!found.ok() || found->empty()) return found.status();
  std::string reasons;
  for (std::size_t i = 0; i < std::min(found->size(), kMaxReasons); ++i)
    reasons += (i == 0 ? "" : " ") + (*found)[i].rule + ": " + (*found)[i].message;
  if (found->size() > kMaxReasons) reasons += " Further incompatibilities are not listed.";
  return make_status(StatusCode::kFailedPrecondition, reasons);
}

}  // namespace

StatusOr<ParsedSchema> parse_schema(const Schema& schema) {
  std::size_t size_bytes = schema.schema_data.size();
  for (const KeyValue& property : schema.properties) {
    constexpr std::size_t kFraming_bytes = 8;
    size_bytes += property.key.size() + property.value.size() + kFraming_bytes;
  }
  if (size_bytes > registry::kMaxSchema_bytes) {
    return make_status(StatusCode::kResourceExhausted, "The schema and its properties are larger than " +
                                                           std::to_string(registry::kMaxSchema_bytes) +
                                                           " bytes.");
  }
  ParsedSchema parsed;
  if (Status status = parse_into(schema, 0, parsed); !status.ok()) return status;
  return parsed;
}

bool is_same_schema(const ParsedSchema& left, const ParsedSchema& right) {
  if (left.type != right.type) return false;
  return left.data == right.data || (left.avro && avro::is_equal(*left.avro, *right.avro));
}

bool has_same_definition(const ParsedSchema& left, const ParsedSchema& right) {
  if (left.type != right.type) return false;
  if (left.type == SchemaType::key_value)
    return std::ranges::equal(left.parts, right.parts, has_same_definition);
  if (left.type == SchemaType::protobuf_native)
    return left.root_message == right.root_message && left.proto_files == right.proto_files;
  // Primitive types have nothing to define, whatever data they carry.
  return !left.avro || avro::is_equal(*left.avro, *right.avro);
}

Status check_readable(const ParsedSchema& reader, const ParsedSchema& writer, SchemaRules rules) {
  if (reader.type != writer.type) {
    return make_status(StatusCode::kFailedPrecondition,
                       "SCHEMA_TYPE_MISMATCH: The type " + std::string(schema_type_name(reader.type)) +
                           " cannot read the type " + std::string(schema_type_name(writer.type)) + ".");
  }
  if (reader.data == writer.data) return ok_status();
  if (reader.type == SchemaType::protobuf && rules == SchemaRules::apache) return ok_status();
  if (reader.avro) {
    return verdict_of(rules == SchemaRules::documented
                          ? avro::resolve_for_registry(*reader.avro, *writer.avro)
                          : avro::resolve_for_pulsar(*reader.avro, *writer.avro));
  }
  if (reader.root_message != writer.root_message) {
    return make_status(StatusCode::kFailedPrecondition,
                       "ROOT_MESSAGE_MISMATCH: The root message " + avro::in_quotes(reader.root_message) +
                           " cannot read the root message " + avro::in_quotes(writer.root_message) + ".");
  }
  if (rules == SchemaRules::documented && reader.type == SchemaType::protobuf_native) {
    return verdict_of(registry::compare_root_messages(
        {reader.descriptor_set.text(), reader.root_file, reader.root_message},
        {writer.descriptor_set.text(), writer.root_file, writer.root_message}));
  }
  if (rules == SchemaRules::documented && reader.type == SchemaType::key_value &&
      !has_same_definition(reader, writer)) {
    return make_status(StatusCode::kFailedPrecondition,
                       "TYPE_CANNOT_EVOLVE: A KEY_VALUE schema cannot change.");
  }
  for (std::size_t i = 0; i < reader.parts.size(); ++i) {
    const Status status = check_readable(reader.parts[i], writer.parts[i], rules);
    if (!status.ok()) return in_part(i, status);
  }
  return ok_status();
}

}  // namespace wt::pulsar
