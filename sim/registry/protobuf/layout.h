// The messages of resolved files in the form in which values are decoded and encoded.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/registry/protobuf/ast.h"
#include "sim/registry/protobuf/wire_field.h"

namespace wt::registry::proto {

// The values are those of FieldDescriptorProto.Type.
enum class FieldType : std::uint8_t {
  float64 = 1,
  float32,
  int64,
  uint64,
  int32,
  fixed64,
  fixed32,
  boolean,
  string,
  group,
  message,
  bytes,
  uint32,
  enumeration,
  sfixed32,
  sfixed64,
  sint32,
  sint64,
};

WireType wire_type_of(FieldType type);
// Tells whether the values of this type are numbers on the wire, which can be packed.
bool is_packable(FieldType type);

struct EnumLayout {
  std::map<std::int32_t, std::string> names;  // Of several names for one number, it has the first.
  std::map<std::string, std::int32_t, std::less<>> numbers;
  bool is_null_value = false;
};

struct MessageLayout;

struct FieldLayout {
  std::string name;
  std::string json_name;
  std::uint32_t number = 0;
  FieldType type = FieldType::message;
  Label label = Label::none;  // With `none`, the field has no presence: it is absent when it is zero.
  bool is_packed = false;
  bool is_map = false;  // Its message has the key and the value, in this order.
  std::optional<std::size_t> oneof;
  const MessageLayout* message = nullptr;
  const EnumLayout* enumeration = nullptr;
};

// Some well-known messages have a JSON form of their own.
enum class JsonForm : std::uint8_t {
  object,
  only_field,  // The wrappers, Struct and ListValue are the JSON of their one field.
  any_value,
  timestamp,
  duration,
  // These two are shown as objects, and written from either form.
  any,
  field_mask,
};

struct MessageLayout {
  JsonForm form = JsonForm::object;
  std::vector<FieldLayout> fields;  // They are in the order of their numbers.
  std::map<std::uint64_t, std::size_t> by_number;
  std::map<std::string, std::size_t, std::less<>> by_name;         // It has the JSON names too.
  const std::map<std::string, MessageLayout>* packable = nullptr;  // An Any may hold these messages.
};

// The member of a JSON object that has the fields which the message does not declare, in base64.
inline constexpr std::string_view kUnknownFields = "@unknown";

// It keeps no pointer into the files. The common well-known types are built in, and the others have no
// fields.
class Layouts {
 public:
  // If two types have one name, the first one counts.
  explicit Layouts(std::span<const File* const> files);
  Layouts(const Layouts&) = delete;
  Layouts& operator=(const Layouts&) = delete;

  // One of the files must declare the message.
  const MessageLayout& message(const std::string& full_name) const { return messages_.at(full_name); }

 private:
  void add_well_known_types();
  void add(const File& file, const Declarations& declarations);
  void add_message(const File& file, const Message& message);
  FieldLayout field_layout(const File& file, const Field& field);
  FieldLayout group_layout(const File& file, const Group& group);
  void set_type(FieldLayout& field, const TypeName& type);

  // A type is here from its first mention on, so that fields can point to it before it is defined.
  std::map<std::string, MessageLayout> messages_;
  std::map<std::string, EnumLayout> enums_;
  std::deque<MessageLayout> unnamed_;  // These are groups and the entries of maps.
};

}  // namespace wt::registry::proto
