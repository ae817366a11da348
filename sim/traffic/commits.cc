#include "sim/traffic/commits.h"

#include "sim/broker/broker.h"
#include "sim/kafka/server/context.h"
#include "sim/kafka/transactions/shard.h"
#include "sim/pulsar/events.h"
#include "sim/pulsar/transactions/transaction.h"
#include "sim/pulsar/wire/commands_transaction.h"

namespace wt::traffic {

void Commits::on_kafka_handled(const events::KafkaHandled& handled) {
  if (!handled.reply.body || !kernel_.observers().want<events::Committed>()) return;
  const TopicNames names{&handled.request.broker.image()};
  const std::optional<Commit> commit = commit_in(handled.request.request.body, names);
  if (!commit) return;
  std::map<Place, std::int64_t> asked;
  for (const Offset& one : commit->offsets) asked[one.place] = one.offset;
  for (const Outcome& outcome : outcomes_in(handled.reply.body, names)) {
    const auto offset = asked.find(outcome.place);
    if (outcome.error != kafka::ErrorCode::kNone || offset == asked.end()) continue;
    if (!commit->producer) {
      observe(kernel_, events::Committed{commit->group, outcome.place, offset->second});
      continue;
    }
    const auto [id, epoch] = *commit->producer;
    // The lowest producer id is the oldest.
    if (pending_.size() >= most_open_ && !pending_.contains(id))
      end(pending_.extract(pending_.begin()).mapped(), events::Committed::Outcome::unknown, "");
    Pending& pending = pending_[id];
    if (pending.epoch != epoch) pending = {epoch};
    pending.offsets[{commit->group, outcome.place}] = offset->second;
  }
}

void Commits::end(const Pending& pending, events::Committed::Outcome outcome,
                  std::string_view transactional_id) {
  for (const auto& [where, offset] : pending.offsets)
    observe(kernel_, events::Committed{where.first, where.second, offset, outcome, transactional_id});
}

// A coordinator writes only when it has loaded its log, which may be an earlier run's or may have been cut.
void Commits::on_transaction_write(const events::TransactionWrite& write) {
  const broker::ReplayedLog& log = write.shard.log();
  LogPosition& known = logs_[log.partition().identity().index];
  if (log.leader_epoch() > known.coordinator_epoch) known = {log.leader_epoch(), log.applied_offset()};
}

// A decision counts when it is first read, which a successor does if its writer has died.
void Commits::on_transaction_change(const events::TransactionChange& change) {
  const kafka::Transaction& decision = change.entry.now;
  if (!kafka::is_preparing(decision.state)) return;
  const broker::ReplayedLog& log = change.shard.log();
  const auto known = logs_.find(log.partition().identity().index);
  if (known == logs_.end() || log.applied_offset() < known->second.offset) return;
  known->second.offset = log.applied_offset() + 1;
  const bool commits = decision.state == kafka::TransactionState::prepare_commit;
  Producer producer(decision.producer.id, decision.producer.epoch);
  if (kafka::end_raises_epoch(decision.client_version)) --producer.second;
  const events::TransactionDecided::OfKafka details{change.shard, decision, producer};
  observe(kernel_, events::TransactionDecided{change.transactional_id, commits, &details});
  const auto pending = pending_.extract(producer.first);
  if (pending.empty() || (commits && pending.mapped().epoch != producer.second)) return;
  end(pending.mapped(), commits ? events::Committed::Outcome::committed : events::Committed::Outcome::aborted,
      change.transactional_id);
}

// A coordinator tells the decision when it reads or loads it, and again when the transaction is complete.
void Commits::on_pulsar_transaction_change(const events::PulsarTransactionChange& change) {
  constexpr std::size_t kMostOfCoordinator = 10'000;
  using Kind = events::PulsarTransactionChange::Kind;
  if (change.kind == Kind::timed_out || change.kind == Kind::stray ||
      change.status == pulsar::TxnStatus::open)
    return;
  std::set<std::uint64_t>& decided = decided_in_pulsar_[change.id.coordinator];
  if (decided.contains(change.id.sequence)) return;
  if (decided.size() == kMostOfCoordinator) decided.erase(decided.begin());
  decided.insert(change.id.sequence);
  const bool commits =
      change.status == pulsar::TxnStatus::committing || change.status == pulsar::TxnStatus::committed;
  observe(kernel_, events::TransactionDecided{change.id.text(), commits, nullptr, &change.id});
}

}  // namespace wt::traffic
