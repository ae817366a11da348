// The one place that knows all schema formats.
#pragma once

#include <span>
#include <string_view>

#include "sim/registry/schema.h"
#include "sim/registry/values/codec.h"

namespace wt::registry {

// Calls the parser of the format; see `Parse`.
StatusOr<SchemaPtr> parse_schema(SchemaType type, std::string_view text,
                                 std::span<const ResolvedReference> references);

// The codec keeps all that it needs of the schema.
CodecPtr make_codec(const SchemaPtr& schema);

}  // namespace wt::registry
