// The types of the files under google/protobuf, google/type and confluent, which need no reference.
#pragma once

#include <optional>
#include <string_view>

#include "sim/registry/protobuf/ast.h"

namespace wt::registry::proto {

// Returns the kind of the well-known type with this full name, or nothing if there is none.
std::optional<TypeName::Kind> well_known_kind(std::string_view full_name);

}  // namespace wt::registry::proto
