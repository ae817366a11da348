#include "sim/cluster/commands/written_numbers.h"

#include <algorithm>

#include "sim/registry/json/value.h"

namespace wt::cluster::commands {
namespace {

bool has_floating_point(const json::value& value);

bool has_floating_point(const json::object& members) {
  return std::ranges::any_of(
      members, [](const json::key_value_pair& member) { return has_floating_point(member.value()); });
}

bool has_floating_point(const json::value& value) {
  if (value.is_object()) return has_floating_point(value.get_object());
  if (!value.is_array()) return value.is_double();
  return std::ranges::any_of(value.get_array(),
                             [](const json::value& item) { return has_floating_point(item); });
}

void restore_members(const Type& type, const registry::JsonValue& written, json::object& members);

// The request is not validated yet, so a value need not have its type.
void restore_value(const Type& type, const registry::JsonValue& written, json::value& value) {
  if (type.kind == Type::Kind::loose) {
    if (has_floating_point(value)) value = registry::print_json(written);
  } else if (type.kind == Type::Kind::optional || type.kind == Type::Kind::nullable) {
    restore_value(type.item(), written, value);
  } else if (type.kind == Type::Kind::list && value.is_array()) {
    const std::size_t count = std::min(value.get_array().size(), written.items().size());
    for (std::size_t i = 0; i < count; ++i)
      restore_value(type.item(), written.items()[i], value.get_array()[i]);
  } else if (value.is_object()) {
    restore_members(type, written, value.get_object());
  }
}

void restore_members(const Type& type, const registry::JsonValue& written, json::object& members) {
  for (json::key_value_pair& member : members) {
    const registry::JsonValue* const original = written.find(key_of(member));
    const Field* const field = type.field(key_of(member));
    if (original == nullptr) continue;
    if (type.kind == Type::Kind::map) restore_value(type.item(), *original, member.value());
    if (field != nullptr && field->expand == nullptr) restore_value(field->type(), *original, member.value());
  }
}

}  // namespace

void keep_numbers_as_written(const Type& type, std::string_view text, json::object& fields) {
  if (!has_floating_point(fields)) return;
  // A byte order mark may stand before the object.
  const StatusOr<registry::JsonValue> written =
      registry::parse_json(text.substr(std::min(text.find('{'), text.size())));
  if (written.ok()) restore_members(type, *written, fields);
}

}  // namespace wt::cluster::commands
