// The codec of a JSON Schema; see sim/registry/values/codec.h.
#pragma once

#include <span>

#include "sim/registry/json_schema/resolver.h"
#include "sim/registry/schema.h"
#include "sim/registry/values/codec.h"

namespace wt::registry::json_schema {

// Decoding takes any JSON text, so that a record which violates its schema can be seen. Encoding validates.
// The first document is the schema, and `owner` keeps all of them alive.
CodecPtr make_codec(SchemaPtr owner, std::span<const Document> documents);

}  // namespace wt::registry::json_schema
