// Reads any bytes as a schema type, a schema and a record's data, cut at the first two line ends. Decoding
// must give JSON or a reason, and what is encoded must decode again.
#include <cstdint>
#include <cstdlib>

#include "sim/pulsar/schemas/types.h"
#include "sim/pulsar/schemas/values.h"
#include "sim/registry/formats.h"

namespace {

using namespace wt::registry;

void require(bool condition) {
  if (!condition) std::abort();
}

std::string_view take_line(std::string_view& rest) {
  const std::string_view line = rest.substr(0, rest.find('\n'));
  rest.remove_prefix(std::min(rest.size(), line.size() + 1));
  return line;
}

void check_encoding(Codec& codec, const JsonValue& value, std::string_view message) {
  const wt::StatusOr<std::string> data = codec.encode(value, message);
  if (!data.ok()) return require(!data.status().message().empty());
  // Only the fields that a value passes on as bytes are not checked when they are written.
  if (print_json(value).find("@unknown") != std::string::npos) return;
  const wt::Status again = codec.decode(*data).status();
  require(again.ok() || again.code() == wt::StatusCode::kResourceExhausted);
}

void check_registry(SchemaType type, std::string_view text, std::string_view data) {
  const wt::StatusOr<SchemaPtr> schema = parse_schema(type, text, {});
  if (!schema.ok()) return;
  const CodecPtr codec = make_codec(*schema);
  if (const wt::StatusOr<JsonValue> value = parse_value(data); value.ok()) check_encoding(*codec, *value, "");
  const wt::StatusOr<DecodedValue> decoded = codec->decode(data);
  if (!decoded.ok()) return require(!decoded.status().message().empty());
  const wt::StatusOr<JsonValue> value = parse_value(decoded->json);
  require(value.ok());
  check_encoding(*codec, *value, decoded->message);
}

void check_pulsar(const wt::pulsar::Schema& schema, std::string_view data) {
  const wt::pulsar::DecodeValue decode = wt::pulsar::decoders_of(schema).value;
  if (!decode) return;
  const wt::StatusOr<std::string> json = decode(data);
  require(json.ok() ? parse_json(*json, {.max_size_bytes = SIZE_MAX}).ok()
                    : !json.status().message().empty());
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t length) {
  std::string_view data(reinterpret_cast<const char*>(bytes), length);
  const std::string_view type = take_line(data);
  const std::string_view text = take_line(data);
  if (const std::optional<SchemaType> known = type_from_name(type)) check_registry(*known, text, data);
  if (const auto schema = wt::pulsar::make_schema(type, text); schema.ok()) check_pulsar(*schema, data);
  // The same type also serves as both parts of a pair, which then have no definitions.
  wt::pulsar::Schema pair = wt::pulsar::make_schema("KEY_VALUE", std::string(8, '\0')).value();
  pair.properties = {{"key.schema.type", std::string(type)}, {"value.schema.type", std::string(type)}};
  check_pulsar(pair, data);
  return 0;
}
