#include "sim/pulsar/transactions/invariants.h"

#include <algorithm>
#include <string>

#include "absl/strings/str_cat.h"
#include "sim/kernel/finding.h"

namespace wt::pulsar {

void check_txn_change(const TxnId& id, const Transaction& now, const Transaction& next) {
  const bool is_complete = next.status == TxnStatus::committed || next.status == TxnStatus::aborted;
  WT_INVARIANT(now.status == TxnStatus::open && !is_complete, "pulsar.txn.transition",
               absl::StrCat("the transaction ", id.text(), " goes from ", std::string(name_of(now.status)),
                            " to ", std::string(name_of(next.status))));
  WT_INVARIANT(next.owner == now.owner && next.start_ms == now.start_ms && next.timeout_ms == now.timeout_ms,
               "pulsar.txn.identity",
               absl::StrCat("the transaction ", id.text(), " gets another owner or deadline"));
  WT_INVARIANT(std::ranges::includes(next.participants, now.participants), "pulsar.txn.participants",
               absl::StrCat("the transaction ", id.text(), " loses a participant"));
}

void check_txn_ending(const TxnId& id, const Transaction& now) {
  WT_INVARIANT(now.status != TxnStatus::open, "pulsar.txn.undecided",
               absl::StrCat("the transaction ", id.text(), " is ended while it is open"));
}

void check_txn_completion(const TxnId& id, const Transaction& now, std::size_t unconfirmed) {
  check_txn_ending(id, now);
  WT_INVARIANT(unconfirmed == 0, "pulsar.txn.completion",
               absl::StrCat("the transaction ", id.text(), " completes before ", unconfirmed,
                            " participants have ended it"));
}

}  // namespace wt::pulsar
