// Finds the rows of Kafka's configs by name, and says what effect each has.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/config/def.h"
#include "sim/config/resource.h"

namespace wt::config {

// Returns the rows in the order of their names.
std::vector<const Def*> defs_of(ResourceType type, int release = kNewestRelease,
                                Listing listing = Listing::always);

// Returns the row of a config that a broker of the release validates, or null.
const Def* find_def(ResourceType type, std::string_view name, int release = kNewestRelease);
// Also finds the configs that only other releases have, and those that a broker does not validate.
const Def* find_any_def(ResourceType type, std::string_view name, int release = kNewestRelease);
// Returns null for a name that ClusterOptions::group_configs cannot have.
const Def* find_coordinator_def(std::string_view name);
// Returns the broker config in other units that applies when this one has no value, or null.
const Def* stand_in_for(std::string_view broker_name);

// Returns " Did you mean 'NAME'?" or an empty string.
std::string nearest_name_hint(ResourceType type, std::string_view name);
// Returns every name that a broker's file may have.
std::vector<std::string_view> broker_file_names();

enum class Effect : std::uint8_t {
  always,
  at_start,        // Kafka can also change the config while it runs, and such a change has no effect here.
  replicated_log,  // The config has an effect only where each broker has its own copy of a log.
  none,
  removed,  // Only older releases of Kafka have the config.
};

// A config has an effect exactly if its row has a symbol.
Effect effect_of(ResourceType type, std::string_view name);

// One line of the manual's tables.
struct Subject {
  Effect effect = Effect::none;
  std::string_view title;
  std::vector<std::string> names;
};
std::vector<Subject> subjects_of(ResourceType type);

}  // namespace wt::config
