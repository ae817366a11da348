// The settings that decide which schemas a topic takes.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "sim/controller/image.h"
#include "sim/pulsar/schemas/rules.h"
#include "sim/pulsar/wire/common.h"

namespace wt::pulsar {

enum class Strategy : std::uint8_t {
  always_incompatible,
  always_compatible,
  backward,
  forward,
  full,
  backward_transitive,
  forward_transitive,
  full_transitive,
};

// Returns the name that the admin API uses, such as "FULL_TRANSITIVE".
std::string_view strategy_name(Strategy strategy);
// Returns nothing for "UNDEFINED", and for every other text that is no strategy.
std::optional<Strategy> strategy_from_name(std::string_view name);

// The brokers' options are one of these, and so is what holds for a topic in the end.
struct SchemaPolicy {
  std::optional<Strategy> strategy;
  bool auto_update = true;           // A client may register a new version.
  bool validation_enforced = false;  // A producer without a schema is rejected if the topic has one.
  SchemaRules rules = SchemaRules::streamnative;

  // Returns the strategy for schemas of this type. It is both what the checks apply and what the API reports.
  Strategy strategy_for(SchemaType type) const;
  bool enforces_on_consumers() const { return validation_enforced && rules == SchemaRules::documented; }
};

// Lays a namespace's policies and the dynamic settings over `of_brokers`. `name_space` is "tenant/namespace".
SchemaPolicy namespace_schema_policy(const controller::MetadataImage& image, std::string_view name_space,
                                     const SchemaPolicy& of_brokers);
// Lays the topic's own policies over those. `topic` is Kafka's name, and the topic need not exist.
SchemaPolicy topic_schema_policy(const controller::MetadataImage& image, std::string_view topic,
                                 const SchemaPolicy& of_brokers);

}  // namespace wt::pulsar
