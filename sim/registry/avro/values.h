// Converts between Avro's binary encoding and JSON; see sim/registry/values/codec.h.
//
// The definitions must have no imports.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "sim/registry/avro/definition.h"
#include "sim/registry/values/codec.h"

namespace wt::registry::avro {

StatusOr<std::string> decode_value(const Definition& definition, std::string_view data);
StatusOr<std::string> encode_value(const Definition& definition, const JsonValue& value);

CodecPtr make_codec(std::shared_ptr<const Definition> definition);

}  // namespace wt::registry::avro
