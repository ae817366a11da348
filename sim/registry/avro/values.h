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

// Tells whether writing this JSON as a value of the union takes that branch. It says no if finding out is
// costly.
bool takes_branch(const Definition& definition, const Type& union_type, std::string_view json,
                  std::size_t branch);
CodecPtr make_codec(std::shared_ptr<const Definition> definition);

}  // namespace wt::registry::avro
