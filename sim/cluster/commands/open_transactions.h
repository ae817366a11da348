// Ends the transactions that a test has left open, so that they hide no records from the next one.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "sim/cluster/transactions.h"

namespace wt::cluster::commands {

// Returns whether the coordinators of both protocols have loaded their logs, and so know all transactions and
// groups.
bool are_coordinators_ready(Cluster& cluster);

// The transactions that had not ended at one instant. Later ones are left alone, so that a client that keeps
// running cannot delay the end for ever.
class OpenTransactions {
 public:
  explicit OpenTransactions(Cluster& cluster);

  // Aborts those that are undecided, and returns whether all have ended.
  bool abort();
  // Returns the id of one that has not ended, or an empty text.
  std::string first_left() const { return left_.empty() ? "" : left_.front().transactional_id; }

 private:
  Cluster& cluster_;
  std::vector<TransactionView> left_;
};

// Writes an abort marker for each transaction that began below `offset` and is still open in the partition.
// It is meant for hanging transactions, which no coordinator knows.
Task<broker::Refusal> abort_hanging_transactions(Process& leader,
                                                 std::shared_ptr<broker::Partition> partition,
                                                 std::int64_t offset);

}  // namespace wt::cluster::commands
