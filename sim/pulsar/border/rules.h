// Finds a rule in the tables of both protocols, and warns when the other protocol's client has passed it.
#pragma once

#include <string>
#include <string_view>

#include "sim/broker/border.h"

namespace wt::pulsar {

// The rule is a policy, a setting, a topic config or a row of rule_table.inc, and must exist.
config::Reach reach_of(std::string_view rule);

// `fact` is a sentence about what the client has done.
inline void warn_of_passed_rule(broker::Border& border, std::string_view rule, const std::string& fact) {
  border.warn(rule, reach_of(rule), fact);
}

}  // namespace wt::pulsar
