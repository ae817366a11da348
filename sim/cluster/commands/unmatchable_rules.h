// Finds fault rules that no request can ever match, so that a test cannot pass because its fault never
// happened.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "sim/cluster/cluster.h"
#include "sim/cluster/json_fields.h"

namespace wt::cluster::commands {

// Takes the fields of `add_rule` without shorthands, and returns InvalidArgument with the reason.
Status check_matchable(const json::object& fields);

// Returns InvalidArgument if the rule is for a broker that the cluster lacks. A broker that is down counts.
Status check_broker_filter(const Cluster& cluster, const FaultRule& rule);

// Returns why a valid rule cannot act in such a cluster.
std::optional<std::string> why_idle(const ClusterOptions& options, const FaultRule& rule);

// Each returns " Did you mean 'NAME'?" or an empty string. That of a known point is empty.
std::string action_hint(std::string_view name);
std::string error_hint(std::string_view name);
std::string point_hint(std::string_view name);

}  // namespace wt::cluster::commands
