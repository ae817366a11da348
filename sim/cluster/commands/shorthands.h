// The shorthands that several commands share: names in place of numbers, and numbers with a fraction.
#pragma once

#include <optional>

#include "sim/cluster/commands/type.h"

namespace wt::cluster::commands {

// Returns a number times 10 to the power `digits`, rounded. It returns nothing for a negative number, and for
// a result above `limit`.
std::optional<std::int64_t> scaled(const json::value& number, int digits, std::int64_t limit);

// Sets the field `target` to the microseconds in the field `name`, which counts milliseconds.
Status expand_milliseconds(std::string_view name, const json::value& value, std::string_view target,
                           json::object& fields);

// Returns the key of a Kafka API whose name is written in any letter case.
std::optional<std::int16_t> api_key_from_name(std::string_view name);
// Adds the shorthand "api" for the field "api_key".
void add_api_shorthand(Table& table);

}  // namespace wt::cluster::commands
