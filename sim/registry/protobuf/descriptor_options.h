// Converts options between their text form and the option messages of a descriptor.
//
// The standard options and those of confluent/meta.proto are converted. As in the registry, other custom
// options are left out in both directions; they stay in the stored text of a schema that came as text.
#pragma once

#include <cstdint>
#include <string_view>

#include "sim/registry/protobuf/ast.h"
#include "sim/registry/protobuf/wire.h"

namespace wt::registry::proto {

// The message that holds an option. The last three are those of confluent/meta.proto.
enum class OptionScope : std::uint8_t {
  file,
  message,
  field,
  enumeration,
  enum_value,
  service,
  method,
  meta,
  meta_param,
  meta_rule
};

// Appends the options in `bytes`. Returns false if the bytes are malformed.
bool read_options(std::string_view bytes, OptionScope scope, Options& options);

// Writes the options as the field `number`, unless none of them has a place in a descriptor.
void write_options(WireWriter& out, std::uint32_t number, OptionScope scope, const Options& options);

}  // namespace wt::registry::proto
