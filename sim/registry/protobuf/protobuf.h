// Protobuf schemas for the schema registry.
#pragma once

#include <span>
#include <string_view>

#include "sim/registry/schema.h"
#include "sim/registry/values/codec.h"

namespace wt::registry {

// Parses the text of a .proto file, or a FileDescriptorProto in base64. The schema's text() is always .proto
// text, and formatted_text("serialized") is a descriptor in base64.
//
// The stored and the normalized text can be longer than what a client sent, and both must parse again. This
// function therefore takes more than kMaxSchema_bytes (see limits.h), and the caller limits the request.
StatusOr<SchemaPtr> parse_protobuf(std::string_view text, std::span<const ResolvedReference> references);

// The schema must come from `parse_protobuf`.
CodecPtr protobuf_codec(const SchemaPtr& schema);

}  // namespace wt::registry
