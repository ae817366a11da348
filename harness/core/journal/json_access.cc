#include "harness/core/journal/json_access.h"

#include <absl/strings/escaping.h>

namespace wt::harness::json_access {

boost::json::value parse_or_null(const std::string& text) {
  boost::system::error_code error;
  return boost::json::parse(text, error);
}

const boost::json::value& member(Members from, std::string_view name) {
  static const boost::json::value kNull;
  const boost::json::value* const found = from.find(name);
  return found == nullptr ? kNull : *found;
}

const boost::json::array& items(const boost::json::value& array) {
  static const boost::json::array kEmpty;
  return array.is_array() ? array.get_array() : kEmpty;
}

std::optional<std::string> optional_text(const boost::json::value& value) {
  if (!value.is_string()) return std::nullopt;
  return std::string(cluster::view(value.get_string()));
}

std::string text_of(const boost::json::value& value) {
  return optional_text(value).value_or("");
}

std::string text_at(Members from, std::string_view name) {
  return text_of(member(from, name));
}

std::vector<std::string> texts_at(Members from, std::string_view name) {
  std::vector<std::string> texts;
  for (const boost::json::value& item : items(member(from, name))) texts.push_back(text_of(item));
  return texts;
}

std::optional<std::string> bytes_at(Members from, std::string_view name) {
  const std::optional<std::string> encoded = optional_text(member(from, std::string(name) + "_base64"));
  std::string bytes;
  if (encoded && absl::Base64Unescape(*encoded, &bytes)) return bytes;
  return optional_text(member(from, name));
}

bool flag_at(Members from, std::string_view name) {
  const boost::json::value& value = member(from, name);
  return value.is_bool() && value.get_bool();
}

}  // namespace wt::harness::json_access
