// The types of control commands: plain structs that describe their own fields.
//
//   struct Member {
//     std::string group;
//     void describe(Table& table) {
//       table.name("Member");
//       table.field("group", group, "The id of the group.").required();
//     }
//   };
//
// Reading JSON, validation, writing JSON and the OpenAPI document all follow that description. A member's
// initial value is the field's default, and a std::optional member is left out of the JSON while it is empty.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/cluster/json_fields.h"

namespace wt::cluster::commands {

// A JSON object with any keys. The entries keep their order, because the order reaches the trace.
template <class Value>
struct Map {
  std::vector<std::pair<std::string, Value>> entries;
};

// A value that is written as null while it is empty.
template <class Value>
struct Nullable {
  std::optional<Value> value;
};

// A field that typed interfaces offer as a string, and that takes any JSON value as well.
struct Loose {
  json::value value;
  // Returns a string without its quotes, and any other value as JSON text.
  std::string text() const;
};

// Any JSON value.
struct Json {
  json::value value;
};

// A number with a fraction. The simulation has no floating point, so only a shorthand can have this type.
struct Decimal {};

struct Type;
using TypeOf = const Type& (*)();

// Rewrites the value of a shorthand into the fields that it stands for.
using Expand = Status (*)(const json::value& value, json::object& fields);

struct Field {
  std::string_view name;
  std::string_view description;
  TypeOf type = nullptr;
  std::ptrdiff_t offset_bytes = 0;
  bool is_required = false;
  // These bound a number, or the length of a string or a list.
  std::int64_t low = std::numeric_limits<std::int64_t>::min();
  std::int64_t high = std::numeric_limits<std::int64_t>::max();
  std::vector<std::string_view> choices;
  json::value default_value;  // It is null for a field without a default.

  // A shorthand is another way to give the field `replaces`. It has no member, and no recording holds it.
  Expand expand = nullptr;
  std::string_view replaces;

  // Scenario files use these where they differ from the name and the type in JSON.
  std::string_view scenario_name;
  std::string_view scenario_type;

  Field& required();
  Field& between(std::int64_t lowest, std::int64_t highest);
  Field& at_least(std::int64_t lowest) { return between(lowest, high); }
  Field& not_empty() { return at_least(1); }
  Field& one_of(std::vector<std::string_view> names);
  Field& in_scenarios(std::string_view its_name, std::string_view its_type = {});
};

struct Type {
  enum class Kind : std::uint8_t {
    boolean,
    int32,
    int64,
    decimal,
    text,
    loose,
    json,
    optional,
    nullable,
    list,
    map,
    object,
  };
  Kind kind = Kind::object;

  // These belong to an object.
  std::string_view name;
  std::vector<Field> fields;

  // These belong to the kinds that hold other values. Only a map has keys.
  TypeOf item = nullptr;
  void* (*add)(void* container, std::string_view key) = nullptr;
  std::size_t (*size)(const void* container) = nullptr;
  std::pair<std::string_view, const void*> (*at)(const void* container, std::size_t index) = nullptr;

  const Field* field(std::string_view field_name) const;
};

template <class Value>
const Type& type_of();

// Collects the description that a struct gives of itself.
class Table {
 public:
  Table(Type& type, const void* prototype) : type_(type), prototype_(static_cast<const char*>(prototype)) {}

  void name(std::string_view type_name) { type_.name = type_name; }

  template <class Value>
  Field& field(std::string_view field_name, const Value& member, std::string_view description) {
    return add(field_name, &type_of<Value>, &member, description);
  }
  template <class Value>
  Field& shorthand(std::string_view field_name, std::string_view replaces, Expand expand,
                   std::string_view description) {
    Field& added = add(field_name, &type_of<Value>, nullptr, description);
    added.replaces = replaces;
    added.expand = expand;
    return added;
  }

 private:
  Field& add(std::string_view field_name, TypeOf type, const void* member, std::string_view description);

  Type& type_;
  const char* prototype_;
};

// Fills `out`, which has the type `type`. The status is InvalidArgument with a sentence that names the field.
Status read(const Type& type, const json::object& from, void* out);
// Returns the same status as read(), for a caller that has no use for the value.
Status validate(const Type& type, const json::object& from);
json::value write(const Type& type, const void* from);
// Returns `from` with each shorthand of `type` replaced by the fields that it stands for.
StatusOr<json::object> expand_shorthands(const Type& type, const json::object& from);

namespace detail {

Type scalar(Type::Kind kind);

template <class Value>
struct Describe {
  static Type type() {
    Type made;
    Value prototype;
    Table table(made, &prototype);
    prototype.describe(table);
    return made;
  }
};

template <Type::Kind kKind>
struct DescribeScalar {
  static Type type() { return scalar(kKind); }
};
template <>
struct Describe<bool> : DescribeScalar<Type::Kind::boolean> {};
template <>
struct Describe<std::int32_t> : DescribeScalar<Type::Kind::int32> {};
template <>
struct Describe<std::int64_t> : DescribeScalar<Type::Kind::int64> {};
template <>
struct Describe<Decimal> : DescribeScalar<Type::Kind::decimal> {};
template <>
struct Describe<std::string> : DescribeScalar<Type::Kind::text> {};
template <>
struct Describe<Loose> : DescribeScalar<Type::Kind::loose> {};
template <>
struct Describe<Json> : DescribeScalar<Type::Kind::json> {};

using Entry = std::pair<std::string_view, const void*>;

template <Type::Kind kKind, class Container, class Value>
struct DescribeContainer {
  static Type type() {
    using Access = Describe<Container>;
    Type made = scalar(kKind);
    made.item = &type_of<Value>;
    made.add = [](void* to, std::string_view key) -> void* {
      return &Access::add(*static_cast<Container*>(to), key);
    };
    made.size = [](const void* of) -> std::size_t {
      return Access::size(*static_cast<const Container*>(of));
    };
    made.at = [](const void* of, std::size_t index) -> Entry {
      return Access::at(*static_cast<const Container*>(of), index);
    };
    return made;
  }
};

template <class Value>
struct Describe<std::optional<Value>> : DescribeContainer<Type::Kind::optional, std::optional<Value>, Value> {
  static Value& add(std::optional<Value>& to, std::string_view) { return to.emplace(Value()); }
  static std::size_t size(const std::optional<Value>& of) { return of ? 1 : 0; }
  static Entry at(const std::optional<Value>& of, std::size_t) { return {{}, &*of}; }
};

template <class Value>
struct Describe<Nullable<Value>> : DescribeContainer<Type::Kind::nullable, Nullable<Value>, Value> {
  static Value& add(Nullable<Value>& to, std::string_view) { return to.value.emplace(Value()); }
  static std::size_t size(const Nullable<Value>& of) { return of.value ? 1 : 0; }
  static Entry at(const Nullable<Value>& of, std::size_t) { return {{}, &*of.value}; }
};

template <class Value>
struct Describe<std::vector<Value>> : DescribeContainer<Type::Kind::list, std::vector<Value>, Value> {
  static Value& add(std::vector<Value>& to, std::string_view) { return to.emplace_back(); }
  static std::size_t size(const std::vector<Value>& of) { return of.size(); }
  static Entry at(const std::vector<Value>& of, std::size_t index) { return {{}, &of[index]}; }
};

template <class Value>
struct Describe<Map<Value>> : DescribeContainer<Type::Kind::map, Map<Value>, Value> {
  static Value& add(Map<Value>& to, std::string_view key) {
    return to.entries.emplace_back(std::string(key), Value()).second;
  }
  static std::size_t size(const Map<Value>& of) { return of.entries.size(); }
  static Entry at(const Map<Value>& of, std::size_t index) {
    return {of.entries[index].first, &of.entries[index].second};
  }
};

}  // namespace detail

template <class Value>
const Type& type_of() {
  // The type is never destroyed, because a cluster may outlive the static objects of its host.
  static const Type* const kType = new Type(detail::Describe<Value>::type());
  return *kType;
}

template <class Value>
StatusOr<Value> read(const json::object& from) {
  Value value;
  if (Status status = read(type_of<Value>(), from, &value); !status.ok()) return status;
  return value;
}

template <class Value>
json::value write(const Value& from) {
  return write(type_of<Value>(), &from);
}

}  // namespace wt::cluster::commands
