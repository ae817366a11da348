// Recognises a defect that Kafka has too. A fenced producer of transaction version 2 aborts just after its
// successor of version 1 has aborted. The coordinator takes that for a retry and returns the successor's
// epoch, so both write as one producer.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "sim/clients/history.h"

namespace wt::clients {

struct ReturnedZombie {
  std::string what;  // A sentence that names both producers.
  // The transactions that ran after the return in an epoch that both producers have used.
  std::set<std::uint32_t> transactions;
};

std::vector<ReturnedZombie> find_returned_zombies(const History& history);

// Gives one of the history's writes a transaction of its own, which may or may not have been committed.
void forget_outcome(History::Write& write, History& history);
// A write of those transactions may be missing if the other producer has written at its offset. Its outcome
// is unknown if the other producer has asked to end a transaction while it was undecided. All else still
// holds.
void excuse_zombie(const ReturnedZombie& zombie, History& history);

}  // namespace wt::clients
