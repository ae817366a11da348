// Reads the text of an Avro schema. It takes what Apache Avro 1.12 takes when it validates defaults.
#pragma once

#include <span>
#include <string_view>

#include "sim/kernel/status.h"
#include "sim/registry/avro/definition.h"
#include "sim/registry/avro/names.h"

namespace wt::registry::avro {

// The text may use the named types of `imports`, which must outlive the result. If several of them define a
// name, the first one counts. The status is InvalidArgument for a text that is not a valid schema, and
// ResourceExhausted for one beyond a limit.
StatusOr<Definition> parse_definition(std::string_view text, Dialect dialect,
                                      std::span<const Definition* const> imports = {});

}  // namespace wt::registry::avro
