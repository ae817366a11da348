// InitProducerId, and what ends a producer's transaction without its doing.
#include <algorithm>

#include "sim/kafka/transactions/transaction.h"
#include "sim/kernel/probe.h"

namespace wt::kafka {
namespace {

// Whether the producer that asks may be the one that is known. Its epoch is judged later.
bool knows(const Transaction& now, const ProducerIdentity& expected) {
  if (now.producer.epoch == -1 || expected.id == now.producer.id) return true;
  // It got a new id when its epochs were used up, and never heard of it.
  return expected.id == now.previous_producer_id && is_exhausted(expected.epoch);
}

// The next producer under this transactional id, with nothing open.
TransactionPlan begin_anew(const Transaction& now, const InitRequest& request, const PlanContext& context,
                           const ProducerIdentity& producer, std::int16_t last_epoch) {
  TransactionPlan plan;
  plan.check = "begins";
  Transaction& next = plan.next.emplace(now);
  next.state = TransactionState::empty;
  next.previous_producer_id = now.producer.id;
  next.producer = producer;
  next.last_producer_epoch = last_epoch;
  next.timeout_ms = request.timeout_ms;
  next.partitions.clear();
  next.start_ms = -1;
  next.update_ms = context.now_ms;
  plan.producer = producer;
  return plan;
}

TransactionPlan raise_epoch(const Transaction& now, const InitRequest& request, const PlanContext& context) {
  const std::int16_t epoch = now.producer.epoch;
  if (is_exhausted(epoch)) return refuse_plan(ErrorCode::kUnknownServerError, "exhausted_epoch");
  ProducerIdentity raised{now.producer.id, static_cast<std::int16_t>(epoch + 1)};
  if (epoch == -1) raised.epoch = context.first_epoch;
  // A new instance: whoever used the id before is fenced for good.
  if (!request.expected) return begin_anew(now, request, context, raised, -1);
  if (epoch == -1 || request.expected->epoch == epoch)
    return begin_anew(now, request, context, raised, epoch);
  WT_PROBE(request.expected->epoch == now.last_producer_epoch, "transaction.init.retried");
  // It asks again: the answer was lost.
  if (request.expected->epoch == now.last_producer_epoch)
    return begin_anew(now, request, context, now.producer, now.last_producer_epoch);
  return refuse_plan(ErrorCode::kProducerFenced, "expected_epoch");
}

}  // namespace

TransactionPlan plan_init(const TransactionEntry* entry, const InitRequest& request,
                          const PlanContext& context) {
  if (entry == nullptr && !context.new_producer_id) return plan_with_new_producer_id();
  Transaction fresh;
  fresh.producer.id = context.new_producer_id.value_or(-1);
  const Transaction& now = entry == nullptr ? fresh : entry->now;
  if (entry != nullptr && entry->pending) return refuse_plan(ErrorCode::kConcurrentTransactions, "pending");
  if (request.expected && !knows(now, *request.expected))
    return refuse_plan(ErrorCode::kProducerFenced, "producer_id");
  if (is_preparing(now.state)) return refuse_plan(ErrorCode::kConcurrentTransactions, "preparing");
  // The client asks again and gets an epoch that nobody has seen yet.
  if (now.state == TransactionState::ongoing) return plan_fence(*entry, context);
  const bool last_epoch = is_exhausted(now.producer.epoch);
  if (!last_epoch || (request.expected && request.expected->epoch != now.producer.epoch))
    return raise_epoch(now, request, context);
  if (!context.new_producer_id) return plan_with_new_producer_id();
  const std::int16_t last = request.expected ? now.producer.epoch : std::int16_t{-1};
  return begin_anew(now, request, context, {*context.new_producer_id, 0}, last);
}

TransactionPlan plan_fence(const TransactionEntry& entry, const PlanContext& context) {
  const Transaction& now = entry.now;
  const bool raises = end_raises_epoch(context.cluster_version);
  const bool rotates =
      raises && context.switches.fence_rotates_producer_id && is_exhausted(now.producer.epoch);
  if (rotates && !context.new_producer_id) return plan_with_new_producer_id();
  TransactionPlan plan = refuse_plan(ErrorCode::kConcurrentTransactions, "fences");
  Transaction& next = plan.next.emplace(now);
  next.state = TransactionState::prepare_abort;
  next.previous_producer_id = now.producer.id;
  next.next_producer_id = rotates ? *context.new_producer_id : -1;
  next.update_ms = context.now_ms;
  next.client_version = raises ? context.cluster_version : std::int16_t{0};
  WT_PROBE(rotates, "transaction.fence.exhausts_epoch");
  WT_PROBE(entry.fence_failed, "transaction.fence.after_failed_write");
  // An epoch that was raised in vain was shown to nobody: it serves again.
  int raise_by = !raises && entry.fence_failed ? 0 : 1;
  if (raises && !context.switches.abort_bumps_epoch_once) raise_by = 2;
  const int epoch = std::min<int>(now.producer.epoch + raise_by, kMaxProducerEpoch);
  next.producer.epoch = static_cast<std::int16_t>(epoch);
  // From version 2 on the producer that was timed out can take its id back.
  next.last_producer_epoch = raises ? now.producer.epoch : std::int16_t{-1};
  return plan;
}

}  // namespace wt::kafka
