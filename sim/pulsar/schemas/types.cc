#include "sim/pulsar/schemas/types.h"

#include <array>
#include <string>

#include "sim/formats/big_endian.h"

namespace wt::pulsar {
namespace {

// They are in the order of their numbers on the wire. Java's API numbers the last two differently.
constexpr std::string_view kTypeNames[] = {"NONE",
                                           "STRING",
                                           "JSON",
                                           "PROTOBUF",
                                           "AVRO",
                                           "BOOLEAN",
                                           "INT8",
                                           "INT16",
                                           "INT32",
                                           "INT64",
                                           "FLOAT",
                                           "DOUBLE",
                                           "DATE",
                                           "TIME",
                                           "TIMESTAMP",
                                           "KEY_VALUE",
                                           "INSTANT",
                                           "LOCAL_DATE",
                                           "LOCAL_TIME",
                                           "LOCAL_DATE_TIME",
                                           "PROTOBUF_NATIVE",
                                           "AUTO_CONSUME",
                                           "EXTERNAL"};
static_assert(std::size(kTypeNames) == static_cast<std::size_t>(SchemaType::external) + 1);

constexpr std::size_t kVersion_bytes = 8;

}  // namespace

std::string_view schema_type_name(SchemaType type) {
  const auto number = static_cast<std::uint32_t>(type);
  return number < std::size(kTypeNames) ? kTypeNames[number] : std::string_view();
}

std::vector<std::string_view> schema_type_names() {
  return {std::begin(kTypeNames), std::end(kTypeNames)};
}

std::optional<SchemaType> schema_type_from_name(std::string_view name) {
  if (name == "BYTES") return SchemaType::none;
  for (std::size_t number = 0; number < std::size(kTypeNames); ++number) {
    if (kTypeNames[number] == name) return static_cast<SchemaType>(number);
  }
  return std::nullopt;
}

StatusOr<Schema> make_schema(std::string_view type, std::string_view definition) {
  const std::optional<SchemaType> known = schema_type_from_name(type);
  if (!known) {
    std::string message = "The schema type must be BYTES";
    for (const std::string_view name : kTypeNames) message += ", " + std::string(name);
    return make_status(StatusCode::kInvalidArgument, message.insert(message.rfind(' '), " or") + ".");
  }
  Schema schema;
  schema.type = *known;
  schema.schema_data = Slice::copy_of(definition);
  return schema;
}

Slice encode_schema_version(std::int64_t version) {
  std::array<std::uint8_t, kVersion_bytes> bytes{};
  store_big_endian<kVersion_bytes>(bytes.data(), static_cast<std::uint64_t>(version));
  return Slice::copy_of(bytes);
}

std::optional<std::int64_t> decode_schema_version(const Slice& bytes) {
  if (bytes.size() != kVersion_bytes) return std::nullopt;
  const auto version = static_cast<std::int64_t>(load_big_endian<kVersion_bytes>(bytes.data()));
  if (version < 0) return std::nullopt;
  return version;
}

}  // namespace wt::pulsar
