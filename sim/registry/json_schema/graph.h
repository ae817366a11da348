// A JSON Schema in the form in which it is compared: a graph whose nodes each state one kind of constraint.
//
// A list of types becomes an "anyOf". Keywords of several kinds in one object, such as "type" beside "enum",
// become an "allOf". The registry's verdicts depend on this shape, not only on the values that are accepted.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/registry/json/decimal.h"

namespace wt::registry::json_schema {

using NodeId = std::uint32_t;

enum class NodeKind : std::uint8_t {
  anything,  // This is `true`, or an object without constraints.
  nothing,   // This is `false`.
  null,
  boolean,
  number,
  string,
  array,
  object,
  enumeration,
  constant,
  negation,
  combination,
  conditional,
  reference,
};

enum class Combinator : std::uint8_t { all_of, any_of, one_of };

inline std::string keyword_of(Combinator combinator) {
  if (combinator == Combinator::all_of) return "allOf";
  return combinator == Combinator::any_of ? "anyOf" : "oneOf";
}

// A keyword that sets a lower or an upper bound.
struct BoundKeyword {
  NodeKind kind;
  std::string_view name;
  std::string_view rule;  // The names of its rules begin with this.
  bool is_upper;
};

struct Bound {
  const BoundKeyword* keyword;
  Decimal value;
};

// What "additionalProperties" or "additionalItems" allows. The registry tells `true` from the schema `{}`.
struct Additional {
  bool allowed = true;
  std::optional<NodeId> schema;

  bool is_open() const { return allowed && !schema; }
};

struct PatternProperty {
  std::string pattern;
  NodeId schema;
};

// A node uses only the members of its kind.
struct Node {
  NodeKind kind = NodeKind::anything;
  bool has_default = false;
  bool is_connect_bytes = false;  // Kafka Connect marks its decimals so, whichever JSON type they have.
  std::size_t steps = 1;          // This is the cost of comparing the node, without the nodes below it.

  std::vector<Bound> bounds;
  bool is_integer = false;
  std::optional<Decimal> multiple_of;
  std::optional<std::string> pattern;
  std::set<std::string> values;  // These are the canonical texts of an enumeration or a constant.

  NodeId target = 0;  // A reference leads to this node, and a negation negates it.

  Combinator combinator = Combinator::all_of;
  std::vector<NodeId> branches;  // Equal branches are here once.
  bool has_one_branch = false;   // Equal branches count separately for this.

  bool unique_items = false;
  std::optional<NodeId> items;
  std::vector<NodeId> tuple;

  Additional additional;
  std::optional<NodeId> unevaluated;  // This is the schema of "unevaluatedProperties" or "unevaluatedItems".

  std::map<std::string, NodeId> properties;
  std::vector<PatternProperty> pattern_properties;
  std::set<std::string> required;
  std::map<std::string, std::set<std::string>> dependent_required;
  std::map<std::string, NodeId> dependent_schemas;
};

// The first node is the root.
using Graph = std::vector<Node>;

}  // namespace wt::registry::json_schema
