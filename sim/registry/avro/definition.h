// An Avro schema as a graph of types. Types refer to each other by index, because records can be recursive.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/registry/json/value.h"

namespace wt::registry::avro {

// The primitive kinds come first, then the named ones.
enum class Kind : std::uint8_t {
  null,
  boolean,
  int32,
  int64,
  float32,
  float64,
  bytes,
  string,
  record,
  enumeration,
  fixed,
  array,
  map,
  union_of,
};

// Returns the word that a schema uses for the kind, such as "int".
std::string_view kind_name(Kind kind);
std::optional<Kind> primitive_kind(std::string_view name);
// Tells whether a value that was written as `writer` can be read as the different kind `reader`.
bool is_promotion(Kind writer, Kind reader);

struct Name {
  std::string space;  // It is empty for a name without a namespace.
  std::string simple;

  std::string full() const { return space.empty() ? simple : space + "." + simple; }
  bool operator==(const Name& other) const = default;
};

using TypeId = std::uint32_t;
using Positions = std::map<std::string, std::size_t, std::less<>>;

struct Field {
  std::string name;
  TypeId type = 0;
  std::optional<std::string> doc;
  std::optional<JsonValue> default_value;
  std::string order;  // It is empty for the default order, "ascending".
  std::vector<std::string> aliases;
  JsonValue properties;  // It holds the attributes that Avro does not define, and is null without any.
};

struct Definition;

struct Type {
  Kind kind = Kind::null;
  JsonValue properties;  // It holds the attributes that Avro does not define, and is null without any.
  std::vector<TypeId> children;  // A union has its branches here, and an array or a map its element type.

  // Only named types have the members below.
  Name name;
  std::vector<Name> aliases;
  std::optional<std::string> doc;
  // If a referenced schema defines the type, this one has only its kind and name, and stands for that one.
  const Definition* origin = nullptr;
  TypeId origin_id = 0;
  bool is_error = false;  // The record was declared with the keyword "error".
  std::vector<Field> fields;
  std::vector<std::string> symbols;
  Positions positions;  // It finds a field or a symbol by its name.
  std::optional<std::string> default_symbol;
  std::int64_t size_bytes = 0;

  bool is_primitive() const { return kind <= Kind::string; }
  bool is_named() const { return kind >= Kind::record && kind <= Kind::fixed; }
  // Returns nullptr if this record has no such field.
  const Field* find_field(std::string_view field_name) const;
  // Returns the name that tells the branches of a union apart: a full name, or else the kind's name.
  std::string branch_name() const;
};

struct Definition {
  std::vector<Type> types;
  std::map<std::string, TypeId, std::less<>> named;  // The keys are full names.
  TypeId root = 0;
  // The registry tolerates a mistake in a default, an alias or a namespace, and names that are not ASCII,
  // unless the schema is new. This is the first such mistake.
  Status error_as_new;

  const Type& operator[](TypeId id) const { return types[id]; }
};

// Returns a type that stands for the type `id` of `definition`, which must outlive it.
Type imported_type(const Definition& definition, TypeId id);
// Replaces the imported types with copies of their origins. Comparing needs a definition without imports.
Definition with_imports_copied(Definition definition);

// Returns a short description for a message, such as "int", "record shop.Order" or "union [null, string]".
std::string describe(const Definition& definition, TypeId id);

// Compares as Apache Avro does. Layout, docs, aliases and the defaults of enums do not count. Names, the
// order of fields, the defaults of fields and all other attributes do.
bool is_equal(const Definition& left, const Definition& right);
// Compares two types in the same way, without the types that they contain.
bool has_equal_attributes(const Type& left, const Type& right);

}  // namespace wt::registry::avro
