// Prints JSON byte for byte as Jackson does, because a schema's identity is its stored text.
#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "sim/registry/json/value.h"

namespace wt::registry {
namespace {

void append_json_string(std::string_view text, std::string& out) {
  constexpr std::string_view kEscaped = "\"\\\b\t\n\f\r";
  constexpr std::string_view kEscapes = "\"\\btnfr";
  constexpr std::string_view kHexDigits = "0123456789ABCDEF";
  out += '"';
  for (const char character : text) {
    const auto byte = static_cast<unsigned char>(character);
    if (byte >= 0x20 && character != '"' && character != '\\') {
      out += character;
    } else if (const std::size_t escape = kEscaped.find(character); escape != std::string_view::npos) {
      out += '\\';
      out += kEscapes[escape];
    } else {
      out += "\\u00";
      out += kHexDigits[byte / 16];
      out += kHexDigits[byte % 16];
    }
  }
  out += '"';
}

std::string styled_number(const JsonValue& number, JsonNumbers style) {
  const std::optional<Decimal> value = number.to_decimal();
  if (style == JsonNumbers::as_written || !value) return number.text();
  if (style == JsonNumbers::canonical) return value->canonical_text();
  return style == JsonNumbers::java_double && !number.is_integer() ? value->double_text()
                                                                   : value->big_decimal_text();
}

// UTF-16 sorts as UTF-8 does, except that U+E000 to U+FFFF come after the characters that need surrogates.
int utf16_rank(char character) {
  const auto byte = static_cast<unsigned char>(character);
  return byte == 0xEE || byte == 0xEF ? byte + 0x100 : byte;
}

bool has_earlier_key(const JsonMember* left, const JsonMember* right) {
  return std::lexicographical_compare(left->key.begin(), left->key.end(), right->key.begin(),
                                      right->key.end(),
                                      [](char a, char b) { return utf16_rank(a) < utf16_rank(b); });
}

void append_json_value(const JsonValue& value, const JsonPrintOptions& options, std::string& out);

void append_json_object(const JsonValue& object, const JsonPrintOptions& options, std::string& out) {
  std::vector<const JsonMember*> members;
  members.reserve(object.members().size());
  for (const JsonMember& member : object.members()) members.push_back(&member);
  if (options.sort_keys) std::stable_sort(members.begin(), members.end(), has_earlier_key);
  out += '{';
  for (const JsonMember* member : members) {
    if (member != members.front()) out += ',';
    append_json_string(member->key, out);
    out += ':';
    append_json_value(member->value, options, out);
  }
  out += '}';
}

void append_json_value(const JsonValue& value, const JsonPrintOptions& options, std::string& out) {
  switch (value.kind()) {
    case JsonValue::Kind::null:
      out += "null";
      break;
    case JsonValue::Kind::boolean:
      out += value.is_true() ? "true" : "false";
      break;
    case JsonValue::Kind::number:
      out += styled_number(value, options.numbers);
      break;
    case JsonValue::Kind::string:
      append_json_string(value.text(), out);
      break;
    case JsonValue::Kind::array:
      out += '[';
      for (const JsonValue& item : value.items()) {
        if (&item != value.items().data()) out += ',';
        append_json_value(item, options, out);
      }
      out += ']';
      break;
    case JsonValue::Kind::object:
      append_json_object(value, options, out);
      break;
  }
}

}  // namespace

std::string print_json(const JsonValue& value, const JsonPrintOptions& options) {
  std::string out;
  append_json_value(value, options, out);
  return out;
}

std::string quote_json(std::string_view text) {
  std::string out;
  append_json_string(text, out);
  return out;
}

}  // namespace wt::registry
