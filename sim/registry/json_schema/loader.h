// Checks the keywords of a JSON Schema and turns it into a graph.
#pragma once

#include <span>

#include "sim/kernel/status.h"
#include "sim/registry/json_schema/graph.h"
#include "sim/registry/json_schema/resolver.h"

namespace wt::registry::json_schema {

// The first document is the schema, and the others are its imports. The graph does not point into them.
StatusOr<Graph> load_graph(std::span<const Document> documents);

}  // namespace wt::registry::json_schema
