#include "sim/formats/json/json_reader.h"

#include <algorithm>
#include <boost/json.hpp>
#include <charconv>

namespace wt::json_text {
namespace {

namespace json = boost::json;

std::optional<json::value> parse(std::string_view text) {
  boost::system::error_code error;
  json::value value = json::parse({text.data(), text.size()}, error);
  if (error) return std::nullopt;
  return value;
}

std::string text_of(const json::value& value) {
  if (value.is_null()) return {};
  if (value.is_string()) return std::string(value.get_string().data(), value.get_string().size());
  return json::serialize(value);
}

}  // namespace

std::optional<Object> read_object(std::string_view text) {
  const std::optional<json::value> value = parse(text);
  if (!value || !value->is_object()) return std::nullopt;
  Object object;
  for (const auto& [name, member] : value->get_object()) {
    if (!member.is_null()) object[std::string(name.data(), name.size())] = text_of(member);
  }
  return object;
}

std::optional<std::vector<std::string>> read_list(std::string_view text) {
  const std::optional<json::value> value = parse(text);
  if (!value || !value->is_array()) return std::nullopt;
  std::vector<std::string> list;
  for (const json::value& item : value->get_array()) list.push_back(text_of(item));
  return list;
}

std::optional<std::string> read_value(std::string_view text) {
  if (text.find_first_not_of(" \t\r\n") == std::string_view::npos) return std::string();
  const std::optional<json::value> value = parse(text);
  if (!value) return std::nullopt;
  return text_of(*value);
}

std::optional<std::int64_t> to_number(std::string_view value) {
  // The parser writes every fraction with an exponent, so 60.0 arrives as "6E1".
  if (const std::size_t mark = value.find('E'); mark != std::string_view::npos) {
    constexpr int kMostDigits = 19;
    int exponent = 0;
    const auto [last, failure] =
        std::from_chars(value.data() + mark + 1, value.data() + value.size(), exponent);
    const std::string_view mantissa = value.substr(0, mark);
    if (failure != std::errc() || last != value.data() + value.size() || exponent > kMostDigits ||
        !to_number(mantissa))
      return std::nullopt;
    if (exponent < 0) return 0;
    const std::size_t point = std::min(mantissa.find('.'), mantissa.size());
    std::string fraction(mantissa.substr(std::min(point + 1, mantissa.size())));
    fraction.resize(static_cast<std::size_t>(exponent), '0');
    if (fraction.find_first_not_of("0123456789") != std::string::npos) return std::nullopt;
    return to_number(std::string(mantissa.substr(0, point)) + fraction);
  }
  std::int64_t number = 0;
  const auto [end, error] = std::from_chars(value.data(), value.data() + value.size(), number);
  if (error != std::errc()) return std::nullopt;
  if (end != value.data() + value.size() && *end != '.') return std::nullopt;
  return number;
}

}  // namespace wt::json_text
