#include "sim/pulsar/schemas/key_value.h"

#include <cstdint>
#include <optional>
#include <utility>

#include "sim/formats/big_endian.h"
#include "sim/formats/byte_writer.h"
#include "sim/pulsar/schemas/types.h"
#include "sim/registry/json/value.h"

namespace wt::pulsar {
namespace {

using registry::JsonValue;

constexpr std::size_t kSize_bytes = 4;
constexpr std::uint64_t kNoData = 0xFFFFFFFF;  // The C++ client writes -1 for a part without data.

// Takes one part off the front of `rest`.
std::optional<Slice> take_part(Slice& rest) {
  if (rest.size() < kSize_bytes) return std::nullopt;
  const std::uint64_t written = load_big_endian<kSize_bytes>(rest.data());
  const std::size_t size = written == kNoData ? 0 : written;
  if (size > rest.size() - kSize_bytes) return std::nullopt;
  Slice part = rest.sub(kSize_bytes, size);
  rest = rest.from(kSize_bytes + size);
  return part;
}

}  // namespace

std::string_view property_of(const Schema& schema, const std::string& key, std::string_view otherwise) {
  for (const KeyValue& property : schema.properties) {
    if (property.key == key) return property.value;
  }
  return otherwise;
}

StatusOr<std::array<Schema, 2>> split_key_value(const Schema& schema) {
  std::array<Schema, 2> parts;
  Slice rest = schema.schema_data;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    const std::string name(kKeyValueParts[i]);
    std::optional<Slice> data = take_part(rest);
    if (!data)
      return make_status(StatusCode::kInvalidArgument,
                         "The KEY_VALUE schema ends inside its " + name + " schema.");
    const std::optional<SchemaType> type =
        schema_type_from_name(property_of(schema, name + ".schema.type", "BYTES"));
    if (!type)
      return make_status(StatusCode::kInvalidArgument,
                         "The property " + name + ".schema.type names no schema type.");
    parts[i].schema_data = std::move(*data);
    parts[i].type = *type;
    const JsonValue properties =
        registry::parse_json(property_of(schema, name + ".schema.properties", "{}")).value_or(JsonValue());
    for (const registry::JsonMember& member : properties.members())
      parts[i].properties.push_back({member.key, member.value.text()});
  }
  return parts;
}

std::string key_value_to_json(const Schema& schema) {
  JsonValue both = JsonValue::object();
  Slice rest = schema.schema_data;
  for (const std::string_view name : kKeyValueParts) {
    const Slice data = take_part(rest).value_or(Slice());
    both.set(name,
             registry::parse_json(data.text(), {.allow_comments = true}).value_or(JsonValue::string("")));
  }
  return registry::print_json(both);
}

StatusOr<Slice> key_value_from_json(std::string_view json) {
  const StatusOr<JsonValue> both = registry::parse_json(json);
  if (!both.ok()) return both.status();
  ByteWriter out;
  for (const std::string_view name : kKeyValueParts) {
    const JsonValue* part = both->find(name);
    if (part == nullptr)
      return make_status(StatusCode::kInvalidArgument,
                         "A KEY_VALUE schema needs the members 'key' and 'value'.");
    const bool is_empty = part->is_string() && part->text().empty();
    const Slice data = Slice::copy_of(is_empty ? std::string() : registry::print_json(*part));
    std::array<std::uint8_t, kSize_bytes> size{};
    store_big_endian<kSize_bytes>(size.data(), data.size());
    out.bytes(size);
    out.bytes(data.bytes());
  }
  return out.to_slice();
}

}  // namespace wt::pulsar
