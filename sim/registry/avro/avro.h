// Avro schemas for the schema registry. Pulsar uses parser.h and resolution.h directly.
#pragma once

#include <span>
#include <string_view>

#include "sim/registry/schema.h"
#include "sim/registry/values/codec.h"

namespace wt::registry {

// This is the `Parse` function of Avro. The text may use every named type of `references` and of their own
// references. The schema has one other format, "resolved", which defines those types in place.
StatusOr<SchemaPtr> parse_avro(std::string_view text, std::span<const ResolvedReference> references);

// The schema must come from `parse_avro`.
CodecPtr avro_codec(const SchemaPtr& schema);

}  // namespace wt::registry
