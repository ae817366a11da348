// Records of a Produce that belong to a transaction: may they go to their partitions?
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/broker/partition.h"
#include "sim/kafka/server/context.h"

namespace wt::kafka {

struct TransactionalRecords {
  std::shared_ptr<broker::Partition> partition;
  formats::BatchHeader header;
  // --- the answer ---
  ErrorCode code = ErrorCode::kNone;         // as a client of Produce understands it
  std::string message;                       // to go with it, or empty
  std::optional<broker::GuardNumber> guard;  // to be shown when they are appended
};

// Asks their coordinator, once for all partitions of the request. It must have a transactional id.
Task<void> admit_records(RequestContext& context, std::vector<TransactionalRecords>& all);

}  // namespace wt::kafka
