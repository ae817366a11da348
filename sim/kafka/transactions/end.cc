// EndTxn in both versions, and the end of all ends.
#include <algorithm>
#include <array>

#include "sim/kafka/transactions/transaction.h"
#include "sim/kernel/probe.h"

namespace wt::kafka {
namespace {

constexpr std::array<std::string_view, 8> kStateNames = {"Empty",        "Ongoing",          "PrepareCommit",
                                                         "PrepareAbort", "CompleteCommit",   "CompleteAbort",
                                                         "Dead",         "PrepareEpochFence"};

bool was_commit(TransactionState state) {
  return state == TransactionState::prepare_commit || state == TransactionState::complete_commit;
}

// The decision. Its record names the producer for the markers; for version 2 that is the raised epoch.
TransactionPlan decide(const Transaction& now, const EndRequest& request, const PlanContext& context) {
  const bool raises = end_raises_epoch(request.client_version);
  const bool rotates = raises && is_exhausted(now.producer.epoch);
  if (rotates && !context.new_producer_id) return plan_with_new_producer_id();
  WT_PROBE(rotates, "transaction.end.exhausts_epoch");
  TransactionPlan plan;
  plan.check = "ends";
  Transaction& next = plan.next.emplace(now);
  next.state = request.commit ? TransactionState::prepare_commit : TransactionState::prepare_abort;
  next.previous_producer_id = now.producer.id;
  next.next_producer_id = rotates ? *context.new_producer_id : -1;
  next.update_ms = context.now_ms;
  next.client_version = request.client_version;
  if (now.state != TransactionState::ongoing) next.start_ms = context.now_ms;
  if (raises) {
    next.last_producer_epoch = now.producer.epoch;
    if (now.producer.epoch < kMaxProducerEpoch) ++next.producer.epoch;
  }
  plan.producer = rotates ? ProducerIdentity{next.next_producer_id, 0} : next.producer;
  return plan;
}

// The same request again, or the opposite of what was decided.
TransactionPlan end_again(const Transaction& now, bool commit) {
  if (was_commit(now.state) != commit) return refuse_plan(ErrorCode::kInvalidTxnState, "other_result");
  if (is_preparing(now.state)) return refuse_plan(ErrorCode::kConcurrentTransactions, "preparing");
  TransactionPlan plan = refuse_plan(ErrorCode::kNone, "ended");
  plan.producer = now.producer;
  return plan;
}

TransactionPlan end_keeping_epoch(const TransactionEntry& entry, const EndRequest& request,
                                  const PlanContext& context) {
  const Transaction& now = entry.now;
  if (now.producer.id != request.producer.id)
    return refuse_plan(ErrorCode::kInvalidProducerIdMapping, "producer_id");
  if (now.producer.epoch != request.producer.epoch) return refuse_plan(ErrorCode::kProducerFenced, "epoch");
  if (entry.pending) return refuse_plan(ErrorCode::kConcurrentTransactions, "pending");
  if (now.state == TransactionState::ongoing) return decide(now, request, context);
  if (now.state == TransactionState::empty) return refuse_plan(ErrorCode::kInvalidTxnState, "nothing_open");
  return end_again(now, request.commit);
}

TransactionPlan end_raising_epoch(const TransactionEntry& entry, const EndRequest& request,
                                  const PlanContext& context) {
  const Transaction& now = entry.now;
  const ProducerIdentity& asks = request.producer;
  // The producer does not know yet what it was given when its transaction ended.
  const bool rotated =
      asks.id == now.previous_producer_id && asks.epoch == kMaxProducerEpoch - 1 && now.producer.epoch == 0;
  const bool raised = now.producer.epoch == asks.epoch + 1;
  const bool current = now.producer.epoch == asks.epoch;
  if (entry.pending) return refuse_plan(ErrorCode::kConcurrentTransactions, "pending");
  if (now.producer.id != asks.id && !rotated)
    return refuse_plan(ErrorCode::kInvalidProducerIdMapping, "producer_id");
  const bool complete =
      now.state == TransactionState::complete_commit || now.state == TransactionState::complete_abort;
  const bool may_be_current = !is_preparing(now.state);
  const bool may_be_again = is_preparing(now.state) || complete;
  const bool again = (may_be_again && raised) || (complete && rotated);
  if (!again && !(may_be_current && current)) return refuse_plan(ErrorCode::kProducerFenced, "epoch");
  WT_PROBE(again && raised, "transaction.end.retried");
  WT_PROBE(again && rotated, "transaction.end.retried_with_old_id");
  if (again) return end_again(now, request.commit);
  // A transaction without partitions was never told to the coordinator: it can be aborted all the same.
  if (now.state != TransactionState::ongoing && request.commit)
    return refuse_plan(ErrorCode::kInvalidTxnState, "nothing_open");
  return decide(now, request, context);
}

}  // namespace

std::string_view state_name(TransactionState state) {
  return kStateNames.at(static_cast<std::size_t>(state));
}

bool is_state_name(std::string_view name) {
  return std::find(kStateNames.begin(), kStateNames.end(), name) != kStateNames.end();
}

TransactionPlan plan_end(const TransactionEntry* entry, const EndRequest& request,
                         const PlanContext& context) {
  if (entry == nullptr) return refuse_plan(ErrorCode::kInvalidProducerIdMapping, "unknown_id");
  return end_raises_epoch(request.client_version) ? end_raising_epoch(*entry, request, context)
                                                  : end_keeping_epoch(*entry, request, context);
}

Transaction plan_complete(const Transaction& now, std::int64_t now_ms) {
  Transaction next = now;
  next.state = was_commit(now.state) ? TransactionState::complete_commit : TransactionState::complete_abort;
  next.previous_producer_id = now.producer.id;
  if (end_raises_epoch(now.client_version) && now.next_producer_id != -1)
    next.producer = {now.next_producer_id, 0};
  next.next_producer_id = -1;
  next.partitions.clear();
  next.update_ms = now_ms;
  return next;
}

bool is_timed_out(const Transaction& transaction, std::int64_t now_ms) {
  return transaction.state == TransactionState::ongoing &&
         transaction.start_ms + transaction.timeout_ms < now_ms;
}

bool is_forgotten(const Transaction& transaction, std::int64_t now_ms, std::int64_t expiration_ms) {
  const bool idle = transaction.state != TransactionState::ongoing && !is_preparing(transaction.state);
  return idle && now_ms - transaction.update_ms >= expiration_ms;
}

TransactionPlan refuse_plan(ErrorCode code, std::string_view check) {
  TransactionPlan plan;
  plan.code = code;
  plan.check = check;
  return plan;
}

TransactionPlan plan_with_new_producer_id() {
  TransactionPlan plan;
  plan.needs_producer_id = true;
  return plan;
}

}  // namespace wt::kafka
