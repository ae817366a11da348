// Lays loaded records out as a producer with transactions leaves them, some of which it has aborted.
#pragma once

#include <vector>

#include "sim/formats/records/entry.h"

namespace wt::cluster::dump {

// Each Kafka batch but the last becomes a committed transaction, and is followed by a transaction without
// records and by an aborted copy of the next batch. The last stays as it is, so that the log ends with a
// record. The entries get new offsets from the first one on, and gaps are closed.
std::vector<formats::Entry> in_transactions(const std::vector<formats::Entry>& entries);

}  // namespace wt::cluster::dump
