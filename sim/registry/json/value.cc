#include "sim/registry/json/value.h"

#include <algorithm>
#include <utility>

namespace wt::registry {
namespace {

// Up to this size, a scan of the members is faster than an index and needs no memory.
constexpr std::size_t kMaxScannedMembers = 8;

}  // namespace

JsonValue::JsonValue() = default;
JsonValue::JsonValue(const JsonValue& other) = default;
JsonValue::JsonValue(JsonValue&& other) noexcept = default;
JsonValue& JsonValue::operator=(const JsonValue& other) = default;
JsonValue& JsonValue::operator=(JsonValue&& other) noexcept = default;
JsonValue::~JsonValue() = default;

JsonValue JsonValue::boolean(bool value) {
  JsonValue result;
  result.data_.emplace<bool>(value);
  return result;
}

JsonValue JsonValue::integer(std::int64_t value) {
  return number(std::to_string(value));
}

JsonValue JsonValue::number(std::string_view text) {
  JsonValue result;
  result.data_.emplace<Number>().text = text;
  return result;
}

JsonValue JsonValue::string(std::string_view text) {
  JsonValue result;
  result.data_.emplace<std::string>(text);
  return result;
}

JsonValue JsonValue::array() {
  JsonValue result;
  result.data_.emplace<std::vector<JsonValue>>();
  return result;
}

JsonValue JsonValue::object() {
  JsonValue result;
  result.data_.emplace<Object>();
  return result;
}

bool JsonValue::is_integer() const {
  return is_number() && text().find_first_of(".eE") == std::string::npos;
}

bool JsonValue::is_true() const {
  return is_boolean() && std::get<bool>(data_);
}

const std::string& JsonValue::text() const {
  static const std::string no_text;
  if (is_number()) return std::get<Number>(data_).text;
  return is_string() ? std::get<std::string>(data_) : no_text;
}

std::optional<Decimal> JsonValue::to_decimal() const {
  return is_number() ? Decimal::parse(text()) : std::nullopt;
}

std::optional<std::int64_t> JsonValue::to_int64() const {
  const std::optional<Decimal> value = is_integer() ? to_decimal() : std::nullopt;
  return value ? value->to_int64() : std::nullopt;
}

std::span<const JsonValue> JsonValue::items() const {
  if (!is_array()) return {};
  return std::get<std::vector<JsonValue>>(data_);
}

std::span<const JsonMember> JsonValue::members() const {
  if (!is_object()) return {};
  return std::get<Object>(data_).members;
}

std::size_t JsonValue::Object::position_of(std::string_view key) const {
  if (!positions.empty()) {
    const auto found = positions.find(key);
    return found == positions.end() ? members.size() : found->second;
  }
  std::size_t position = 0;
  while (position < members.size() && members[position].key != key) ++position;
  return position;
}

const JsonValue* JsonValue::find(std::string_view key) const {
  const Object* contents = std::get_if<Object>(&data_);
  if (contents == nullptr) return nullptr;
  const std::size_t position = contents->position_of(key);
  return position < contents->members.size() ? &contents->members[position].value : nullptr;
}

JsonValue& JsonValue::push_back(JsonValue item) {
  std::get<std::vector<JsonValue>>(data_).push_back(std::move(item));
  return *this;
}

JsonValue& JsonValue::set(std::string_view key, JsonValue value) {
  Object& contents = std::get<Object>(data_);
  const std::size_t position = contents.position_of(key);
  if (position < contents.members.size()) {
    contents.members[position].value = std::move(value);
    return *this;
  }
  contents.members.push_back({std::string(key), std::move(value)});
  if (contents.members.size() > kMaxScannedMembers) {
    for (std::size_t next = contents.positions.size(); next < contents.members.size(); ++next) {
      contents.positions.emplace(contents.members[next].key, next);
    }
  }
  return *this;
}

bool JsonValue::operator==(const JsonValue& other) const {
  if (kind() != other.kind()) return false;
  if (is_number()) return text() == other.text() || to_decimal() == other.to_decimal();
  if (is_array())
    return std::equal(items().begin(), items().end(), other.items().begin(), other.items().end());
  if (!is_object()) return is_true() == other.is_true() && text() == other.text();
  if (members().size() != other.members().size()) return false;
  return std::all_of(members().begin(), members().end(), [&other](const JsonMember& member) {
    const JsonValue* theirs = other.find(member.key);
    return theirs != nullptr && member.value == *theirs;
  });
}

}  // namespace wt::registry
