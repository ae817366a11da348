#include "sim/config/values.h"

#include <algorithm>
#include <charconv>
#include <cmath>  // float-ok: Some configs are doubles.
#include <limits>
#include <set>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/charconv.h"
#include "absl/strings/match.h"
#include "absl/strings/str_join.h"

namespace wt::config {
namespace {

std::string_view trimmed(std::string_view text) {
  const absl::string_view rest = absl::StripAsciiWhitespace(absl::string_view(text.data(), text.size()));
  return {rest.data(), rest.size()};
}

KafkaError invalid_value(const Def& def, std::string_view value, const std::string& why) {
  return KafkaError(ErrorCode::kInvalidConfig, "Invalid value " + std::string(value) + " for configuration " +
                                                   std::string(def.name) + ": " + why);
}

KafkaError check_whole(const Def& def, std::string_view value, const std::string& type_name) {
  const std::optional<std::int64_t> number = parse_number(def, value);
  if (!number) return invalid_value(def, value, "Not a number of type " + type_name);
  const std::string shown = std::to_string(*number);
  if ((def.rule == Rule::at_least || def.rule == Rule::between) && *number < def.low)
    return invalid_value(def, shown, "Value must be at least " + std::to_string(def.low));
  if (def.rule == Rule::between && *number > def.high)
    return invalid_value(def, shown, "Value must be no more than " + std::to_string(def.high));
  if (def.rule == Rule::gzip_level && *number != -1 && (*number < 1 || *number > 9))
    return invalid_value(def, shown, "Value must be between 1 and 9 or equal to -1");
  return {};
}

using Double = double;  // float-ok: The value of the config is one, and nothing is computed with it.

// Prints as Java's Double.toString() does.
std::string double_text(Double number) {
  if (std::isnan(number)) return "NaN";
  if (std::isinf(number)) return number < 0 ? "-Infinity" : "Infinity";
  const Double size = number < 0 ? -number : number;
  const bool is_plain = size == 0 || (size * 1000 >= 1 && size < 10'000'000);
  char buffer[40];
  const auto result = std::to_chars(buffer, buffer + sizeof(buffer), number,
                                    is_plain ? std::chars_format::fixed : std::chars_format::scientific);
  const std::string_view text(buffer, result.ptr);
  std::string digits(text.substr(0, text.find('e')));
  if (digits.find('.') == std::string::npos) digits += ".0";
  if (is_plain) return digits;
  return digits + "E" + std::to_string(parse_whole(text.substr(text.find('e') + 1)).value_or(0));
}

// Accepts what Java's Double.parseDouble() accepts.
std::optional<Double> parse_double(std::string_view text) {
  using Limits = std::numeric_limits<Double>;
  const bool is_negative = text.starts_with('-');
  if (is_negative || text.starts_with('+')) text.remove_prefix(1);
  if (text == "NaN") return Limits::quiet_NaN();
  if (text == "Infinity") return is_negative ? -Limits::infinity() : Limits::infinity();
  if (text.empty() || std::string_view("0123456789.").find(text.front()) == std::string_view::npos)
    return std::nullopt;
  if (std::string_view("fFdD").find(text.back()) != std::string_view::npos) text.remove_suffix(1);
  const bool is_hex = text.starts_with("0x") || text.starts_with("0X");
  if (is_hex && text.find_first_of("pP") == std::string_view::npos) return std::nullopt;
  // Not every standard library parses a double. Abseil does, also after "0x".
  Double number = 0;
  const auto result = absl::from_chars(text.data(), text.data() + text.size(), number);
  if (result.ec == std::errc::invalid_argument || result.ptr != text.data() + text.size())
    return std::nullopt;
  if (result.ec != std::errc() && number > 1) number = Limits::infinity();
  return is_negative ? -number : number;
}

KafkaError check_double(const Def& def, std::string_view value) {
  const std::optional<Double> number = parse_double(value);
  if (!number) return invalid_value(def, value, "Not a number of type DOUBLE");
  if (def.rule != Rule::between) return {};
  if (*number < static_cast<Double>(def.low))
    return invalid_value(def, double_text(*number), "Value must be at least " + std::to_string(def.low));
  if (*number > static_cast<Double>(def.high))
    return invalid_value(def, double_text(*number), "Value must be no more than " + std::to_string(def.high));
  return {};
}

// The form is "partition:broker".
bool is_throttled_replica(std::string_view text) {
  const std::size_t colon = text.find(':');
  const auto digits = [](std::string_view part) {
    return !part.empty() && part.find_first_not_of("0123456789") == std::string_view::npos;
  };
  return colon != std::string_view::npos && digits(text.substr(0, colon)) && digits(text.substr(colon + 1));
}

KafkaError check_throttled(const Def& def, const std::vector<std::string>& items) {
  if (items.size() == 1 && items.front() == "*") return {};
  const auto is_valid = [](const std::string& item) { return item.empty() || is_throttled_replica(item); };
  if (std::ranges::all_of(items, is_valid)) return {};
  return invalid_value(def, "[" + absl::StrJoin(items, ", ") + "]",
                       std::string(def.name) +
                           " must be the literal '*' or a list of replicas in the following format: "
                           "[partitionId]:[brokerId],[partitionId]:[brokerId],...");
}

KafkaError check_list(const Def& def, std::string_view value) {
  const std::vector<std::string> items = split_list(value);
  const auto refusal = [&def](const char* why) {
    return KafkaError(ErrorCode::kInvalidConfig, "Configuration '" + std::string(def.name) + "' " + why);
  };
  if (def.rule == Rule::any_items) return {};
  if (def.rule == Rule::throttled_replicas) return check_throttled(def, items);
  if (def.rule == Rule::not_empty && items.empty())
    return refusal("must not be empty. Valid values include: any non-empty value");
  if (std::count(items.begin(), items.end(), "") > 0) return refusal("values must not be empty.");
  for (const std::string& item : items) {
    if (def.rule == Rule::list_of && !list_contains(def.allowed_values, item))
      return invalid_value(def, item, "String must be one of: " + std::string(def.allowed_values));
  }
  return {};
}

KafkaError check_string(const Def& def, std::string_view value) {
  const std::string allowed(def.allowed_values);
  if (def.rule == Rule::one_of && !list_contains(allowed, value))
    return invalid_value(def, value, "String must be one of: " + allowed);
  if (def.rule == Rule::one_of_any_case && !list_contains(allowed, absl::AsciiStrToUpper(std::string(value))))
    return invalid_value(def, value, "String must be one of (case insensitive): " + allowed);
  if (def.rule == Rule::not_empty && value.empty())
    return invalid_value(def, value, "String must be non-empty");
  return {};
}

}  // namespace

std::vector<std::string> split_list(std::string_view text) {
  std::vector<std::string> items;
  text = trimmed(text);
  if (text.empty()) return items;
  for (;;) {
    const std::size_t comma = text.find(',');
    items.emplace_back(trimmed(text.substr(0, comma)));
    if (comma == std::string_view::npos) return items;
    text.remove_prefix(comma + 1);
  }
}

bool list_contains(std::string_view list, std::string_view item) {
  while (!list.empty()) {
    const std::size_t comma = list.find(',');
    if (trimmed(list.substr(0, comma)) == item) return true;
    if (comma == std::string_view::npos) return false;
    list.remove_prefix(comma + 1);
  }
  return false;
}

bool equals_ignoring_case(std::string_view one, std::string_view other) {
  return absl::EqualsIgnoreCase({one.data(), one.size()}, {other.data(), other.size()});
}

std::optional<std::int64_t> parse_whole(std::string_view text) {
  text = trimmed(text);
  if (text.starts_with('+') && !text.starts_with("+-")) text.remove_prefix(1);
  std::int64_t number = 0;
  const auto result = std::from_chars(text.data(), text.data() + text.size(), number);
  if (result.ec != std::errc() || result.ptr != text.data() + text.size()) return std::nullopt;
  return number;
}

std::optional<std::int64_t> parse_number(const Def& def, std::string_view text) {
  if (def.type == Type::boolean) {
    if (equals_ignoring_case(trimmed(text), "true")) return 1;
    if (equals_ignoring_case(trimmed(text), "false")) return 0;
    return std::nullopt;
  }
  const std::optional<std::int64_t> number = parse_whole(text);
  if (!number || def.type == Type::long_integer) return number;
  const bool fits = (def.type == Type::integer && std::in_range<std::int32_t>(*number)) ||
                    (def.type == Type::short_integer && std::in_range<std::int16_t>(*number));
  return fits ? number : std::nullopt;
}

KafkaError validate_value(const Def& def, std::string_view value) {
  value = trimmed(value);
  switch (def.type) {
    case Type::boolean:
      if (parse_number(def, value)) return {};
      return invalid_value(def, value, "Expected value to be either true or false");
    case Type::integer:
      return check_whole(def, value, "INT");
    case Type::short_integer:
      return check_whole(def, value, "SHORT");
    case Type::long_integer:
      return check_whole(def, value, "LONG");
    case Type::floating:
      return check_double(def, value);
    case Type::list:
      return check_list(def, value);
    case Type::string:
      return check_string(def, value);
    case Type::class_name:
    case Type::password:
    case Type::unknown:
      break;
  }
  return {};
}

std::string normalized_value(const Def& def, std::string_view value) {
  value = trimmed(value);
  if (!validate_value(def, value).ok()) return std::string(value);
  if (def.type == Type::boolean) return parse_number(def, value) == 1 ? "true" : "false";
  if (def.type == Type::floating) return double_text(*parse_double(value));
  if (const std::optional<std::int64_t> number = parse_number(def, value)) return std::to_string(*number);
  if (def.type != Type::list) return std::string(value);
  std::vector<std::string> items;
  std::set<std::string> seen;
  for (std::string& item : split_list(value)) {
    if (seen.insert(item).second) items.push_back(std::move(item));
  }
  return absl::StrJoin(items, ",");
}

}  // namespace wt::config
