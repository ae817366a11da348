// Prints an Avro schema without white space, with its attributes in the order of Apache Avro's Java library.
#pragma once

#include <cstdint>
#include <string>

#include "sim/kernel/status.h"
#include "sim/registry/avro/definition.h"

namespace wt::registry::avro {

enum class Form : std::uint8_t {
  stored,      // Imported types appear by name, as in all forms.
  sorted,      // Properties, aliases and the keys of defaults are sorted.
  normalized,  // In addition, defaults and namespaces change as in Confluent's normalization.
};

// The status is ResourceExhausted if the text would be nested too deeply to be parsed again. That can happen
// although the schema's own text was not, because a type is defined where it is first used.
StatusOr<std::string> print_definition(const Definition& definition, Form form);

}  // namespace wt::registry::avro
