// Looks at one Pulsar subscription, at a cost that does not grow with the others of its topic.
#pragma once

#include "sim/cluster/subscriptions.h"

namespace wt::cluster {

// Returns what subscriptions_of() has for that name.
std::optional<std::vector<SubscriptionView>> subscriptions_named(Cluster& cluster, std::string_view topic,
                                                                 const std::string& name);

}  // namespace wt::cluster
