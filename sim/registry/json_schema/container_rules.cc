// The rules for objects and arrays. A content model is open if it allows any undeclared property or item,
// closed if it allows none, and partially open if those must fit a schema.
#include <algorithm>

#include "sim/registry/json_schema/comparison.h"
#include "sim/registry/json_schema/text.h"

namespace wt::registry::json_schema {
namespace {

// Besides its instructions, a compiled pattern costs this much, so that their number and memory have a limit.
constexpr std::size_t kStepsPerPattern = 2000;

// Returns what an object or an array allows besides the properties or items that it declares. As in
// Confluent's registry, the declarations in combinations and references beside it do not count.
Additional undeclared(const Graph& graph, const Node& node) {
  if (!node.additional.is_open() || !node.unevaluated) return node.additional;
  const NodeKind kind = graph[*node.unevaluated].kind;
  if (kind == NodeKind::anything || kind == NodeKind::nothing)
    return {kind == NodeKind::anything, std::nullopt};
  return {true, node.unevaluated};
}

bool is_open_object(const Graph& graph, const Node& object) {
  return undeclared(graph, object).is_open() && object.pattern_properties.empty();
}

std::string property_step(const std::string& name) {
  return "/properties" + pointer_step(name);
}

}  // namespace

void Comparison::compare_objects(const Node& writer, const Node& reader) {
  for (const auto& [name, schema] : reader.properties) {
    const auto before = writer.properties.find(name);
    if (before == writer.properties.end()) {
      check_added_property(writer, reader, name);
      continue;
    }
    require({before->second, schema}, property_step(name));
    if (reader.required.contains(name) && !writer.required.contains(name) && !read(schema).has_default) {
      refuse("REQUIRED_ATTRIBUTE_ADDED", "/required" + pointer_step(name),
             "the reader requires the property " + in_quotes(name) +
                 " without a default, but the writer may omit it");
    }
  }
  for (const auto& property : writer.properties) {
    if (!reader.properties.contains(property.first)) check_removed_property(writer, reader, property.first);
  }
  compare_dependencies(writer, reader);
  compare_additional(writer, reader);
  compare_unevaluated(writer, reader);
}

void Comparison::check_added_property(const Node& writer, const Node& reader, const std::string& name) {
  const NodeId schema = reader.properties.at(name);
  const bool is_required = reader.required.contains(name);
  const bool has_default = read(schema).has_default;
  const std::string step = property_step(name);
  const std::string addition = "only the reader declares the property " + in_quotes(name);
  if (is_open_object(*writer_graph_, writer)) {
    if (read(schema).kind == NodeKind::anything) return;
    std::string rule = is_required ? "REQUIRED_PROPERTY" : "OPTIONAL_PROPERTY";
    if (is_required && has_default) rule += "_WITH_DEFAULT";
    return refuse(rule + "_ADDED_TO_OPEN_CONTENT_MODEL", step,
                  addition +
                      ", and the writer allows any value under that name, as its \"additionalProperties\" is "
                      "not false");
  }
  if (const std::optional<NodeId> before = schema_for_undeclared(*writer_graph_, writer, name);
      before && !require({*before, schema}, step)) {
    refuse("PROPERTY_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL", step,
           addition + ", and it refuses values that the writer allows for undeclared properties");
  }
  if (is_required && !has_default) {
    refuse("REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL", step,
           addition + ", and requires it without a default");
  }
}

void Comparison::check_removed_property(const Node& writer, const Node& reader, const std::string& name) {
  if (is_open_object(*reader_graph_, reader)) return;
  const NodeId schema = writer.properties.at(name);
  const std::string step = property_step(name);
  const std::string removal = "only the writer declares the property " + in_quotes(name);
  if (const std::optional<NodeId> after = schema_for_undeclared(*reader_graph_, reader, name)) {
    if (require({schema, *after}, step)) return;
    refuse("PROPERTY_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL", step,
           removal + ", and the reader's schema for undeclared properties does not accept its values");
  } else if (written(schema).kind != NodeKind::nothing) {
    refuse("PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL", step,
           removal + ", and the reader's content model is not open to it");
  }
}

std::optional<NodeId> Comparison::schema_for_undeclared(const Graph& graph, const Node& object,
                                                        const std::string& name) {
  for (const PatternProperty& property : object.pattern_properties) {
    if (!spend(1 + property.pattern.size() / 64)) break;
    const auto [entry, is_new] = patterns_.try_emplace(property.pattern, property.pattern);
    const Pattern& pattern = entry->second;
    if (!spend((is_new ? kStepsPerPattern + pattern.size() : 0) + name.size() * pattern.size() / 1024)) break;
    if (!pattern.is_supported()) {
      refuse("PATTERN_NOT_SUPPORTED", "/patternProperties",
             "Wavetank cannot tell whether the property " + in_quotes(name) + " matches " +
                 in_quotes(property.pattern) + ", because it matches only the patterns that RE2 supports");
    } else if (pattern.matches(name)) {
      return property.schema;
    }
  }
  return undeclared(graph, object).schema;
}

void Comparison::compare_dependencies(const Node& writer, const Node& reader) {
  for (const auto& [name, needed] : reader.dependent_required) {
    const std::string step = "/dependencies" + pointer_step(name);
    const std::string problem =
        "the reader requires properties beside " + in_quotes(name) + " that the writer does not";
    const auto before = writer.dependent_required.find(name);
    if (before == writer.dependent_required.end()) {
      refuse("DEPENDENCY_ARRAY_ADDED", step, problem);
    } else if (!std::includes(before->second.begin(), before->second.end(), needed.begin(), needed.end())) {
      const bool has_grown =
          std::includes(needed.begin(), needed.end(), before->second.begin(), before->second.end());
      refuse(has_grown ? "DEPENDENCY_ARRAY_EXTENDED" : "DEPENDENCY_ARRAY_CHANGED", step, problem);
    }
  }
  for (const auto& [name, schema] : reader.dependent_schemas) {
    const std::string step = "/dependencies" + pointer_step(name);
    if (const auto before = writer.dependent_schemas.find(name); before != writer.dependent_schemas.end()) {
      require({before->second, schema}, step);
    } else {
      refuse("DEPENDENCY_SCHEMA_ADDED", step,
             "only the reader has a schema for objects with the property " + in_quotes(name));
    }
  }
}

void Comparison::compare_arrays(const Node& writer, const Node& reader) {
  if (reader.unique_items && !writer.unique_items) {
    refuse("UNIQUE_ITEMS_ADDED", "/uniqueItems", "the reader expects unique items, and the writer does not");
  }
  if (reader.items && writer.items) {
    require({*writer.items, *reader.items}, "/items");
  } else if (reader.items) {
    refuse("SCHEMA_ADDED", "/items", "the reader has a schema for all items, and the writer has none");
  }
  for (std::size_t index = 0; index < std::max(writer.tuple.size(), reader.tuple.size()); ++index) {
    compare_tuple_item(writer, reader, index);
  }
  compare_additional(writer, reader);
  compare_unevaluated(writer, reader);
}

void Comparison::compare_tuple_item(const Node& writer, const Node& reader, std::size_t index) {
  const std::string step = "/items/" + std::to_string(index);
  if (index >= writer.tuple.size()) {
    const Additional before = undeclared(*writer_graph_, writer);
    if (before.is_open() && read(reader.tuple[index]).kind != NodeKind::anything) {
      refuse("ITEM_ADDED_TO_OPEN_CONTENT_MODEL", step,
             "only the reader declares this item, and the writer allows any value there");
    } else if (before.schema && !require({*before.schema, reader.tuple[index]}, step)) {
      refuse("ITEM_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL", step,
             "only the reader declares this item, and it refuses values that the writer allows for "
             "additional items");
    }
  } else if (index >= reader.tuple.size()) {
    const Additional after = undeclared(*reader_graph_, reader);
    if (!after.allowed && written(writer.tuple[index]).kind != NodeKind::nothing) {
      refuse("ITEM_REMOVED_FROM_CLOSED_CONTENT_MODEL", step,
             "only the writer declares this item, and the reader allows no additional items");
    } else if (after.schema && !require({writer.tuple[index], *after.schema}, step)) {
      refuse("ITEM_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL", step,
             "only the writer declares this item, and the reader's schema for additional items does not "
             "accept its values");
    }
  } else {
    require({writer.tuple[index], reader.tuple[index]}, step);
  }
}

void Comparison::compare_additional(const Node& writer, const Node& reader) {
  if (!writer.additional.allowed || reader.additional.is_open()) return;
  const bool is_object = writer.kind == NodeKind::object;
  const std::string rule = is_object ? "ADDITIONAL_PROPERTIES" : "ADDITIONAL_ITEMS";
  const std::string step = is_object ? "/additionalProperties" : "/additionalItems";
  const std::string allowance =
      is_object ? "the writer allows additional properties" : "the writer allows additional items";
  if (!reader.additional.allowed) {
    refuse(rule + "_REMOVED", step, allowance + ", and the reader does not");
  } else if (!writer.additional.schema) {
    refuse(rule + "_NARROWED", step, allowance + " with any value, but the reader has a schema for them");
  } else {
    require({*writer.additional.schema, *reader.additional.schema}, step);
  }
}

// Unlike in `compare_additional`, an absent keyword differs from `true`, as it does in Confluent's registry.
void Comparison::compare_unevaluated(const Node& writer, const Node& reader) {
  if (!reader.unevaluated) return;
  const bool is_object = writer.kind == NodeKind::object;
  const std::string rule = is_object ? "UNEVALUATED_PROPERTIES" : "UNEVALUATED_ITEMS";
  const std::string keyword = is_object ? "unevaluatedProperties" : "unevaluatedItems";
  const NodeKind after = read(*reader.unevaluated).kind;
  if (!writer.unevaluated) {
    return refuse(rule + (after == NodeKind::nothing ? "_REMOVED" : "_NARROWED"), "/" + keyword,
                  "only the reader has \"" + keyword + "\"");
  }
  const NodeKind before = written(*writer.unevaluated).kind;
  if (before == NodeKind::nothing || after == NodeKind::anything) return;
  if (after == NodeKind::nothing) {
    refuse(rule + "_REMOVED", "/" + keyword, "the writer allows some values, and the reader allows none");
  } else if (before == NodeKind::anything) {
    refuse(rule + "_NARROWED", "/" + keyword, "the writer allows any value, but the reader has a schema");
  } else {
    require({*writer.unevaluated, *reader.unevaluated}, "/" + keyword);
  }
}

}  // namespace wt::registry::json_schema
