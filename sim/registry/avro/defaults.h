// The default values of fields.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "sim/registry/avro/budget.h"
#include "sim/registry/avro/definition.h"

namespace wt::registry::avro {

// How far the parser has come with a type. A name can be used before its definition, and inside it.
enum class Progress : std::uint8_t { only_named, open, complete };

// Reads the default of a float or a double that is given as a string, as Java's Double.parseDouble does. The
// result is a number, or one of the strings "NaN", "Infinity" and "-Infinity".
std::optional<JsonValue> read_floating_default(std::string_view text);

// Tells whether `value` may be the default of a field of the type `id`. `progress` has an item for each type,
// or none if all are complete.
bool is_valid_default(const Definition& definition, std::span<const Progress> progress, TypeId id,
                      const JsonValue& value, Budget& budget);

// Tells whether Avro's Java decoder can make a value of a valid default. It cannot for a symbol that the enum
// lacks, and it takes the first record or enum of a union whatever the default is.
bool is_usable_default(const Definition& definition, TypeId id, const JsonValue& value, Budget& budget);

}  // namespace wt::registry::avro
