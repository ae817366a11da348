// A table that a subscription fills from a compacted topic must end like that of a Kafka consumer.
#pragma once

#include <vector>

#include "harness/check/history/history_removals.h"

namespace wt::clients {

// `got` has all deliveries of the subscription in that partition.
void check_last_values(const History& history, const Audit& audit, const WriteIndex& writes,
                       const Removals& removals, const History::Subscription& subscription,
                       const History::Place& place, const std::vector<const History::Delivery*>& got,
                       Findings& findings);

}  // namespace wt::clients
