// What brokers ask each other about transactions. Clients of the right kind ask the same with
// AddPartitionsToTxn (from version 4 on) and WriteTxnMarkers.
#pragma once

#include <string>
#include <vector>

#include "sim/kafka/transactions/transaction.h"

namespace wt::kafka {

// To the coordinator: are these partitions in the producer's transaction? Or: put them there.
struct JoinTransaction {
  struct Response {
    std::vector<ErrorCode> codes;  // as `partitions`
  };
  std::string transactional_id;
  ProducerIdentity producer;
  std::vector<TransactionPartition> partitions;
  bool verify_only = true;
  std::int16_t client_version = 0;
  bool from_client = false;  // which may not write to the brokers' own topics
};

// To the leaders of a transaction's partitions: it has ended.
struct WriteMarkers {
  struct Response {
    std::vector<ErrorCode> codes;  // as `partitions`
  };
  ProducerIdentity producer;
  bool committed = false;
  std::int32_t coordinator_epoch = -1;
  std::int16_t version = 0;  // of the transaction
  std::vector<TransactionPartition> partitions;
  std::vector<std::int32_t> leader_epochs;  // As `partitions`. A client's request has none.
};

}  // namespace wt::kafka
