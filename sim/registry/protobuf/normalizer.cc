#include "sim/registry/protobuf/normalizer.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

namespace wt::registry::proto {
namespace {

template <class Element, class Key>
void sort_by(std::vector<Element>& elements, Key key) {
  if (elements.size() < 2) return;
  std::stable_sort(elements.begin(), elements.end(),
                   [&key](const Element& left, const Element& right) { return key(left) < key(right); });
}

void sort_without_repeats(std::vector<std::string>& names) {
  std::stable_sort(names.begin(), names.end());
  names.erase(std::unique(names.begin(), names.end()), names.end());
}

// The elements of a list have no names, so the stable sort leaves them in order.
void normalize_options(Options& options) {
  sort_by(options, [](const Option& option) {
    return std::string_view(option.name).substr(option.name.starts_with('(') ? 1 : 0);
  });
  for (Option& option : options) normalize_options(option.parts);
}

void qualify(TypeName& type) {
  if (type.kind != TypeName::Kind::scalar) type.written = "." + type.full_name;
}

void normalize_fields(std::vector<Field>& fields) {
  for (Field& field : fields) {
    if (const FieldTypes types = types_of(field); !types.key.empty() && field.map_key.empty()) {
      field.label = Label::none;
      field.map_key = types.key;
      field.type = *types.value;
    }
    qualify(field.type);
    normalize_options(field.options);
  }
  sort_by(fields, [](const Field& field) { return field.number; });
}

void normalize_groups(std::vector<Group>& groups) {
  for (Group& group : groups) {
    normalize_options(group.head.options);
    normalize_fields(group.fields);
  }
  sort_by(groups, [](const Group& group) { return group.head.number; });
}

// Gives each range and each name a statement of its own. A statement with options stays whole, since copying
// them for each range would take quadratic time.
void normalize_ranges(std::vector<RangeStatement>& statements) {
  std::vector<RangeStatement> split;
  std::vector<std::string> names;
  for (RangeStatement& statement : statements) {
    if (!statement.options.empty()) {
      normalize_options(statement.options);
      split.push_back(std::move(statement));
      continue;
    }
    for (const Range& range : statement.ranges) split.emplace_back().ranges.push_back(range);
    names.insert(names.end(), statement.names.begin(), statement.names.end());
  }
  sort_by(split, [](const RangeStatement& statement) {
    return std::pair(statement.ranges.front().first, statement.ranges.front().last);
  });
  sort_without_repeats(names);
  for (std::string& name : names) split.emplace_back().names.push_back(std::move(name));
  statements = std::move(split);
}

void normalize_oneofs(std::vector<Oneof>& oneofs) {
  std::erase_if(oneofs, [](const Oneof& oneof) { return oneof.fields.empty() && oneof.groups.empty(); });
  for (Oneof& oneof : oneofs) {
    normalize_options(oneof.options);
    normalize_fields(oneof.fields);
    normalize_groups(oneof.groups);
  }
  sort_by(oneofs, [](const Oneof& oneof) {
    return oneof.fields.empty() ? oneof.groups.front().head.number : oneof.fields.front().number;
  });
}

void normalize_enum(Enum& enumeration) {
  normalize_ranges(enumeration.reserved);
  normalize_options(enumeration.options);
  for (EnumValue& value : enumeration.values) normalize_options(value.options);
  sort_by(enumeration.values, [](const EnumValue& value) { return std::tie(value.number, value.name); });
}

// Merges the blocks that extend one message, as a descriptor does.
void normalize_extends(std::vector<Extend>& extends) {
  std::vector<Extend> merged;
  std::map<std::string, std::size_t> index_by_extendee;
  for (Extend& extend : extends) {
    if (extend.fields.empty()) continue;
    const auto [entry, is_new] = index_by_extendee.try_emplace(extend.extendee.full_name, merged.size());
    if (is_new) merged.emplace_back().extendee = extend.extendee;
    std::move(extend.fields.begin(), extend.fields.end(), std::back_inserter(merged[entry->second].fields));
  }
  for (Extend& extend : merged) {
    qualify(extend.extendee);
    normalize_fields(extend.fields);
  }
  extends = std::move(merged);
}

void normalize_declarations(Declarations& declarations) {
  std::erase_if(declarations.messages, [](const Message& message) { return message.is_map_entry; });
  for (Message& message : declarations.messages) {
    normalize_ranges(message.reserved);
    normalize_options(message.options);
    normalize_fields(message.fields);
    normalize_oneofs(message.oneofs);
    normalize_groups(message.groups);
    normalize_ranges(message.extension_ranges);
    normalize_declarations(message.nested);
  }
  for (Enum& enumeration : declarations.enums) normalize_enum(enumeration);
  normalize_extends(declarations.extends);
}

}  // namespace

File normalized_copy(const File& resolved) {
  File file = resolved;
  if (!file.is_proto3()) file.syntax.clear();
  sort_without_repeats(file.imports);
  sort_without_repeats(file.public_imports);
  sort_without_repeats(file.weak_imports);
  normalize_options(file.options);
  normalize_declarations(file.declarations);
  for (Service& service : file.services) {
    normalize_options(service.options);
    for (Method& method : service.methods) {
      qualify(method.input);
      qualify(method.output);
      normalize_options(method.options);
    }
  }
  return file;
}

}  // namespace wt::registry::proto
