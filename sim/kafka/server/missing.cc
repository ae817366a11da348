#include "sim/kafka/server/missing.h"

#include <string>

#include "sim/broker/broker.h"
#include "sim/kafka/server/not_built.h"
#include "sim/kafka/transactions/coordinator.h"

namespace wt::kafka {

void log_missing(RequestContext& context, std::string_view sentence) {
  log_once(context.service, std::string(kMissing) + std::string(sentence), context.connection.id);
}

void log_missing_leader(RequestContext& context, std::string_view transactional_id, ErrorCode code) {
  if (code != ErrorCode::kConcurrentTransactions) return;
  ErrorCode closed = ErrorCode::kNone;
  const auto shard = context.service.transactions().shard_of(transactional_id, closed);
  if (shard == nullptr) return;
  for (const TransactionPartition& partition : shard->without_marker(transactional_id)) {
    const controller::TopicState* topic = context.broker.image().topic(partition.topic);
    const auto* state = topic == nullptr ? nullptr : topic->partition(partition.number);
    if (state == nullptr || state->leader >= 0) continue;
    const std::string where = partition.topic + "-" + std::to_string(partition.number);
    log_missing(context, "the last transaction of '" + std::string(transactional_id) +
                             "' cannot end, because " + where + " has no leader");
    return;
  }
}

}  // namespace wt::kafka
