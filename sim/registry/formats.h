// The one place that knows all schema formats.
#pragma once

#include <span>
#include <string_view>

#include "sim/registry/schema.h"

namespace wt::registry {

// Calls the parser of the format; see `Parse`.
StatusOr<SchemaPtr> parse_schema(SchemaType type, std::string_view text,
                                 std::span<const ResolvedReference> references);

}  // namespace wt::registry
