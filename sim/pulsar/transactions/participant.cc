// Transactions: ending a transaction in the topics that this broker owns.
//
// As in Pulsar, an owner takes messages and acknowledgements without asking the coordinator. Those of a
// transaction that is complete or has never existed are strays: nobody would end them, and readers would wait
// for ever. So the owner aborts strays below the low-water mark that comes with each end, and asks the
// coordinator about whatever stays open for long.
#include <utility>

#include "sim/controller/names.h"
#include "sim/faults/points.h"
#include "sim/kernel/probe.h"
#include "sim/pulsar/events.h"
#include "sim/pulsar/transactions/strays.h"
#include "sim/pulsar/transactions/transactions.h"

namespace wt::pulsar {
namespace {

std::vector<TxnId> open_in(const broker::Partition& partition) {
  std::vector<TxnId> ids;
  for (const auto& [owner, first_offset] : partition.transactions().open()) {
    if (owner.kind == broker::TransactionKind::pulsar) ids.push_back({owner.id_high, owner.id});
  }
  return ids;
}

std::vector<TxnId> open_in(const Topic& topic, const Participant& participant) {
  if (!participant.subscription) return open_in(*topic.shared_partition());
  const std::shared_ptr<Subscription> subscription = topic.find(*participant.subscription);
  if (subscription == nullptr) return {};
  const std::set<TxnId> ids = subscription->cursor().pending().transactions();
  return {ids.begin(), ids.end()};
}

}  // namespace

Task<void> Transactions::pass(const FaultPoint& point, const Topic& topic, const Unended& unended) {
  if (!broker_.rules().armed(point.path)) co_return;
  FaultNames names;
  names.transactional_ids.push_back(unended.first.text());
  FaultSite here(point);
  here.broker = broker_.id();
  here.topic = topic.shared_partition()->identity().topic;
  here.partition = topic.shared_partition()->identity().index;
  if (unended.second.subscription) here.group = *unended.second.subscription;
  here.names = &names;
  co_await broker_.rules().at(process_, here);
}

Task<bool> Transactions::end_in(TopicPtr topic, const Unended& unended, bool commit) {
  const std::optional<std::string>& subscription = unended.second.subscription;
  co_await pass("pulsar.txn.marker.received"_point, *topic, unended);
  bool durable = false;
  if (subscription) {
    durable = co_await topic->end_acks(unended.first, commit, *subscription);
    if (durable) co_await pass("pulsar.txn.acks.written"_point, *topic, unended);
  } else {
    durable = co_await topic->write_marker(unended.first, commit);
    if (durable) co_await pass("pulsar.txn.marker.appended"_point, *topic, unended);
  }
  co_return durable;
}

Task<EndOnParticipant::Response> Transactions::answer(const EndOnParticipant& request) {
  EndOnParticipant::Response response;
  const TopicOrRefusal opened = co_await topics_.open(request.participant.topic, false);
  const TopicPtr* topic = std::get_if<TopicPtr>(&opened);
  if (topic == nullptr) co_return response;
  Unended unended(request.id, request.participant);
  response.durable = co_await end_in(*topic, unended, request.commit);
  if (!response.durable) co_return response;
  (*topic)->note_complete_before({request.id.coordinator, request.complete_before});
  const std::vector<TxnId> others = open_in(**topic, request.participant);
  for (const TxnId& other : others) {
    if (other.coordinator != request.id.coordinator || other.sequence >= request.complete_before) continue;
    process_.trace("pulsar.txn.stray"_label, other.coordinator, other.sequence);
    observe(process_, events::PulsarTransactionChange{events::PulsarTransactionChange::Kind::stray, other});
    unended.first = other;
    co_await end_in(*topic, unended, false);
  }
  co_return response;
}

Task<AskIfStray::Response> Transactions::answer(const AskIfStray& request) {
  AskIfStray::Response response;
  const std::shared_ptr<Coordinator> here = coordinator(request.id.coordinator);
  if (here != nullptr) response.is_stray = co_await here->is_stray(request.id.sequence);
  co_return response;
}

void Transactions::watch_for_strays() {
  if (std::exchange(watching_, true)) return;
  // The next owner of a topic looks for strays only if the coordinator topic exists.
  topic_.create();
  process_.spawn(look_for_strays());
}

bool Transactions::collect_unended(std::set<Unended>& out) const {
  bool opening = false;
  for (const auto& [key, partition] : broker_.partitions()) {
    opening = opening || partition->role() == broker::Role::opening;
    const controller::TopicState* state = broker_.image().topic(key.first);
    if (partition->role() != broker::Role::leader || state == nullptr) continue;
    for (const TxnId& id : open_in(*partition)) {
      const std::string name = full_name(state->name);
      out.emplace(id, Participant{is_single(*state) ? name : controller::partition_name(name, key.second),
                                  std::nullopt});
    }
    const TopicPtr topic = topics_.loaded(key.first, key.second);
    if (topic == nullptr) continue;
    for (const auto& [name, subscription] : topic->subscriptions()) {
      for (const TxnId& id : subscription->cursor().pending().transactions())
        out.emplace(id, Participant{topic->name(), name});
    }
  }
  return opening;
}

Task<void> Transactions::look_for_strays() {
  std::set<Unended> before;
  for (;;) {
    co_await process_.sleep(kStrayCheck_ns);
    std::set<Unended> now;
    const bool opening = collect_unended(now);
    if (now.empty() && !opening) break;
    for (const Unended& unended : now) {
      if (before.contains(unended)) co_await abort_if_stray(unended);
    }
    before = std::move(now);
  }
  watching_ = false;
}

Task<void> Transactions::abort_if_stray(const Unended& unended) {
  const TxnId& id = unended.first;
  topic_.create();
  if (id.coordinator < static_cast<std::uint64_t>(coordinator_count())) {
    const broker::PeerCall about;
    auto request = std::make_unique<Message<AskIfStray>>(AskIfStray{id});
    const auto response =
        co_await peers_.ask<AskIfStray>(broker_of(id.coordinator), about, std::move(request));
    if (!response.ok() || !response->is_stray) co_return;
  }
  const TopicOrRefusal opened = co_await topics_.open(unended.second.topic, false);
  const TopicPtr* topic = std::get_if<TopicPtr>(&opened);
  if (topic == nullptr) co_return;
  WT_PROBE(true, "pulsar.transaction.late_work_aborted");
  process_.trace("pulsar.txn.stray"_label, id.coordinator, id.sequence);
  observe(process_, events::PulsarTransactionChange{events::PulsarTransactionChange::Kind::stray, id});
  co_await end_in(*topic, unended, false);
}

}  // namespace wt::pulsar
