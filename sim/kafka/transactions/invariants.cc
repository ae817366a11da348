#include "sim/kafka/transactions/invariants.h"

#include <algorithm>
#include <string>

#include "absl/strings/str_cat.h"
#include "sim/kernel/finding.h"

namespace wt::kafka {
namespace {

bool is_legal_transition(const Transaction& now, const Transaction& next) {
  const bool is_ongoing = now.state == TransactionState::ongoing;
  const bool is_idle = !is_ongoing && !is_preparing(now.state);
  switch (next.state) {
    case TransactionState::empty:
      return is_idle;
    case TransactionState::ongoing:
      return is_idle || is_ongoing;
    case TransactionState::prepare_commit:
      return is_ongoing;
    case TransactionState::prepare_abort:
      // From version 2 on, a producer may abort a transaction that the coordinator has not heard of.
      return is_ongoing || (is_idle && end_raises_epoch(next.client_version));
    case TransactionState::complete_commit:
      return now.state == TransactionState::prepare_commit;
    case TransactionState::complete_abort:
      return now.state == TransactionState::prepare_abort;
    case TransactionState::dead:
    case TransactionState::prepare_epoch_fence:
      break;
  }
  return false;
}

bool is_legal_producer_change(const Transaction& now, const Transaction& next) {
  // The id has no producer until its first record is durable.
  if (now.producer.epoch < 0) return true;
  if (next.producer.id == now.producer.id && next.producer.epoch >= now.producer.epoch) return true;
  // The producer id is replaced when its epochs run out, or when the decision has named its successor.
  const bool is_successor = is_preparing(now.state) && next.producer.id == now.next_producer_id;
  return next.producer.epoch == 0 && (is_exhausted(now.producer.epoch) || is_successor);
}

bool keeps_partitions(const Transaction& now, const Transaction& next) {
  if (is_preparing(next.state)) return next.partitions == now.partitions;
  if (next.state != TransactionState::ongoing) return next.partitions.empty();
  return std::includes(next.partitions.begin(), next.partitions.end(), now.partitions.begin(),
                       now.partitions.end());
}

std::string describe_transaction(const Transaction& transaction) {
  return absl::StrCat(std::string(state_name(transaction.state)), " (producer ", transaction.producer.id,
                      ", epoch ", transaction.producer.epoch, ", ", transaction.partitions.size(),
                      " partitions)");
}

}  // namespace

void check_transition(std::string_view id, const Transaction& now, const Transaction& next) {
  const auto step = [&] {
    return absl::StrCat("transactional id '", std::string(id), "' goes from ", describe_transaction(now),
                        " to ", describe_transaction(next));
  };
  WT_INVARIANT(is_legal_transition(now, next), "transaction.state", step());
  WT_INVARIANT(is_legal_producer_change(now, next), "transaction.epoch", step());
  WT_INVARIANT(keeps_partitions(now, next), "transaction.partitions", step());
}

void check_completion(std::string_view id, const Transaction& decided, const Transaction& next,
                      std::size_t missing_markers) {
  check_transition(id, decided, next);
  WT_INVARIANT(missing_markers == 0, "transaction.markers",
               absl::StrCat("transactional id '", std::string(id), "' completes while ", missing_markers,
                            " partitions have no marker"));
}

}  // namespace wt::kafka
