// The syntax of Avro's names.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "sim/registry/avro/definition.h"

namespace wt::registry::avro {

// Only Pulsar allows '$' in names, which Java's nested classes have. Only Pulsar lets a type with a namespace
// refer to an enclosing record without one. And only the registry has `Definition::error_as_new`.
enum class Dialect : std::uint8_t { registry, pulsar };

// Tells whether `name` may name a field, a symbol, a type or a part of a namespace.
bool is_valid_name(std::string_view name, Dialect dialect);
bool is_valid_namespace(std::string_view space, Dialect dialect);

// Splits a name with dots. A name without dots belongs to `enclosing_space`.
Name qualify(std::string_view name, std::string_view enclosing_space);

// Returns the name in single quotes for a message, and shortens a long one.
std::string in_quotes(std::string_view name);

}  // namespace wt::registry::avro
