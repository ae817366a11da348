// Excuses a defect of transaction version 1, in which all transactions of a producer have one epoch. A
// deposed coordinator has missed that a transaction has ended or begun, and confirms a request of another
// one. The records concerned then share the outcome of an earlier or a later transaction, or hang.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "sim/clients/history.h"

namespace wt::clients {

// A coordinator has given it after a successor had written a record for the same transactional id.
struct StaleConfirmation {
  std::string transactional_id;
  std::int32_t broker = -1;
  std::int64_t producer_id = -1;
  std::int16_t epoch = -1;
  std::set<History::Place> places;  // They were added or verified. Without any, an end was confirmed.
  History::Moment at = 0;
};

// Returns a sentence that names the coordinator and what it has confirmed.
std::string describe(const StaleConfirmation& stale);

// Makes it unknown whether the records that relied on the confirmation were committed, and returns whether
// there are any. They must still be in the log.
bool excuse_stale_confirmation(const StaleConfirmation& stale, const History& original, History& history);

}  // namespace wt::clients
