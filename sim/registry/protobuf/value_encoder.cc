// Reads JSON and writes Protobuf's binary format.
#include <algorithm>
#include <map>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "sim/formats/text/calendar.h"
#include "sim/registry/protobuf/literals.h"
#include "sim/registry/protobuf/values.h"
#include "sim/registry/values/scalars.h"
#include "sim/registry/values/walk.h"

namespace wt::registry::proto {
namespace {

// Protobuf's JSON mapping allows any integer to be written as a string.
template <class Integer>
std::optional<std::uint64_t> integer_bits(const JsonValue& value) {
  if (const std::optional<std::uint64_t> plain = parse_digits(value.text(), 10))
    return std::in_range<Integer>(*plain) ? plain : std::nullopt;
  const std::optional<Decimal> decimal = Decimal::parse(value.text());
  const std::optional<std::int64_t> number = decimal ? decimal->to_int64() : std::nullopt;
  if (!number || !std::in_range<Integer>(*number)) return std::nullopt;
  return static_cast<std::uint64_t>(*number);
}

JsonValue unquoted_number(const JsonValue& value) {
  return value.is_string() && Decimal::parse(value.text()) ? JsonValue::number(value.text()) : value;
}

std::optional<std::uint64_t> in_zigzag(const std::optional<std::uint64_t>& bits) {
  return bits ? std::optional(to_zigzag(static_cast<std::int64_t>(*bits))) : std::nullopt;
}

std::optional<std::uint64_t> number_bits(const FieldLayout& field, const JsonValue& value) {
  if (field.enumeration != nullptr && value.is_string()) {
    const auto found = field.enumeration->numbers.find(value.text());
    if (found != field.enumeration->numbers.end())
      return static_cast<std::uint64_t>(std::int64_t{found->second});
  }
  if (field.enumeration != nullptr && field.enumeration->is_null_value && value.is_null()) return 0;
  switch (field.type) {
    case FieldType::float64:
      return floating_bits(unquoted_number(value), 8);
    case FieldType::float32:
      return floating_bits(unquoted_number(value), 4);
    case FieldType::boolean:
      return value.is_boolean() ? std::optional<std::uint64_t>(value.is_true()) : std::nullopt;
    case FieldType::uint64:
    case FieldType::fixed64:
      return integer_bits<std::uint64_t>(value);
    case FieldType::uint32:
    case FieldType::fixed32:
      return integer_bits<std::uint32_t>(value);
    case FieldType::int64:
    case FieldType::sfixed64:
      return integer_bits<std::int64_t>(value);
    case FieldType::sint64:
      return in_zigzag(integer_bits<std::int64_t>(value));
    case FieldType::sint32:
      return in_zigzag(integer_bits<std::int32_t>(value));
    default:
      return integer_bits<std::int32_t>(value);
  }
}

// Both parts of a duration have its sign.
std::optional<Moment> parse_duration(std::string_view text) {
  const std::int64_t sign = text.starts_with('-') ? -1 : 1;
  text.remove_prefix(sign < 0 ? 1 : 0);
  const std::string_view digits = text.substr(0, text.find_first_of(".s"));
  text.remove_prefix(digits.size());
  const std::optional<std::uint64_t> seconds = parse_digits(digits, 10);
  const std::optional<std::int64_t> nanos = take_fraction(text);
  if (!seconds || std::cmp_greater(*seconds, kMaxDuration_s) || !nanos || text != "s") return std::nullopt;
  return Moment{sign * static_cast<std::int64_t>(*seconds), sign * *nanos};
}

// Returns the field of a google.protobuf.Value that holds this kind of JSON.
std::string_view field_of_kind(const JsonValue& value) {
  if (value.is_null()) return "null_value";
  if (value.is_number()) return "number_value";
  if (value.is_string()) return "string_value";
  if (value.is_boolean()) return "bool_value";
  return value.is_object() ? "struct_value" : "list_value";
}

bool takes_null(const FieldLayout& field) {
  if (field.label == Label::repeated) return false;
  if (field.enumeration != nullptr) return field.enumeration->is_null_value;
  return field.message != nullptr && field.message->form == JsonForm::any_value;
}

class MessageEncoder {
 public:
  StatusOr<std::string> run(const MessageLayout& message, const JsonValue& value) && {
    write_message(message, value);
    return std::move(walk_).result();
  }

 private:
  template <class WriteContent>
  void write_delimited(const WriteContent& write_content) {
    const std::size_t start = walk_.output().size();
    write_content();
    const std::string length = varint_bytes(walk_.output().size() - start);
    if (walk_.spend(length.size())) walk_.output().insert(start, length);
  }

  void write_message(const MessageLayout& message, const JsonValue& value) {
    if (!walk_.ok()) return;
    if (message.form == JsonForm::only_field) return write_field(message.fields.front(), value);
    if (message.form == JsonForm::any_value) {
      const FieldLayout& field = message.fields[message.by_name.find(field_of_kind(value))->second];
      return write_single(field, value);
    }
    if (message.form == JsonForm::any && value.find("@type") != nullptr) return write_any(message, value);
    if (message.form == JsonForm::field_mask && value.is_string()) return write_mask(message, value);
    const bool is_time = message.form == JsonForm::timestamp || message.form == JsonForm::duration;
    if (is_time && !value.is_object()) return write_time(message, value);
    if (!value.is_object()) return walk_.reject(value, "an object");
    const GivenFields given = match_members(message, value);
    for (std::size_t position = 0; position < message.fields.size() && walk_.spend(1); ++position) {
      const FieldLayout& field = message.fields[position];
      if (const auto found = given.find(position); found != given.end()) {
        const ValueWalk::Step step(walk_, field.name);
        write_field(field, *found->second);
      } else if (field.label == Label::required) {
        walk_.fail("the required field " + quoted_excerpt(field.name) + " is missing");
      }
    }
    if (const JsonValue* const unknown = value.find(kUnknownFields)) write_unknown(*unknown);
  }

  using GivenFields = std::map<std::size_t, const JsonValue*>;  // The keys are positions in the layout.

  GivenFields match_members(const MessageLayout& message, const JsonValue& object) {
    GivenFields given;
    std::map<std::size_t, std::string_view> set_in_oneof;
    for (const JsonMember& member : object.members()) {
      if (member.key == kUnknownFields) continue;
      const auto found = message.by_name.find(member.key);
      if (found == message.by_name.end()) {
        walk_.fail("the message has no field " + quoted_excerpt(member.key));
        break;
      }
      const FieldLayout& field = message.fields[found->second];
      if (member.value.is_null() && !takes_null(field)) continue;
      if (!given.emplace(found->second, &member.value).second)
        walk_.fail("the field " + quoted_excerpt(field.name) + " is given under both of its names");
      if (field.oneof && !set_in_oneof.emplace(*field.oneof, field.name).second) {
        walk_.fail("the fields " + quoted_excerpt(set_in_oneof[*field.oneof]) + " and " +
                   quoted_excerpt(field.name) + " are in one oneof");
      }
    }
    return given;
  }

  void write_unknown(const JsonValue& value) {
    const std::optional<std::string> bytes = base64_bytes(value);
    bool is_valid = bytes.has_value();
    for (std::string_view rest = is_valid ? *bytes : std::string_view(); is_valid && !rest.empty();)
      is_valid = take_field(rest).has_value();
    return is_valid ? walk_.put(*bytes) : walk_.reject(value, "a sequence of encoded fields in base64");
  }

  void write_any(const MessageLayout& any, const JsonValue& value) {
    const JsonValue& url = *value.find("@type");
    const auto found = any.packable->find(url.text().substr(url.text().rfind('/') + 1));
    if (found == any.packable->end()) return walk_.reject(url, "the URL of a message that the schema knows");
    JsonValue members = JsonValue::object();
    for (const JsonMember& member : value.members()) {
      if (member.key != "@type") members.set(member.key, member.value);
    }
    const bool has_own_form = found->second.form != JsonForm::object;
    if (has_own_form && (members.members().size() != 1 || members.find("value") == nullptr))
      return walk_.fail(R"(an Any with this type has only the members "@type" and "value")");
    write_single(any.fields[0], url);
    const std::size_t start = walk_.output().size();
    walk_.put(tag_bytes(any.fields[1].number, WireType::delimited));
    write_delimited([&] { write_message(found->second, has_own_form ? *members.find("value") : members); });
    // An empty message leaves only the tag and the length, and is the field's default.
    if (walk_.output().size() == start + 2) walk_.output().resize(start);
  }

  void write_mask(const MessageLayout& mask, const JsonValue& value) {
    if (value.text().find('_') != std::string::npos)
      return walk_.reject(value, "a list of paths in lowerCamelCase");
    for (const absl::string_view given : absl::StrSplit(value.text(), ',', absl::SkipEmpty())) {
      std::string path;
      for (const char letter : given) {
        if (absl::ascii_isupper(static_cast<unsigned char>(letter))) path += '_';
        path += absl::ascii_tolower(static_cast<unsigned char>(letter));
      }
      write_single(mask.fields[0], JsonValue::string(path));
    }
  }

  void write_time(const MessageLayout& message, const JsonValue& value) {
    const bool is_duration = message.form == JsonForm::duration;
    const std::optional<Moment> time =
        is_duration ? parse_duration(value.text()) : parse_moment(value.text(), TimeForm::instant);
    if (!time) {
      return walk_.reject(value, is_duration ? R"(a duration such as "1.5s")"
                                             : R"(a timestamp such as "2026-01-31T12:00:00Z")");
    }
    write_single(message.fields[0], JsonValue::integer(time->seconds));
    write_single(message.fields[1], JsonValue::integer(time->nanos));
  }

  void write_field(const FieldLayout& field, const JsonValue& value) {
    if (field.is_map) return write_map(field, value);
    if (field.label != Label::repeated) return write_single(field, value);
    if (!value.is_array()) return walk_.reject(value, "an array");
    const auto write_items = [&] {
      for (std::size_t index = 0; index < value.items().size() && walk_.ok(); ++index) {
        const ValueWalk::Step step(walk_, index);
        if (field.is_packed) {
          write_untagged(field, value.items()[index]);
        } else {
          write_single(field, value.items()[index]);
        }
      }
    };
    if (!field.is_packed || value.items().empty()) return write_items();
    walk_.put(tag_bytes(field.number, WireType::delimited));
    write_delimited(write_items);
  }

  void write_map(const FieldLayout& field, const JsonValue& value) {
    if (!value.is_object()) return walk_.reject(value, "an object");
    const FieldLayout& key = field.message->fields[0];
    for (const JsonMember& member : value.members()) {
      if (!walk_.ok()) return;
      const ValueWalk::Step step(walk_, member.key);
      const bool is_flag = key.type == FieldType::boolean && (member.key == "true" || member.key == "false");
      walk_.put(tag_bytes(field.number, WireType::delimited));
      write_delimited([&] {
        write_single(key, is_flag ? JsonValue::boolean(member.key == "true") : JsonValue::string(member.key));
        write_single(field.message->fields[1], member.value);
      });
    }
  }

  void write_single(const FieldLayout& field, const JsonValue& value) {
    const std::size_t start = walk_.output().size();
    walk_.put(tag_bytes(field.number, wire_type_of(field.type)));
    const std::size_t value_start = walk_.output().size();
    write_untagged(field, value);
    // The default of every scalar type is encoded as zeros.
    if (field.label == Label::none &&
        walk_.output().find_first_not_of('\0', value_start) == std::string::npos)
      walk_.output().resize(start);
  }

  void write_untagged(const FieldLayout& field, const JsonValue& value) {
    if (field.type == FieldType::group) {
      write_message(*field.message, value);
      return walk_.put(tag_bytes(field.number, WireType::group_end));
    }
    if (field.message != nullptr) return write_delimited([&] { write_message(*field.message, value); });
    if (field.type == FieldType::string) {
      if (!value.is_string()) return walk_.reject(value, "a string");
      return write_delimited([&] { walk_.put(value.text()); });
    }
    if (field.type == FieldType::bytes) {
      const std::optional<std::string> bytes = base64_bytes(value);
      if (!bytes) return walk_.reject(value, "bytes in base64");
      return write_delimited([&] { walk_.put(*bytes); });
    }
    write_number(field, value);
  }

  void write_number(const FieldLayout& field, const JsonValue& value) {
    const std::optional<std::uint64_t> bits = number_bits(field, value);
    if (!bits) {
      const Scalar* const scalar = scalar_of_descriptor_type(static_cast<std::uint64_t>(field.type));
      return walk_.reject(
          value, scalar == nullptr ? "a value of the enum" : "of the type " + std::string(scalar->name));
    }
    const WireType type = wire_type_of(field.type);
    walk_.put(type == WireType::varint ? varint_bytes(*bits)
                                       : little_endian_bytes(*bits, type == WireType::fixed32 ? 4 : 8));
  }

  ValueWalk walk_;
};

}  // namespace

StatusOr<std::string> encode_message(const MessageLayout& message, const JsonValue& value) {
  return MessageEncoder().run(message, value);
}

}  // namespace wt::registry::proto
