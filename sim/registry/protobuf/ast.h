// The syntax tree of a .proto file.
//
// The parser and the descriptor reader build it. The resolver then fills in the members that are marked as
// resolved; these point into the tree and into the trees of its references, so a resolved tree must not
// change.
#pragma once

#include <cstdint>
#include <limits>
#include <string>
#include <string_view>
#include <vector>

namespace wt::registry::proto {

inline constexpr std::int32_t kMaxFieldNumber = (1 << 29) - 1;
inline constexpr std::int32_t kMaxEnumNumber = std::numeric_limits<std::int32_t>::max();

// The types of one class can replace each other without a change to the encoded data.
enum class ScalarClass : std::uint8_t { varint, zigzag, fixed32, fixed64, float32, float64, delimited };

struct Scalar {
  std::string_view name;
  std::uint32_t descriptor_type;  // The value of FieldDescriptorProto.Type.
  ScalarClass scalar_class;
};

// These return null if there is no such scalar type.
const Scalar* scalar_named(std::string_view name);
const Scalar* scalar_of_descriptor_type(std::uint64_t type);

bool is_map_key_type(std::string_view name);

// An option, or a part of an option's value.
struct Option {
  enum class Kind : std::uint8_t { literal, string, aggregate, list };

  std::string name;  // An extension keeps its parentheses. The elements of a list have no name.
  Kind kind = Kind::literal;
  std::string text;           // A number or an identifier as written, or the bytes of a string.
  std::vector<Option> parts;  // The members of an aggregate or the elements of a list.
};
using Options = std::vector<Option>;

// Returns the last option with this name, or null.
const Option* find_option(const Options& options, std::string_view name);

struct Message;

struct TypeName {
  enum class Kind : std::uint8_t { scalar, message, enumeration };

  std::string written;
  // The following members are resolved.
  Kind kind = Kind::scalar;
  std::string full_name;             // It has no leading dot, and is empty for a scalar.
  const Message* message = nullptr;  // It is null for a well-known message, whose fields are not known.
};

// The values are those of FieldDescriptorProto.Label.
enum class Label : std::uint8_t { none = 0, optional = 1, required = 2, repeated = 3 };

std::string_view label_name(Label label);

struct Field {
  Label label = Label::none;
  std::string map_key;  // If it is not empty, the field is written as map<map_key, type>.
  TypeName type;
  std::string name;
  std::int32_t number = 0;
  Options options;  // `default` and `json_name` come last.
};

// A proto2 group. The registry prints groups, but neither compares nor serializes them.
struct Group {
  Field head;
  std::vector<Field> fields;
};

struct Oneof {
  std::string name;
  Options options;
  std::vector<Field> fields;
  std::vector<Group> groups;
};

struct Range {
  std::int32_t first = 0;
  std::int32_t last = 0;  // The range includes it.
};

// One `reserved` or `extensions` statement.
struct RangeStatement {
  std::vector<Range> ranges;
  std::vector<std::string> names;
  Options options;
};

struct EnumValue {
  std::string name;
  std::int32_t number = 0;
  Options options;
};

struct Enum {
  std::string name;
  std::vector<RangeStatement> reserved;
  Options options;
  std::vector<EnumValue> values;
  std::string full_name;  // It is resolved.
};

struct Extend {
  TypeName extendee;
  std::vector<Field> fields;
};

// What both a file and a message can contain.
struct Declarations {
  std::vector<Message> messages;
  std::vector<Enum> enums;
  std::vector<Extend> extends;
};

struct Message {
  std::string name;
  std::vector<RangeStatement> reserved;
  Options options;
  std::vector<Field> fields;
  std::vector<Oneof> oneofs;
  std::vector<Group> groups;
  std::vector<RangeStatement> extension_ranges;
  Declarations nested;
  // The following members are resolved.
  std::string full_name;
  std::string local_name;     // The full name without the package.
  bool is_map_entry = false;  // If it is true, `fields` holds the key and the value, in this order.
};

struct Method {
  std::string name;
  TypeName input;
  TypeName output;
  bool streams_input = false;
  bool streams_output = false;
  Options options;
};

struct Service {
  std::string name;
  Options options;
  std::vector<Method> methods;
};

struct File {
  std::string syntax;  // It is empty if the file does not state it, which means proto2.
  std::string package;
  std::vector<std::string> imports;
  std::vector<std::string> public_imports;
  std::vector<std::string> weak_imports;
  Options options;
  Declarations declarations;
  std::vector<Service> services;

  bool is_proto3() const { return syntax == "proto3"; }
};

// The key and value types of a resolved field, whether it is written as a map or as repeated entries.
// For a field that is no map, `key` is empty and `value` is the field's type.
struct FieldTypes {
  std::string_view key;
  const TypeName* value;
};
FieldTypes types_of(const Field& field);

// Joins a package or a message's full name, which may be empty, and a name inside it.
std::string qualified(std::string_view scope, std::string_view name);

}  // namespace wt::registry::proto
