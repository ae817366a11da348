// Invariants of the client of the bookies.
#pragma once

#include <vector>

#include "sim/ledgers/client.h"

namespace wt::ledgers {

// Checks that the order in which the client tries the bookies has each of them once. A read that left one out
// could report the loss of an entry that still exists.
void check_bookie_order(const LedgerOptions& options, const std::vector<NodeId>& order);

// Checks that an entry which is reported as durable is on an ack quorum of different bookies, and that no
// more than a write quorum has acknowledged it.
void check_durable_entry(const LedgerOptions& options, const std::vector<NodeId>& acknowledged);

}  // namespace wt::ledgers
