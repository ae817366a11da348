// The definition of one Kafka config, and the functions that build it at compile time.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <string_view>

namespace wt::config {

// A release is known by its minor version, so 4 is Kafka 4.4.
inline constexpr int kOldestRelease = 0;
inline constexpr int kNewestRelease = 4;

// The values are those of DescribeConfigs.
enum class Type : std::int8_t {
  unknown = 0,
  boolean = 1,
  string = 2,
  integer = 3,
  short_integer = 4,
  long_integer = 5,
  floating = 6,
  list = 7,
  class_name = 8,
  password = 9
};

// What a value must satisfy beyond its type.
enum class Rule : std::uint8_t {
  none,
  at_least,
  between,
  one_of,
  one_of_any_case,
  list_of,
  not_empty,
  any_items,  // Only such a list may have empty items.
  throttled_replicas,
  gzip_level
};

enum class Listing : std::uint8_t {
  always,
  internal,  // DescribeConfigs lists the config only when it is set.
  plug_in,   // A plug-in reads the config, so a broker neither validates it nor reveals its value.
  rate,      // A broker knows the type of a replication rate, and describes it only when it is set.
};

struct Def {
  std::string_view name;
  // The broker config that applies where the resource has no value. A broker config has its own name here.
  std::string_view broker_name;
  std::optional<std::string_view> default_text;  // DescribeConfigs reports this default.
  std::int64_t default_number = 0;               // Readers of a number or a boolean get this default.
  std::string_view allowed_values;               // The form is "a, b".
  const Def* lower_bound = nullptr;              // These broker configs limit what a group may choose.
  const Def* upper_bound = nullptr;
  std::int32_t low = 0;
  std::int32_t high = 0;
  std::int32_t own_low = 0;  // Wavetank's limits for a line of a broker's file can be narrower than Kafka's.
  std::int32_t own_high = std::numeric_limits<std::int32_t>::max();
  Type type = Type::unknown;
  Rule rule = Rule::none;
  Listing listing = Listing::always;
  std::uint8_t releases = std::numeric_limits<std::uint8_t>::max();  // Each release has one bit.
  bool is_of_broker = false;
  bool is_read_only = false;
  bool is_of_coordinators = false;
  bool has_default_as_synonym = false;

  constexpr bool is_sensitive() const { return type == Type::password; }
  constexpr bool is_in(int release) const { return ((releases >> release) & 1) != 0; }

  constexpr Def with_default(std::string_view text) const {
    Def def = *this;
    def.default_text = text;
    def.default_number = 0;
    if (type == Type::boolean) def.default_number = text == "true" ? 1 : 0;
    if (type != Type::integer && type != Type::short_integer && type != Type::long_integer) return def;
    for (const char digit : text) {
      if (digit != '-') def.default_number = 10 * def.default_number + (digit - '0');
    }
    if (text.starts_with('-')) def.default_number = -def.default_number;
    return def;
  }
  // Wavetank's default differs from Kafka's, and docs/reference/configuration.md says why.
  constexpr Def own_default(std::int64_t number) const {
    Def def = *this;
    def.default_number = number;
    return def;
  }

  constexpr Def with_rule(Rule chosen, std::string_view values = {}) const {
    Def def = *this;
    def.rule = chosen;
    def.allowed_values = values;
    return def;
  }
  constexpr Def one_of(std::string_view values) const { return with_rule(Rule::one_of, values); }
  constexpr Def one_of_any_case(std::string_view values) const {
    return with_rule(Rule::one_of_any_case, values);
  }
  constexpr Def list_of(std::string_view values) const { return with_rule(Rule::list_of, values); }
  constexpr Def at_least(std::int32_t lowest) const {
    Def def = with_rule(Rule::at_least);
    def.low = def.own_low = lowest;
    return def;
  }
  constexpr Def between(std::int32_t lowest, std::int32_t highest) const {
    Def def = with_rule(Rule::between);
    def.low = def.own_low = lowest;
    def.high = def.own_high = highest;
    return def;
  }
  constexpr Def own_limits(std::int32_t lowest,
                           std::int32_t highest = std::numeric_limits<std::int32_t>::max()) const {
    Def def = *this;
    def.own_low = lowest;
    def.own_high = highest;
    return def;
  }
  constexpr Def not_below(const Def& bound) const {
    Def def = *this;
    def.lower_bound = &bound;
    return def;
  }
  constexpr Def not_above(const Def& bound) const {
    Def def = *this;
    def.upper_bound = &bound;
    return def;
  }

  constexpr Def not_in(int release) const {
    Def def = *this;
    def.releases = static_cast<std::uint8_t>(releases & ~(1U << release));
    return def;
  }
  constexpr Def since(int first) const {
    Def def = *this;
    def.releases = static_cast<std::uint8_t>(releases & ~((1U << first) - 1));
    return def;
  }
  constexpr Def until(int last) const {
    Def def = *this;
    def.releases = static_cast<std::uint8_t>(releases & ((2U << last) - 1));
    return def;
  }

  // Only a broker's file can set the config.
  constexpr Def read_only() const {
    Def def = *this;
    def.is_read_only = true;
    return def;
  }
  constexpr Def of_coordinators() const {
    Def def = *this;
    def.is_of_coordinators = true;
    return def;
  }
  constexpr Def listed_as(Listing chosen) const {
    Def def = *this;
    def.listing = chosen;
    return def;
  }
  constexpr Def falls_back_to(std::string_view broker_config) const {
    Def def = *this;
    def.broker_name = broker_config;
    return def;
  }
  // DescribeConfigs lists the default among the synonyms, although no broker config gives it.
  constexpr Def default_is_synonym() const {
    Def def = *this;
    def.has_default_as_synonym = true;
    return def;
  }
};

// The type of a row's symbol decides what Resolver::get() returns for it.
template <Type kType>
struct Row : Def {};

// Defines a config of a topic, a group or a subscription that no broker config gives a default.
constexpr Def own_def(Type type, std::string_view name) {
  Def def;
  def.type = type;
  def.name = name;
  return def;
}
constexpr Def own_def(Type type, std::string_view name, std::string_view default_text) {
  return own_def(type, name).with_default(default_text);
}

constexpr Def broker_def(Type type, std::string_view name) {
  Def def = own_def(type, name).falls_back_to(name);
  def.is_of_broker = true;
  return def;
}
constexpr Def broker_def(Type type, std::string_view name, std::string_view default_text) {
  return broker_def(type, name).with_default(default_text);
}

// Defines a config of a topic or a group that has the type, the default and the rule of a broker config.
constexpr Def inherited_def(std::string_view name, const Def& of_broker) {
  Def def = own_def(of_broker.type, name).with_rule(of_broker.rule, of_broker.allowed_values);
  def.broker_name = of_broker.name;
  def.default_text = of_broker.default_text;
  def.default_number = of_broker.default_number;
  def.low = of_broker.low;
  def.high = of_broker.high;
  return def;
}

}  // namespace wt::config
