#include "sim/registry/avro/definition.h"

#include <algorithm>
#include <utility>

namespace wt::registry::avro {
namespace {

// They are in the order of `Kind`.
constexpr std::string_view kKindNames[] = {"null",   "boolean", "int",  "long",  "float", "double", "bytes",
                                           "string", "record",  "enum", "fixed", "array", "map",    "union"};

// Unlike the comparison of `JsonValue`, Avro's tells 1 from 1.0.
bool is_same_json(const JsonValue& left, const JsonValue& right) {
  if (left.is_null() || right.is_null()) return left.is_null() == right.is_null();
  const JsonPrintOptions options{.numbers = JsonNumbers::java_double, .sort_keys = true};
  return print_json(left, options) == print_json(right, options);
}

bool is_same_field(const Field& left, const Field& right) {
  if (left.default_value.has_value() != right.default_value.has_value()) return false;
  if (left.default_value && !is_same_json(*left.default_value, *right.default_value)) return false;
  return left.name == right.name && left.order == right.order &&
         is_same_json(left.properties, right.properties);
}

}  // namespace

std::string_view kind_name(Kind kind) {
  return kKindNames[static_cast<std::size_t>(kind)];
}

std::optional<Kind> primitive_kind(std::string_view name) {
  for (std::size_t i = 0; i <= static_cast<std::size_t>(Kind::string); ++i) {
    if (kKindNames[i] == name) return static_cast<Kind>(i);
  }
  return std::nullopt;
}

bool is_promotion(Kind writer, Kind reader) {
  if (writer == Kind::string) return reader == Kind::bytes;
  if (writer == Kind::bytes) return reader == Kind::string;
  return writer >= Kind::int32 && writer < reader && reader <= Kind::float64;
}

const Field* Type::find_field(std::string_view field_name) const {
  const auto found = positions.find(field_name);
  return found == positions.end() ? nullptr : &fields[found->second];
}

std::string Type::branch_name() const {
  return is_named() ? name.full() : std::string(kind_name(kind));
}

Type imported_type(const Definition& definition, TypeId id) {
  const Type& original = definition[id];
  Type type;
  type.kind = original.kind;
  type.name = original.name;
  type.origin = original.origin != nullptr ? original.origin : &definition;
  type.origin_id = original.origin != nullptr ? original.origin_id : id;
  return type;
}

// A copied type adds the types that it contains at the end, where the loop reaches them without recursion.
Definition with_imports_copied(Definition definition) {
  for (std::size_t id = 0; id < definition.types.size(); ++id) {
    const Definition* origin = definition.types[id].origin;
    if (origin == nullptr) continue;
    const auto import_part = [&definition, origin](TypeId& part) {
      const auto next = static_cast<TypeId>(definition.types.size());
      const Type& original = (*origin)[part];
      const TypeId own =
          original.is_named() ? definition.named.try_emplace(original.name.full(), next).first->second : next;
      if (own == next) definition.types.push_back(imported_type(*origin, part));
      part = own;
    };
    Type copy = (*origin)[definition.types[id].origin_id];
    for (TypeId& child : copy.children) import_part(child);
    for (Field& field : copy.fields) import_part(field.type);
    definition.types[id] = std::move(copy);
  }
  return definition;
}

std::string describe(const Definition& definition, TypeId id) {
  constexpr std::size_t kMaxBranchesShown = 8;
  const Type& type = definition[id];
  std::string text(kind_name(type.kind));
  if (type.is_named()) return text + " " + type.name.full();
  if (type.is_primitive()) return text;
  if (type.kind != Kind::union_of) return text + " of " + definition[type.children.front()].branch_name();
  text += " [";
  for (std::size_t i = 0; i < std::min(type.children.size(), kMaxBranchesShown); ++i)
    text += (i == 0 ? "" : ", ") + definition[type.children[i]].branch_name();
  return text + (type.children.size() > kMaxBranchesShown ? ", ...]" : "]");
}

bool has_equal_attributes(const Type& left, const Type& right) {
  return left.kind == right.kind && left.name == right.name && left.symbols == right.symbols &&
         left.size_bytes == right.size_bytes && left.children.size() == right.children.size() &&
         is_same_json(left.properties, right.properties) &&
         std::ranges::equal(left.fields, right.fields, is_same_field);
}

// A named type can only equal the type of the same name, so each type is compared once.
bool is_equal(const Definition& left, const Definition& right) {
  std::vector<bool> compared(left.types.size());
  std::vector<std::pair<TypeId, TypeId>> pending = {{left.root, right.root}};
  while (!pending.empty()) {
    const auto [left_id, right_id] = pending.back();
    pending.pop_back();
    const Type& one = left[left_id];
    const Type& other = right[right_id];
    if (compared[left_id] && one.name == other.name) continue;
    compared[left_id] = true;
    if (!has_equal_attributes(one, other)) return false;
    for (std::size_t i = 0; i < one.children.size(); ++i)
      pending.emplace_back(one.children[i], other.children[i]);
    for (std::size_t i = 0; i < one.fields.size(); ++i)
      pending.emplace_back(one.fields[i].type, other.fields[i].type);
  }
  return true;
}

}  // namespace wt::registry::avro
