// Checks the keywords of a JSON Schema and turns it into a graph.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/kernel/lookup_map.h"
#include "sim/kernel/status.h"
#include "sim/registry/json_schema/graph.h"
#include "sim/registry/json_schema/resolver.h"

namespace wt::registry::json_schema {

// The first document is the schema, and the others are its imports. The graph does not point into them.
StatusOr<Graph> load_graph(std::span<const Document> documents);

// A target is a subschema to which a "$ref" in another document leads.
using TargetSet = LookupMap<std::string_view, bool>;

// Makes the checks of `load_graph`, but leaves out the targets that the imports have checked. Otherwise each
// link of a chain of references would check all before it. Returns the targets that it has checked itself.
StatusOr<std::vector<std::string>> check_documents(std::span<const Document> documents,
                                                   const TargetSet& checked);

}  // namespace wt::registry::json_schema
