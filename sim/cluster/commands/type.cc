#include "sim/cluster/commands/type.h"

#include <algorithm>

namespace wt::cluster::commands {
namespace {

using Kind = Type::Kind;

constexpr std::int64_t kInt64Max = std::numeric_limits<std::int64_t>::max();

// The way from a request to one of its values. It is only turned into text for an error message.
struct Path {
  const Path* parent = nullptr;
  std::string_view name;  // It is empty for an item of a list.
  std::size_t index = 0;
};

std::string path_text(const Path& path) {
  const std::string before = path.parent == nullptr ? "" : path_text(*path.parent);
  if (path.name.empty()) return before + "[" + std::to_string(path.index) + "]";
  return before + (before.empty() ? "" : ".") + std::string(path.name);
}

Status wrong_field(const Path& path, const std::string& problem) {
  return make_status(StatusCode::kInvalidArgument, "The field '" + path_text(path) + "' " + problem + ".");
}

std::string joined(const std::vector<std::string_view>& names) {
  std::string text;
  for (const std::string_view name : names) text += (text.empty() ? "" : ", ") + std::string(name);
  return text;
}

Status unknown_field(const Type& type, const Path& path) {
  std::vector<std::string_view> names;
  names.reserve(type.fields.size());
  for (const Field& field : type.fields) names.push_back(field.name);
  const std::string known = names.empty() ? "No field is expected." : "The fields are " + joined(names) + ".";
  return make_status(StatusCode::kInvalidArgument,
                     "There is no field '" + path_text(path) + "' here. " + known);
}

Status missing_field(const Type& type, const Field& field, const Path& path) {
  for (const Field& other : type.fields) {
    if (other.replaces == field.name)
      return wrong_field(path, "or '" + std::string(other.name) + "' is missing");
  }
  return wrong_field(path, "is missing");
}

// Every reader below only validates when `out` is null.
template <class Value>
Status store(void* out, Value value) {
  if (out != nullptr) *static_cast<Value*>(out) = std::move(value);
  return ok_status();
}

template <class Number>
Status read_number(const Field& field, const json::value& from, const Path& path, void* out) {
  if (!from.is_int64() && !from.is_uint64()) return wrong_field(path, "must be a whole number");
  // Boost.JSON only calls a number unsigned when a signed one cannot hold it. Such a number saturates.
  const std::int64_t number =
      from.is_int64() ? from.get_int64()
                      : static_cast<std::int64_t>(std::min<std::uint64_t>(from.get_uint64(), kInt64Max));
  const auto low = std::max<std::int64_t>(field.low, std::numeric_limits<Number>::min());
  const auto high = std::min<std::int64_t>(field.high, std::numeric_limits<Number>::max());
  if (number >= low && number <= high) return store(out, static_cast<Number>(number));
  if (high == kInt64Max) return wrong_field(path, "must be at least " + std::to_string(low));
  return wrong_field(path, "must be between " + std::to_string(low) + " and " + std::to_string(high));
}

Status check_length(const Field& field, std::size_t length, const Path& path) {
  const auto count = static_cast<std::int64_t>(length);
  if (count < field.low) return wrong_field(path, "is empty");
  if (count > field.high)
    return wrong_field(path, "may have at most " + std::to_string(field.high) + " items");
  return ok_status();
}

Status read_text(const Field& field, const json::value& from, const Path& path, void* out) {
  if (!from.is_string()) return wrong_field(path, "must be a string");
  const std::string_view text = view(from.get_string());
  if (Status fits = check_length(field, text.size(), path); !fits.ok()) return fits;
  if (!field.choices.empty() && std::ranges::find(field.choices, text) == field.choices.end())
    return wrong_field(path, "must be one of " + joined(field.choices));
  return store(out, std::string(text));
}

Status read_object(const Type& type, const json::object& from, const Path* parent, void* out);
Status read_value(const Type& type, const Field& field, const json::value& from, const Path& path, void* out);

// The limits of a field bound the length of its list or map, and do not apply to the items.
Status read_item(const Type& container, const json::value& from, const Path& path, void* out) {
  return read_value(container.item(), Field(), from, path,
                    out == nullptr ? nullptr : container.add(out, path.name));
}

Status read_list(const Type& type, const Field& field, const json::value& from, const Path& path, void* out) {
  if (!from.is_array()) return wrong_field(path, "must be a list");
  const json::array& items = from.get_array();
  Status status = check_length(field, items.size(), path);
  for (std::size_t i = 0; status.ok() && i < items.size(); ++i)
    status = read_item(type, items[i], Path{&path, {}, i}, out);
  return status;
}

Status read_map(const Type& type, const Field& field, const json::value& from, const Path& path, void* out) {
  if (!from.is_object()) return wrong_field(path, "must be an object");
  for (const auto& entry : from.get_object()) {
    if (Status status = read_item(type, entry.value(), Path{&path, key_of(entry)}, out); !status.ok())
      return status;
  }
  return check_length(field, from.get_object().size(), path);
}

Status read_value(const Type& type, const Field& field, const json::value& from, const Path& path,
                  void* out) {
  switch (type.kind) {
    case Kind::boolean:
      return from.is_bool() ? store(out, from.get_bool()) : wrong_field(path, "must be true or false");
    case Kind::int32:
      return read_number<std::int32_t>(field, from, path, out);
    case Kind::int64:
      return read_number<std::int64_t>(field, from, path, out);
    case Kind::decimal:
      return from.is_number() ? ok_status() : wrong_field(path, "must be a number");
    case Kind::text:
      return read_text(field, from, path, out);
    case Kind::loose:
      return store(out, Loose{from});
    case Kind::json:
      return store(out, Json{from});
    case Kind::nullable:
    case Kind::optional:
      if (type.kind == Kind::nullable && from.is_null()) return ok_status();
      return read_value(type.item(), field, from, path, out == nullptr ? nullptr : type.add(out, {}));
    case Kind::list:
      return read_list(type, field, from, path, out);
    case Kind::map:
      return read_map(type, field, from, path, out);
    case Kind::object:
      break;
  }
  return from.is_object() ? read_object(type, from.get_object(), &path, out)
                          : wrong_field(path, "must be an object");
}

Status read_object(const Type& type, const json::object& from, const Path* parent, void* out) {
  for (const auto& given : from) {
    const Path path{parent, key_of(given)};
    const Field* const field = type.field(path.name);
    if (field == nullptr || field->expand != nullptr) return unknown_field(type, path);
    void* const member = out == nullptr ? nullptr : static_cast<char*>(out) + field->offset_bytes;
    if (Status status = read_value(field->type(), *field, given.value(), path, member); !status.ok())
      return status;
  }
  for (const Field& field : type.fields) {
    if (field.is_required && !from.contains(json_view(field.name)))
      return missing_field(type, field, Path{parent, field.name});
  }
  return ok_status();
}

json::object write_object(const Type& type, const void* from) {
  json::object out;
  out.reserve(type.fields.size());
  for (const Field& field : type.fields) {
    if (field.expand != nullptr) continue;
    const Type& member_type = field.type();
    const void* const member = static_cast<const char*>(from) + field.offset_bytes;
    if (member_type.kind == Kind::optional && member_type.size(member) == 0) continue;
    out.emplace(json_view(field.name), write(member_type, member));
  }
  return out;
}

// Returns the fields that one member of a request sets: itself, or what it is a shorthand for.
StatusOr<json::object> expand_field(const Type& type, const json::key_value_pair& given) {
  json::object fields;
  const Field* const field = type.field(key_of(given));
  if (field == nullptr || field->expand == nullptr) {
    fields.emplace(given.key(), given.value());
    return fields;
  }
  Status status = read_value(field->type(), *field, given.value(), Path{nullptr, field->name}, nullptr);
  if (status.ok()) status = field->expand(given.value(), fields);
  if (!status.ok()) return status;
  return fields;
}

}  // namespace

std::string Loose::text() const {
  return value.is_string() ? std::string(view(value.get_string())) : json::serialize(value);
}

Field& Field::required() {
  is_required = true;
  default_value = nullptr;
  return *this;
}

Field& Field::between(std::int64_t lowest, std::int64_t highest) {
  low = lowest;
  high = highest;
  return *this;
}

Field& Field::one_of(std::vector<std::string_view> names) {
  choices = std::move(names);
  return *this;
}

Field& Field::in_scenarios(std::string_view its_name, std::string_view its_type) {
  scenario_name = its_name;
  scenario_type = its_type;
  return *this;
}

const Field* Type::field(std::string_view field_name) const {
  const auto found = std::ranges::find(fields, field_name, &Field::name);
  return found == fields.end() ? nullptr : &*found;
}

Field& Table::add(std::string_view field_name, TypeOf type, const void* member,
                  std::string_view description) {
  Field& added = type_.fields.emplace_back();
  added.name = field_name;
  added.description = description;
  added.type = type;
  if (member == nullptr) return added;
  added.offset_bytes = static_cast<const char*>(member) - prototype_;
  if (type().kind <= Kind::text) added.default_value = write(type(), member);
  return added;
}

Type detail::scalar(Type::Kind kind) {
  Type made;
  made.kind = kind;
  return made;
}

Status read(const Type& type, const json::object& from, void* out) {
  return read_object(type, from, nullptr, out);
}

Status validate(const Type& type, const json::object& from) {
  return read_object(type, from, nullptr, nullptr);
}

json::value write(const Type& type, const void* from) {
  switch (type.kind) {
    case Kind::boolean:
      return *static_cast<const bool*>(from);
    case Kind::int32:
      return *static_cast<const std::int32_t*>(from);
    case Kind::int64:
      return *static_cast<const std::int64_t*>(from);
    case Kind::decimal:
      return nullptr;
    case Kind::text:
      return json_view(*static_cast<const std::string*>(from));
    case Kind::loose:
      return static_cast<const Loose*>(from)->value;
    case Kind::json:
      return static_cast<const Json*>(from)->value;
    case Kind::optional:
    case Kind::nullable:
      return type.size(from) == 0 ? json::value() : write(type.item(), type.at(from, 0).second);
    case Kind::list: {
      json::array items;
      items.reserve(type.size(from));
      for (std::size_t i = 0; i < type.size(from); ++i)
        items.push_back(write(type.item(), type.at(from, i).second));
      return items;
    }
    case Kind::map: {
      json::object entries;
      for (std::size_t i = 0; i < type.size(from); ++i) {
        const auto [key, item] = type.at(from, i);
        entries[json_view(key)] = write(type.item(), item);
      }
      return entries;
    }
    case Kind::object:
      break;
  }
  return write_object(type, from);
}

StatusOr<json::object> expand_shorthands(const Type& type, const json::object& from) {
  const auto is_given_shorthand = [&from](const Field& field) {
    return field.expand != nullptr && from.contains(json_view(field.name));
  };
  if (std::ranges::none_of(type.fields, is_given_shorthand)) return from;
  json::object out;
  json::object origins;
  for (const auto& given : from) {
    StatusOr<json::object> fields = expand_field(type, given);
    if (!fields.ok()) return fields;
    for (auto& field : *fields) {
      const auto [origin, is_first] = origins.emplace(field.key(), given.key());
      const bool repeats_field = !is_first && (field.key() == given.key() || origin->value() == field.key());
      if (repeats_field && out.at(field.key()).is_null()) out[field.key()] = field.value();
      if (repeats_field && (field.value().is_null() || out.at(field.key()) == field.value())) continue;
      if (!is_first) {
        return make_status(StatusCode::kInvalidArgument,
                           "The fields '" + std::string(view(origin->value().get_string())) + "' and '" +
                               std::string(key_of(given)) + "' exclude each other.");
      }
      out.emplace(field.key(), std::move(field.value()));
    }
  }
  return out;
}

}  // namespace wt::cluster::commands
