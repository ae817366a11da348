#include "sim/registry/protobuf/ast.h"

#include <array>

namespace wt::registry::proto {
namespace {

constexpr std::array<Scalar, 15> kScalars = {{
    {"double", 1, ScalarClass::float64},
    {"float", 2, ScalarClass::float32},
    {"int64", 3, ScalarClass::varint},
    {"uint64", 4, ScalarClass::varint},
    {"int32", 5, ScalarClass::varint},
    {"fixed64", 6, ScalarClass::fixed64},
    {"fixed32", 7, ScalarClass::fixed32},
    {"bool", 8, ScalarClass::varint},
    {"string", 9, ScalarClass::delimited},
    {"bytes", 12, ScalarClass::delimited},
    {"uint32", 13, ScalarClass::varint},
    {"sfixed32", 15, ScalarClass::fixed32},
    {"sfixed64", 16, ScalarClass::fixed64},
    {"sint32", 17, ScalarClass::zigzag},
    {"sint64", 18, ScalarClass::zigzag},
}};

constexpr std::array<std::string_view, 4> kLabelNames = {"", "optional", "required", "repeated"};

}  // namespace

const Scalar* scalar_named(std::string_view name) {
  for (const Scalar& scalar : kScalars) {
    if (scalar.name == name) return &scalar;
  }
  return nullptr;
}

const Scalar* scalar_of_descriptor_type(std::uint64_t type) {
  for (const Scalar& scalar : kScalars) {
    if (scalar.descriptor_type == type) return &scalar;
  }
  return nullptr;
}

bool is_map_key_type(std::string_view name) {
  return scalar_named(name) != nullptr && name != "double" && name != "float" && name != "bytes";
}

const Option* find_option(const Options& options, std::string_view name) {
  const Option* found = nullptr;
  for (const Option& option : options) {
    if (option.name == name) found = &option;
  }
  return found;
}

std::string_view label_name(Label label) {
  return kLabelNames[static_cast<std::size_t>(label)];
}

FieldTypes types_of(const Field& field) {
  const Message* entry = field.type.message;
  if (entry != nullptr && entry->is_map_entry) return {entry->fields[0].type.written, &entry->fields[1].type};
  return {field.map_key, &field.type};
}

std::string qualified(std::string_view scope, std::string_view name) {
  std::string full_name(scope);
  if (!scope.empty()) full_name += '.';
  full_name += name;
  return full_name;
}

}  // namespace wt::registry::proto
