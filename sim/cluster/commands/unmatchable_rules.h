// Finds fault rules that no request can ever match, so that a test cannot pass because its fault never
// happened.
#pragma once

#include "sim/cluster/cluster.h"
#include "sim/cluster/json_fields.h"

namespace wt::cluster::commands {

// Takes the fields of `add_rule` without shorthands, and returns InvalidArgument with the reason.
Status check_matchable(const json::object& fields);

// Raises a warning if the rule is for a broker that the cluster lacks. It is no error, because recordings of
// earlier releases hold such rules, and only strict mode may reject them.
Status check_broker_filter(Cluster& cluster, const FaultRule& rule);

}  // namespace wt::cluster::commands
