// Invariants of Pulsar's transaction coordinator, checked before it writes a record or calls a participant.
#pragma once

#include <cstddef>

#include "sim/pulsar/transactions/transaction.h"

namespace wt::pulsar {

// Checks that only an open transaction changes, by gaining participants or by a decision, and that it keeps
// its owner, its deadline and the participants that it had.
void check_txn_change(const TxnId& id, const Transaction& now, const Transaction& next);

// Checks that a participant is asked to end only a transaction whose decision is in the log.
void check_txn_ending(const TxnId& id, const Transaction& now);

// Checks that a transaction leaves the log only after it was decided and all participants have confirmed it.
void check_txn_completion(const TxnId& id, const Transaction& now, std::size_t unconfirmed);

}  // namespace wt::pulsar
