#include "sim/pulsar/schemas/values.h"

#include <algorithm>
#include <array>
#include <memory>
#include <utility>

#include "absl/strings/ascii.h"
#include "sim/formats/text/calendar.h"
#include "sim/pulsar/schemas/key_value.h"
#include "sim/pulsar/schemas/parsed.h"
#include "sim/pulsar/schemas/types.h"
#include "sim/registry/avro/values.h"
#include "sim/registry/protobuf/descriptor_set.h"
#include "sim/registry/protobuf/protobuf.h"
#include "sim/registry/values/scalars.h"
#include "sim/registry/values/walk.h"

namespace wt::pulsar {
namespace {

using registry::JsonValue;

Status undecodable(const std::string& reason) {
  return make_status(StatusCode::kInvalidArgument, reason);
}

// The bytes are a big-endian integer in two's complement.
std::int64_t signed_number(std::string_view bytes) {
  std::uint64_t bits = static_cast<std::uint8_t>(bytes.front()) < 0x80 ? 0 : ~std::uint64_t{0};
  for (const char byte : bytes) bits = bits << 8 | static_cast<std::uint8_t>(byte);
  return static_cast<std::int64_t>(bits);
}

StatusOr<std::string> time_json(const Moment& moment, TimeForm form) {
  if (!fits_form(moment, form)) return undecodable("The time is out of range.");
  return registry::quote_json(moment_text(moment, form, exact_digits(moment.nanos)));
}

// The bytes are the days since 1970.
StatusOr<std::string> local_time_json(std::string_view days, std::int64_t in_day_ns, TimeForm form) {
  Moment moment = moment_of_ticks(in_day_ns, kNanosecondDigits);
  if (!fits_form(moment, TimeForm::time)) return time_json(moment, TimeForm::time);
  // Any number of days beyond the calendar is as good as another, and the seconds must not overflow.
  constexpr std::int64_t kBeyondCalendar = 10'000'000;
  moment.seconds += std::clamp(signed_number(days), -kBeyondCalendar, kBeyondCalendar) * kSecondsOfDay;
  return time_json(moment, form);
}

StatusOr<std::string> integer_json(std::string_view data) {
  return std::to_string(signed_number(data));
}

StatusOr<std::string> floating_json(std::string_view data) {
  return registry::floating_json(static_cast<std::uint64_t>(signed_number(data)), data.size());
}

StatusOr<std::string> epoch_ms_json(std::string_view data) {
  return time_json(moment_of_ticks(signed_number(data), 3), TimeForm::instant);
}

struct Primitive {
  std::string_view type;
  std::size_t size_bytes;
  StatusOr<std::string> (*json_of)(std::string_view data);
};

constexpr std::array<Primitive, 14> kPrimitives = {{
    {"BOOLEAN", 1,
     [](std::string_view data) -> StatusOr<std::string> {
       return std::string(data[0] != 0 ? "true" : "false");
     }},
    {"INT8", 1, &integer_json},
    {"INT16", 2, &integer_json},
    {"INT32", 4, &integer_json},
    {"INT64", 8, &integer_json},
    {"FLOAT", 4, &floating_json},
    {"DOUBLE", 8, &floating_json},
    {"DATE", 8, &epoch_ms_json},
    {"TIME", 8, &epoch_ms_json},
    {"TIMESTAMP", 8, &epoch_ms_json},
    {"INSTANT", 12,
     [](std::string_view data) {
       return time_json({signed_number(data.substr(0, 8)), signed_number(data.substr(8))}, TimeForm::instant);
     }},
    {"LOCAL_DATE", 8, [](std::string_view data) { return local_time_json(data, 0, TimeForm::date); }},
    {"LOCAL_TIME", 8,
     [](std::string_view data) {
       return time_json(moment_of_ticks(signed_number(data), kNanosecondDigits), TimeForm::time);
     }},
    {"LOCAL_DATE_TIME", 16,
     [](std::string_view data) {
       return local_time_json(data.substr(0, 8), signed_number(data.substr(8)), TimeForm::local);
     }},
}};

DecodeValue primitive_decoder(SchemaType type) {
  const auto found = std::ranges::find(kPrimitives, schema_type_name(type), &Primitive::type);
  if (found == kPrimitives.end()) return nullptr;
  return [primitive = *found](std::string_view data) -> StatusOr<std::string> {
    if (data.size() == primitive.size_bytes) return primitive.json_of(data);
    return undecodable("The data has " + std::to_string(data.size()) + " bytes, and a value of the type " +
                       std::string(primitive.type) + " has " + std::to_string(primitive.size_bytes) + ".");
  };
}

DecodeValue string_decoder(const Schema& schema) {
  const std::string charset = absl::AsciiStrToUpper(std::string(property_of(schema, "__charset", "UTF-8")));
  if (charset != "UTF-8" && charset != "UTF8" && charset != "US-ASCII")
    return failing_with(
        undecodable("The character set " + registry::quoted_excerpt(charset) + " is not supported."));
  return [](std::string_view data) {
    registry::ValueWalk walk;
    walk.put_string(data);
    return std::move(walk).result();
  };
}

DecodeValue decoder_with(StatusOr<registry::CodecPtr> made) {
  if (!made.ok()) return failing_with(made.status());
  return [codec = std::shared_ptr(*std::move(made))](std::string_view data) -> StatusOr<std::string> {
    StatusOr<registry::DecodedValue> decoded = codec->decode(data);
    if (!decoded.ok()) return decoded.status();
    return std::move(decoded->json);
  };
}

// A PROTOBUF schema is written in Avro's notation, which has no field numbers. The Java client lists those of
// the outermost message in a property, so nested messages stay bytes and enums stay numbers.
DecodeValue listed_fields_decoder(const Schema& schema) {
  const StatusOr<JsonValue> fields = registry::parse_json(property_of(schema, "__PARSING_INFO__", ""));
  if (!fields.ok() || !fields->is_array())
    return failing_with(
        undecodable("The schema lacks the property __PARSING_INFO__ with its field numbers."));
  std::string text = "message Value {";
  for (const JsonValue& field : fields->items()) {
    const auto member = [&field](std::string_view name) {
      return field.find(name) == nullptr ? std::string() : field.find(name)->text();
    };
    const std::string type = member("type");
    if (type == "GROUP") continue;
    text += member("label") == "LABEL_REPEATED" ? " repeated " : " optional ";
    text += type == "MESSAGE" ? "bytes" : type == "ENUM" ? "int32" : absl::AsciiStrToLower(type);
    text += " " + member("name") + " = " + member("number") + ";";
  }
  const StatusOr<registry::SchemaPtr> parsed = registry::parse_protobuf(text + "}", {});
  if (!parsed.ok()) return failing_with(undecodable("The schema's property __PARSING_INFO__ is invalid."));
  // The index 0 chooses the only message.
  return [decode = decoder_with(registry::protobuf_codec(*parsed))](std::string_view data) {
    return decode(registry::zigzag_bytes(0).append(data));
  };
}

// Takes a part of an INLINE pair off the front of `rest`. Its size comes first, and is -1 for null.
StatusOr<std::string> take_inline_part(std::string_view& rest, const DecodeValue& decode) {
  const std::optional<std::string_view> size = registry::take_bytes(rest, 4);
  if (size && signed_number(*size) == -1) return std::string("null");
  const std::optional<std::string_view> data =
      size ? registry::take_bytes(rest, static_cast<std::uint64_t>(signed_number(*size))) : std::nullopt;
  if (!data) return undecodable("The data ends early.");
  if (!decode) return registry::base64_json(*data);
  return decode(*data);
}

DecodeValue inline_decoder(MessageDecoders parts) {
  return [parts = std::move(parts)](std::string_view data) -> StatusOr<std::string> {
    std::string json;
    for (const std::string_view name : kKeyValueParts) {
      const StatusOr<std::string> part = take_inline_part(data, json.empty() ? parts.key : parts.value);
      if (!part.ok()) {
        return make_status(part.status().code(), "In the " + std::string(name) + " of the pair: " +
                                                     std::string(message_of(part.status())));
      }
      json += (json.empty() ? "{" : ",") + registry::quote_json(name) + ":" + *part;
    }
    if (!data.empty()) return undecodable("The pair ends before the data.");
    if (json.size() > registry::kMaxValue_bytes)
      return make_status(StatusCode::kResourceExhausted,
                         "The JSON of the pair exceeds the limit of a value.");
    return json + "}";
  };
}

MessageDecoders part_decoders(const Schema& schema, ParsedSchema& parsed);

DecodeValue value_decoder(const Schema& schema, ParsedSchema& parsed) {
  switch (schema.type) {
    case SchemaType::string:
      return string_decoder(schema);
    case SchemaType::json:
      return &registry::compact_json;
    case SchemaType::avro:
      return [definition = std::make_shared<const registry::avro::Definition>(*std::move(parsed.avro))](
                 std::string_view data) { return registry::avro::decode_value(*definition, data); };
    case SchemaType::protobuf:
      return listed_fields_decoder(schema);
    case SchemaType::protobuf_native:
      return decoder_with(registry::root_message_codec(
          {parsed.descriptor_set.text(), parsed.root_file, parsed.root_message}));
    case SchemaType::key_value:
      return inline_decoder(part_decoders(schema, parsed));
    default:
      return primitive_decoder(schema.type);
  }
}

// The schema has been parsed, so it can be split.
MessageDecoders part_decoders(const Schema& schema, ParsedSchema& parsed) {
  const std::array<Schema, 2> parts = split_key_value(schema).value();
  return {value_decoder(parts[0], parsed.parts[0]), value_decoder(parts[1], parsed.parts[1])};
}

}  // namespace

DecodeValue failing_with(const Status& status) {
  return [status](std::string_view) -> StatusOr<std::string> { return status; };
}

MessageDecoders decoders_of(const Schema& schema) {
  StatusOr<ParsedSchema> parsed = parse_schema(schema);
  if (!parsed.ok()) return {nullptr, failing_with(parsed.status())};
  if (is_separated(schema)) return part_decoders(schema, *parsed);
  return {nullptr, value_decoder(schema, *parsed)};
}

}  // namespace wt::pulsar
