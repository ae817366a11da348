// Habits of clients that lose or duplicate records as soon as a fault occurs.
#pragma once

#include <string>
#include <vector>

#include "harness/check/oracle/roles.h"

namespace wt::harness::oracle {

// Returns a sentence for each commit that precedes its output, each commit outside the transaction, and each
// use of read_uncommitted on a topic with transactions.
std::vector<std::string> find_warnings(const History& history, const Roles& roles);

}  // namespace wt::harness::oracle
