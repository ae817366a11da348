// Lenient reading of JSON that Wavetank has written itself: a member that is missing or has another type
// counts as absent. Input from users needs errors, which cluster::Fields and commands::Table give.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "sim/cluster/json_fields.h"

namespace wt::harness::json_access {

// Takes an object or any value without copying it.
class Members {
 public:
  Members(const boost::json::object& object) : object_(&object) {}
  Members(const boost::json::value& value) : object_(value.if_object()) {}

  const boost::json::value* find(std::string_view name) const {
    return object_ == nullptr ? nullptr : object_->if_contains(cluster::json_view(name));
  }

 private:
  const boost::json::object* object_;
};

// Returns null for text that is not JSON.
boost::json::value parse_or_null(const std::string& text);

// Returns null for an absent member.
const boost::json::value& member(Members from, std::string_view name);
const boost::json::array& items(const boost::json::value& array);

std::optional<std::string> optional_text(const boost::json::value& value);
std::string text_of(const boost::json::value& value);
std::string text_at(Members from, std::string_view name);
std::vector<std::string> texts_at(Members from, std::string_view name);
// Bytes that are not UTF-8 come in the member NAME_base64.
std::optional<std::string> bytes_at(Members from, std::string_view name);
bool flag_at(Members from, std::string_view name);

// Returns nothing for a fraction, and for an integer that does not fit.
template <class Number = std::int64_t>
std::optional<Number> optional_number(const boost::json::value& value) {
  if (!value.is_int64() && !value.is_uint64()) return std::nullopt;
  boost::system::error_code error;
  const auto number = value.to_number<Number>(error);
  return error ? std::nullopt : std::optional(number);
}

template <class Number = std::int64_t>
Number number_at(Members from, std::string_view name, std::type_identity_t<Number> otherwise = 0) {
  return optional_number<Number>(member(from, name)).value_or(otherwise);
}

}  // namespace wt::harness::json_access
