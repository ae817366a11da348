// Lets a judge see what the transaction coordinators write, and what they confirm without writing.
#pragma once

#include <string_view>
#include <vector>

#include "sim/kafka/transactions/transaction.h"

namespace wt::kafka {

class TransactionShard;

// A coordinator has agreed to a request of transaction version 1 from its memory alone. Only a write would
// have told it that it is deposed.
struct Confirmation {
  std::string_view transactional_id;
  ProducerIdentity producer;
  std::vector<TransactionPartition> partitions;  // It is empty if the request was to end the transaction.
};

class CoordinatorWatcher {
 public:
  virtual ~CoordinatorWatcher() = default;
  virtual void on_write(const TransactionShard& shard, std::string_view transactional_id) = 0;
  virtual void on_confirmation(const TransactionShard& shard, const Confirmation& confirmation) = 0;
};

}  // namespace wt::kafka
