// Keeps the numbers in a record's JSON value, or in a config, as the caller wrote them.
#pragma once

#include "sim/cluster/commands/type.h"

namespace wt::cluster::commands {

// `fields` were parsed from `text`, which turned 19.9 and very long integers into floating point. This
// replaces each Loose value that holds such a number by a string with its JSON text, which means the same to
// a handler.
void keep_numbers_as_written(const Type& type, std::string_view text, json::object& fields);

}  // namespace wt::cluster::commands
