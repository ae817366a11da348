// Fault rules as people write them, with names for APIs and errors, to the call that the simulation takes.
#pragma once

#include "sim/cluster/commands/command.h"
#include "sim/cluster/commands/shorthands.h"

namespace wt::harness {

using cluster::commands::api_key_from_name;

// `body` has the fields of the command add_rule. The status is InvalidArgument for what cannot be meant.
inline StatusOr<cluster::json::object> rule_request(const cluster::json::object& body) {
  using cluster::commands::Command;
  return prepare(*cluster::commands::find(Command::Kind::change, "add_rule"), body);
}

}  // namespace wt::harness
