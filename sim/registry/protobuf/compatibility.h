// Decides whether one Protobuf schema can read data that was written with another, by the registry's rules.
//
// Messages are paired by their names within the package. Fields are paired by number within the same oneof,
// or outside any. The names of fields do not count, nor do enums, options, extensions and services.
#pragma once

#include <vector>

#include "sim/kernel/status.h"
#include "sim/registry/protobuf/ast.h"
#include "sim/registry/schema.h"

namespace wt::registry::proto {

// Both files must be resolved. A path has the form #/Message/Nested/oneof/number.
StatusOr<std::vector<Incompatibility>> find_incompatibilities(const File& reader, const File& writer);

}  // namespace wt::registry::proto
