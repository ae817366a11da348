// TransactionShard: transactions that take too long, and ids that nobody uses any more.
#include <algorithm>

#include "sim/kafka/events.h"
#include "sim/kafka/transactions/shard.h"
#include "sim/kernel/hash.h"
#include "sim/kernel/kernel.h"

namespace wt::kafka {
namespace {

constexpr std::size_t kForgottenAtOnce = 500;
// An end takes a dozen events: a hundred thousand of them do not happen at one instant.
constexpr std::size_t kTimedOutAtOnce = 1000;
constexpr DurationNs kBetweenTimeOuts_ns = kMillisecond_ns;
constexpr DurationNs kFarAway_ns = 3650 * 24 * kHour_ns;

}  // namespace

// As a broker looks: at fixed intervals, here counted from when the shard was loaded.
std::optional<TimeNs> TransactionShard::due(const Transaction& transaction) const {
  if (is_preparing(transaction.state)) return std::nullopt;
  const TransactionSettings& settings = services_.settings;
  const bool ongoing = transaction.state == TransactionState::ongoing;
  const std::int64_t since_ms = ongoing ? transaction.start_ms : transaction.update_ms;
  const std::int64_t after_ms =
      ongoing ? transaction.timeout_ms + std::int64_t{1} : settings.id_expiration_ms;
  const DurationNs interval_ns = from_ms(std::max<std::int64_t>(
      1, ongoing ? settings.time_out_check_interval_ms : settings.expiration_check_interval_ms));
  const TimeNs over_ns = std::max(saturating_add(from_ms(since_ms), from_ms(after_ms)), process_.now() + 1);
  if (over_ns - process_.now() > kFarAway_ns) return std::nullopt;
  const std::int64_t intervals = (over_ns - loaded_ns_ + interval_ns - 1) / interval_ns;
  return loaded_ns_ + intervals * interval_ns;
}

void TransactionShard::expect(const Transaction& transaction) {
  const std::optional<TimeNs> then_ns = due(transaction);
  if (!then_ns || (check_ && check_ns_ <= *then_ns)) return;
  process_.cancel(check_);
  check_ns_ = *then_ns;
  check_ = process_.schedule_at(check_ns_, TimerKind::protocol, &TransactionShard::on_time_event, this);
}

void TransactionShard::on_time_event(void* shard, std::uint64_t) {
  auto& self = *static_cast<TransactionShard*>(shard);
  self.check_ = {};
  self.look_for_old();
}

// Nothing happens to an id of which a record is being written.
void TransactionShard::look_for_old() {
  const std::int64_t now_ms = to_ms(process_.now());
  std::vector<std::string> late;
  std::vector<std::string> forgotten;
  for (const auto& [id, kept] : ids_) {
    if (kept.entry.pending) continue;
    if (is_timed_out(kept.entry.now, now_ms)) {
      late.push_back(id);
    } else if (is_forgotten(kept.entry.now, now_ms, services_.settings.id_expiration_ms)) {
      forgotten.push_back(id);
    } else {
      expect(kept.entry.now);
    }
  }
  if (!late.empty()) {
    process_.spawn(
        time_out_all(std::make_shared<const std::vector<std::string>>(std::move(late)), shared_from_this()));
  }
  if (forgotten.empty()) return;
  process_.spawn(
      forget(std::make_shared<const std::vector<std::string>>(std::move(forgotten)), shared_from_this()));
}

Task<void> TransactionShard::time_out_all(std::shared_ptr<const std::vector<std::string>> ids, Self self) {
  for (std::size_t i = 0; i < ids->size() && !log_.stopped(); ++i) {
    if (i > 0 && i % kTimedOutAtOnce == 0) co_await process_.sleep(kBetweenTimeOuts_ns);
    process_.spawn(time_out((*ids)[i], false, self));
  }
}

bool TransactionShard::abort(std::string_view id) {
  const TransactionEntry* entry = find(id);
  if (!log_.ready() || entry == nullptr || entry->now.state != TransactionState::ongoing) return false;
  process_.spawn(time_out(std::string(id), true, shared_from_this()));
  return true;
}

Task<void> TransactionShard::time_out(std::string id, bool early, [[maybe_unused]] Self self) {
  TransactionCall call;
  call.transactional_id = id;
  const TransactionPlanner planner = [this, &id, early](const TransactionEntry* entry,
                                                        const PlanContext& context) {
    const bool open = entry != nullptr && !entry->pending && entry->now.state == TransactionState::ongoing;
    const bool late = open && (early || is_timed_out(entry->now, context.now_ms));
    if (!late) return refuse_plan(ErrorCode::kNone, "ended_in_time");
    TransactionPlan fence = plan_fence(*entry, context);
    const Label why = early ? "transaction.aborted_by_command"_label : "transaction.timed_out"_label;
    if (!fence.next) return fence;
    process_.trace(why, hash_text(id), entry->now.producer.epoch);
    using Cause = events::ProducerFence::Cause;
    observe(process_,
            events::ProducerFence{early ? Cause::command : Cause::timeout, id, entry->now.producer.epoch});
    return fence;
  };
  const TransactionPlan plan = co_await run(call, planner);
  // What could not be written now is tried at the next check.
  const TransactionEntry* entry = find(id);
  if (!plan.next && entry != nullptr && log_.ready()) expect(entry->now);
}

Task<void> TransactionShard::forget(std::shared_ptr<const std::vector<std::string>> ids,
                                    [[maybe_unused]] Self self) {
  const TransactionCall call;
  // Someone may have used an id while the tombstones of others were being written.
  const auto is_still_old = [this](const Kept* known) {
    return known != nullptr && !known->entry.pending &&
           is_forgotten(known->entry.now, to_ms(process_.now()), services_.settings.id_expiration_ms);
  };
  for (std::size_t first = 0; first < ids->size(); first += kForgottenAtOnce) {
    const std::size_t last = std::min(ids->size(), first + kForgottenAtOnce);
    std::vector<CoordinatorRecord> tombstones;
    for (std::size_t i = first; i < last; ++i) {
      Kept* known = kept((*ids)[i]);
      if (!is_still_old(known)) continue;
      known->entry.pending = true;
      TransactionLogKey key;
      key.transactional_id = (*ids)[i];
      tombstones.push_back(coordinator_tombstone(std::move(key)));
    }
    if (tombstones.empty()) continue;
    const ErrorCode code = co_await append(call, tombstones);
    if (log_.stopped()) co_return;
    if (code == ErrorCode::kNone) continue;
    for (std::size_t i = first; i < last; ++i) {
      Kept* known = kept((*ids)[i]);
      if (known == nullptr || known->writing) continue;
      known->entry.pending = is_preparing(known->entry.now.state);
      expect(known->entry.now);
    }
  }
}

}  // namespace wt::kafka
