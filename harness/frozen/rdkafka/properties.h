// librdkafka's configuration properties, with their types, limits and defaults.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

namespace wt::rdkafka {

enum class Scope : std::uint8_t { global, topic };

struct Property {
  enum class Type : std::uint8_t { text, flag, integer, decimal, choice, choices, alias };
  enum class Effect : std::uint8_t {
    simulated,
    none,   // Setting it raises a warning.
    later,  // The same, and release 2.0.2 does not have it, so a dump leaves it out unless it is set.
  };

  std::string_view name;
  Type type = Type::text;
  const char* preset = nullptr;  // For an alias, it names the other property.
  std::int64_t min = 0;
  std::int64_t max = 0;
  // Commas separate the values, and an equals sign joins a value and its synonyms.
  std::string_view values;
  Effect effect = Effect::simulated;
};

std::span<const Property> properties_of(Scope scope);
// Follows an alias. Returns null for an unknown name.
const Property* find_property(Scope scope, std::string_view name);

}  // namespace wt::rdkafka
