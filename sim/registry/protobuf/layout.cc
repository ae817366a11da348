#include "sim/registry/protobuf/layout.h"

#include <algorithm>
#include <array>
#include <utility>

#include "absl/strings/ascii.h"
#include "sim/registry/protobuf/parser.h"
#include "sim/registry/protobuf/resolver.h"

namespace wt::registry::proto {
namespace {

constexpr std::array<std::string_view, 3> kWellKnownFiles = {
    R"(syntax = "proto3"; package google.protobuf;
       message Timestamp { int64 seconds = 1; int32 nanos = 2; }
       message Duration { int64 seconds = 1; int32 nanos = 2; }
       message Any { string type_url = 1; bytes value = 2; }
       message FieldMask { repeated string paths = 1; }
       message Empty {}
       enum NullValue { NULL_VALUE = 0; }
       message Value { oneof kind { NullValue null_value = 1; double number_value = 2; string string_value = 3;
                                    bool bool_value = 4; Struct struct_value = 5; ListValue list_value = 6; } }
       message Struct { map<string, Value> fields = 1; }
       message ListValue { repeated Value values = 1; }
       message DoubleValue { double value = 1; }
       message FloatValue { float value = 1; }
       message Int64Value { int64 value = 1; }
       message UInt64Value { uint64 value = 1; }
       message Int32Value { int32 value = 1; }
       message UInt32Value { uint32 value = 1; }
       message BoolValue { bool value = 1; }
       message StringValue { string value = 1; }
       message BytesValue { bytes value = 1; })",
    R"(syntax = "proto3"; package google.type;
       message Date { int32 year = 1; int32 month = 2; int32 day = 3; }
       message TimeOfDay { int32 hours = 1; int32 minutes = 2; int32 seconds = 3; int32 nanos = 4; }
       message Money { string currency_code = 1; int64 units = 2; int32 nanos = 3; }
       message Decimal { string value = 1; }
       enum DayOfWeek { DAY_OF_WEEK_UNSPECIFIED = 0; MONDAY = 1; TUESDAY = 2; WEDNESDAY = 3; THURSDAY = 4;
                        FRIDAY = 5; SATURDAY = 6; SUNDAY = 7; }
       enum Month { MONTH_UNSPECIFIED = 0; JANUARY = 1; FEBRUARY = 2; MARCH = 3; APRIL = 4; MAY = 5; JUNE = 6;
                    JULY = 7; AUGUST = 8; SEPTEMBER = 9; OCTOBER = 10; NOVEMBER = 11; DECEMBER = 12; }
       enum CalendarPeriod { CALENDAR_PERIOD_UNSPECIFIED = 0; DAY = 1; WEEK = 2; FORTNIGHT = 3; MONTH = 4;
                             QUARTER = 5; HALF = 6; YEAR = 7; }
       message Color { float red = 1; float green = 2; float blue = 3; google.protobuf.FloatValue alpha = 4; }
       message TimeZone { string id = 1; string version = 2; }
       message DateTime { int32 year = 1; int32 month = 2; int32 day = 3; int32 hours = 4; int32 minutes = 5;
                          int32 seconds = 6; int32 nanos = 7; oneof time_offset {
                          google.protobuf.Duration utc_offset = 8; TimeZone time_zone = 9; } }
       message Expr { string expression = 1; string title = 2; string description = 3; string location = 4; }
       message Fraction { int64 numerator = 1; int64 denominator = 2; }
       message Interval { google.protobuf.Timestamp start_time = 1; google.protobuf.Timestamp end_time = 2; }
       message LocalizedText { string text = 1; string language_code = 2; }
       message PhoneNumber { message ShortCode { string region_code = 1; string number = 2; }
                             oneof kind { string e164_number = 1; ShortCode short_code = 2; }
                             string extension = 3; }
       message PostalAddress { int32 revision = 1; string region_code = 2; string language_code = 3;
                               string postal_code = 4; string sorting_code = 5;
                               string administrative_area = 6; string locality = 7; string sublocality = 8;
                               repeated string address_lines = 9; repeated string recipients = 10;
                               string organization = 11; }
       message Quaternion { double x = 1; double y = 2; double z = 3; double w = 4; }
       message LatLng { double latitude = 1; double longitude = 2; })",
    R"(syntax = "proto3"; package confluent.type;
       message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; })",
};

JsonForm form_of_well_known(std::string_view full_name) {
  if (full_name == "google.protobuf.Timestamp") return JsonForm::timestamp;
  if (full_name == "google.protobuf.Duration") return JsonForm::duration;
  if (full_name == "google.protobuf.Value") return JsonForm::any_value;
  if (full_name == "google.protobuf.Any") return JsonForm::any;
  if (full_name == "google.protobuf.FieldMask") return JsonForm::field_mask;
  const bool is_its_field = full_name == "google.protobuf.Struct" || full_name.ends_with("Value");
  return is_its_field ? JsonForm::only_field : JsonForm::object;
}

std::string json_name_of(const Field& field) {
  if (const Option* const given = find_option(field.options, "json_name")) return given->text;
  std::string name;
  for (std::size_t at = 0; at < field.name.size(); ++at) {
    const char letter = field.name[at];
    const bool begins_word = at > 0 && field.name[at - 1] == '_';
    if (letter != '_') name += begins_word ? absl::ascii_toupper(static_cast<unsigned char>(letter)) : letter;
  }
  return name;
}

// The registry accepts numbers that are repeated or out of range. Such fields cannot be on the wire.
void set_fields(MessageLayout& message, std::vector<FieldLayout> fields) {
  std::ranges::stable_sort(fields, {}, &FieldLayout::number);
  for (FieldLayout& field : fields) {
    if (field.number == 0 || std::cmp_greater(field.number, kMaxFieldNumber)) continue;
    if (!message.by_number.emplace(field.number, message.fields.size()).second) continue;
    message.by_name.emplace(field.name, message.fields.size());
    message.fields.push_back(std::move(field));
  }
  for (std::size_t index = 0; index < message.fields.size(); ++index)
    message.by_name.emplace(message.fields[index].json_name, index);
}

FieldLayout entry_field(const std::string& name, std::uint32_t number) {
  FieldLayout field;
  field.name = field.json_name = name;
  field.number = number;
  field.label = Label::optional;
  return field;
}

FieldType scalar_type(std::string_view name) {
  return static_cast<FieldType>(scalar_named(name)->descriptor_type);
}

}  // namespace

WireType wire_type_of(FieldType type) {
  switch (type) {
    case FieldType::float64:
    case FieldType::fixed64:
    case FieldType::sfixed64:
      return WireType::fixed64;
    case FieldType::float32:
    case FieldType::fixed32:
    case FieldType::sfixed32:
      return WireType::fixed32;
    case FieldType::string:
    case FieldType::bytes:
    case FieldType::message:
      return WireType::delimited;
    case FieldType::group:
      return WireType::group_start;
    default:
      return WireType::varint;
  }
}

bool is_packable(FieldType type) {
  return wire_type_of(type) != WireType::delimited && type != FieldType::group;
}

Layouts::Layouts(std::span<const File* const> files) {
  // They come first, because their JSON forms rely on their fields.
  add_well_known_types();
  for (const File* const file : files) add(*file, file->declarations);
}

void Layouts::add_well_known_types() {
  for (const std::string_view text : kWellKnownFiles) {
    File file = parse_file(text).value();
    Resolver resolver;
    resolver.declare(file);
    resolver.resolve(file);
    add(file, file.declarations);
  }
  for (auto& [full_name, message] : messages_) message.form = form_of_well_known(full_name);
  messages_.at("google.protobuf.Any").packable = &messages_;
  enums_.at("google.protobuf.NullValue").is_null_value = true;
}

void Layouts::add(const File& file, const Declarations& declarations) {
  for (const Enum& declared : declarations.enums) {
    EnumLayout& layout = enums_[declared.full_name];
    if (!layout.names.empty()) continue;
    for (const EnumValue& value : declared.values) {
      layout.names.emplace(value.number, value.name);
      layout.numbers.emplace(value.name, value.number);
    }
  }
  for (const Message& message : declarations.messages) {
    if (messages_[message.full_name].fields.empty()) add_message(file, message);
    add(file, message.nested);
  }
}

void Layouts::add_message(const File& file, const Message& message) {
  std::vector<FieldLayout> fields;
  const auto add_members = [&](const auto& owner) {
    for (const Field& field : owner.fields) fields.push_back(field_layout(file, field));
    for (const Group& group : owner.groups) fields.push_back(group_layout(file, group));
  };
  add_members(message);
  for (std::size_t oneof = 0; oneof < message.oneofs.size(); ++oneof) {
    const std::size_t first = fields.size();
    add_members(message.oneofs[oneof]);
    for (FieldLayout& field : std::span(fields).subspan(first)) {
      field.oneof = oneof;
      field.label = Label::optional;
    }
  }
  set_fields(messages_[message.full_name], std::move(fields));
}

void Layouts::set_type(FieldLayout& field, const TypeName& type) {
  if (type.kind == TypeName::Kind::scalar) {
    field.type = scalar_type(type.written);
  } else if (type.kind == TypeName::Kind::enumeration) {
    field.type = FieldType::enumeration;
    field.enumeration = &enums_[type.full_name];
  } else {
    field.message = &messages_[type.full_name];
  }
}

FieldLayout Layouts::field_layout(const File& file, const Field& field) {
  FieldLayout layout;
  layout.name = field.name;
  layout.json_name = json_name_of(field);
  layout.number = static_cast<std::uint32_t>(field.number);
  layout.label = field.label;
  if (const FieldTypes types = types_of(field); !types.key.empty()) {
    std::vector<FieldLayout> parts = {entry_field("key", 1), entry_field("value", 2)};
    parts[0].type = scalar_type(types.key);
    set_type(parts[1], *types.value);
    set_fields(unnamed_.emplace_back(), std::move(parts));
    layout.message = &unnamed_.back();
    layout.label = Label::repeated;
    layout.is_map = true;
    return layout;
  }
  set_type(layout, field.type);
  if (layout.message != nullptr && layout.label == Label::none) layout.label = Label::optional;
  const Option* const packed = find_option(field.options, "packed");
  layout.is_packed =
      is_packable(layout.type) && (packed == nullptr ? file.is_proto3() : packed->text == "true");
  return layout;
}

FieldLayout Layouts::group_layout(const File& file, const Group& group) {
  std::vector<FieldLayout> fields;
  fields.reserve(group.fields.size());
  for (const Field& field : group.fields) fields.push_back(field_layout(file, field));
  set_fields(unnamed_.emplace_back(), std::move(fields));
  FieldLayout layout =
      entry_field(absl::AsciiStrToLower(group.head.name), static_cast<std::uint32_t>(group.head.number));
  layout.type = FieldType::group;
  layout.message = &unnamed_.back();
  if (group.head.label != Label::none) layout.label = group.head.label;
  return layout;
}

}  // namespace wt::registry::proto
