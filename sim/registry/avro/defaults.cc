#include "sim/registry/avro/defaults.h"

#include <algorithm>
#include <limits>
#include <string>

namespace wt::registry::avro {
namespace {

std::string_view take_digits(std::string_view& text) {
  const std::string_view digits = text.substr(0, text.find_first_not_of("0123456789"));
  text.remove_prefix(digits.size());
  return digits;
}

// Avro's Java decoder picks the branch of a union by this test, which every complex type passes.
bool may_hold(Kind kind, const JsonValue& value) {
  switch (kind) {
    case Kind::null:
      return value.is_null();
    case Kind::boolean:
      return value.is_boolean();
    case Kind::int32:
    case Kind::int64:
    case Kind::float32:
    case Kind::float64:
      return value.is_number();
    case Kind::bytes:
    case Kind::string:
    case Kind::fixed:
      return value.is_string();
    default:
      return true;
  }
}

template <class Predicate>
bool all_elements(const JsonValue& value, const Predicate& holds) {
  return std::ranges::all_of(value.items(), holds) &&
         std::ranges::all_of(value.members(), holds, &JsonMember::value);
}

}  // namespace

std::optional<JsonValue> read_floating_default(std::string_view text) {
  while (text.starts_with(' ')) text.remove_prefix(1);
  while (text.ends_with(' ')) text.remove_suffix(1);
  if (text.size() > kMaxJsonNumber_bytes / 2) return std::nullopt;
  std::string number = text.starts_with('-') ? "-" : "";
  if (text.starts_with('-') || text.starts_with('+')) text.remove_prefix(1);
  if (text == "NaN") return JsonValue::string(text);
  if (text == "Infinity") return JsonValue::string(number + "Infinity");
  if (!text.empty() && std::string_view("fFdD").find(text.back()) != std::string_view::npos)
    text.remove_suffix(1);
  std::string_view whole = take_digits(text);
  if (text.starts_with('.')) text.remove_prefix(1);
  const std::string_view fraction = take_digits(text);
  if (whole.empty() && fraction.empty()) return std::nullopt;
  if (!text.empty() && text.front() != 'e' && text.front() != 'E') return std::nullopt;
  while (whole.starts_with('0')) whole.remove_prefix(1);
  number += std::string(whole.empty() ? "0" : whole) + "." + std::string(fraction) + "0" + std::string(text);
  if (!Decimal::parse(number)) return std::nullopt;
  return JsonValue::number(number);
}

bool is_valid_default(const Definition& definition, std::span<const Progress> progress, TypeId id,
                      const JsonValue& value, Budget& budget) {
  const Budget::Level level(budget);
  if (budget.is_exhausted()) return false;
  if (!progress.empty() && progress[id] != Progress::complete)
    return progress[id] == Progress::only_named && value.is_object();
  const Type& type = definition[id];
  if (type.origin != nullptr) return is_valid_default(*type.origin, {}, type.origin_id, value, budget);
  const auto is_valid_element = [&](const JsonValue& element) {
    return is_valid_default(definition, progress, type.children.front(), element, budget);
  };
  switch (type.kind) {
    case Kind::int32: {
      const std::optional<std::int64_t> number = value.to_int64();
      return number && *number >= std::numeric_limits<std::int32_t>::min() &&
             *number <= std::numeric_limits<std::int32_t>::max();
    }
    case Kind::int64:
      return value.to_int64().has_value();
    case Kind::enumeration:
      return value.is_string();
    case Kind::array:
      return value.is_array() && all_elements(value, is_valid_element);
    case Kind::map:
      return value.is_object() && all_elements(value, is_valid_element);
    case Kind::union_of:
      return std::ranges::any_of(type.children, [&](TypeId branch) {
        return is_valid_default(definition, progress, branch, value, budget);
      });
    case Kind::record:
      return value.is_object() && budget.spend(type.fields.size()) &&
             std::ranges::all_of(type.fields, [&](const Field& field) {
               const JsonValue* given = value.find(field.name);
               if (given == nullptr) return field.default_value.has_value();
               return is_valid_default(definition, progress, field.type, *given, budget);
             });
    default:
      return may_hold(type.kind, value);
  }
}

bool is_usable_default(const Definition& definition, TypeId id, const JsonValue& value, Budget& budget) {
  const Budget::Level level(budget);
  if (budget.is_exhausted()) return false;
  const Type& type = definition[id];
  switch (type.kind) {
    case Kind::float32:
    case Kind::float64:
      return value.is_number() || value.is_string();  // A string stands for NaN or an infinity.
    case Kind::enumeration:
      return value.is_string() && type.positions.contains(value.text());
    case Kind::array:
    case Kind::map:
      return all_elements(value, [&](const JsonValue& element) {
        return is_usable_default(definition, type.children.front(), element, budget);
      });
    case Kind::union_of: {
      budget.spend(type.children.size());
      const auto chosen = std::ranges::find_if(
          type.children, [&](TypeId branch) { return may_hold(definition[branch].kind, value); });
      return chosen != type.children.end() && is_usable_default(definition, *chosen, value, budget);
    }
    case Kind::record:
      return std::ranges::all_of(type.fields, [&](const Field& field) {
        const JsonValue* given = value.find(field.name);
        if (given == nullptr && field.default_value) given = &*field.default_value;
        return given != nullptr && is_usable_default(definition, field.type, *given, budget);
      });
    default:
      return may_hold(type.kind, value);
  }
}

}  // namespace wt::registry::avro
