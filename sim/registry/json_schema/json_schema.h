// JSON Schema, drafts 4 to 2020-12, as the schema registry reads, prints and compares it.
#pragma once

#include <span>
#include <string_view>

#include "sim/kernel/status.h"
#include "sim/registry/schema.h"
#include "sim/registry/values/codec.h"

namespace wt::registry {

// This is a `Parse` function. A schema without a known "$schema" is read as draft 7. A "$ref" leads into the
// schema itself or into one of `references`, also an indirect one. Nothing is ever fetched from a URL.
StatusOr<SchemaPtr> parse_json_schema(std::string_view text, std::span<const ResolvedReference> references);

// The schema must come from `parse_json_schema`.
CodecPtr json_schema_codec(const SchemaPtr& schema);

}  // namespace wt::registry
