// Invariants of the transaction coordinator, checked before it writes a record.
//
// They constrain the step and never the state that it starts from. A client may write to __transaction_state,
// and compaction removes intermediate records, so any state can follow any other in the log.
#pragma once

#include <cstddef>
#include <string_view>

#include "sim/kafka/transactions/transaction.h"

namespace wt::kafka {

// Checks that the state change is legal, that the producer epoch does not fall, and that no partition is lost
// before it has its marker. For a new transactional id, `now` is a default Transaction.
void check_transition(std::string_view id, const Transaction& now, const Transaction& next);

// Also checks that every partition has its marker.
void check_completion(std::string_view id, const Transaction& decided, const Transaction& next,
                      std::size_t missing_markers);

}  // namespace wt::kafka
