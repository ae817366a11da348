// The part of history_check.h that is about Pulsar's message ids and subscriptions.
#pragma once

#include "harness/check/history/history_removals.h"

namespace wt::clients {

// `committed` has the records by offset, as the audit's reader of committed records has found them.
void check_deliveries(const History& history, const Audit& audit, const WriteIndex& writes,
                      const Removals& removals,
                      const std::map<History::Place, std::map<std::int64_t, RecordId>>& committed,
                      Findings& findings);

}  // namespace wt::clients
