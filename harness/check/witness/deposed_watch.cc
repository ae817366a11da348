#include "harness/check/witness/deposed_watch.h"

#include <algorithm>
#include <set>

#include "sim/cluster/transactions.h"
#include "sim/kafka/transactions/coordinator.h"
#include "sim/kafka/transactions/shard.h"

namespace wt::harness::check {
namespace {

using Place = clients::History::Place;

// Returns what the partition's leader knows of the producer, or null.
const broker::ProducerEntry* find_producer(cluster::Cluster& cluster, const Place& place, std::int64_t id) {
  const auto view = cluster.partition(place.first, place.second);
  if (!view || !view->writable) return nullptr;
  const broker::Found found = cluster.broker(view->leader)->find(place.first, place.second);
  return found.partition == nullptr ? nullptr : found.partition->producers().find(id);
}

bool lists(const cluster::TransactionView& transaction, const Place& place) {
  return std::ranges::any_of(transaction.partitions, [&place](const auto& one) {
    return one.topic == place.first && one.partition == place.second;
  });
}

}  // namespace

DeposedWatch::DeposedWatch(cluster::Cluster& cluster, const clients::History& history)
    : cluster_(cluster), history_(history) {}

std::int32_t& DeposedWatch::writers_epoch(const kafka::TransactionShard& shard,
                                          std::string_view transactional_id) {
  const controller::TopicState* const topic = shard.host().image().topic(kafka::kTransactionsTopic);
  return writers_epochs_[{topic == nullptr ? Uuid() : topic->topic_id, std::string(transactional_id)}];
}

void DeposedWatch::on_transaction_write(const events::TransactionWrite& event) {
  std::int32_t& highest = writers_epoch(event.shard, event.transactional_id);
  highest = std::max(highest, event.shard.log().leader_epoch());
}

void DeposedWatch::on_transaction_confirmed(const events::TransactionConfirmed& event) {
  const kafka::Confirmation& confirmation = event.confirmation;
  if (writers_epoch(event.shard, confirmation.transactional_id) <= event.shard.log().leader_epoch()) return;
  clients::StaleConfirmation& stale = confirmations_.emplace_back();
  stale.transactional_id = confirmation.transactional_id;
  stale.broker = event.shard.host().id();
  stale.producer_id = confirmation.producer.id;
  stale.epoch = confirmation.producer.epoch;
  for (const kafka::TransactionPartition& one : confirmation.partitions)
    stale.places.emplace(one.topic, one.number);
  stale.at = history_.last;
}

std::vector<HangingTransaction> DeposedWatch::find_hanging() const {
  std::vector<HangingTransaction> hanging;
  std::set<std::pair<Place, std::int64_t>> seen;
  for (const clients::StaleConfirmation& stale : confirmations_) {
    const auto rightful = cluster::find_transaction(cluster_, stale.transactional_id);
    for (const Place& place : stale.places) {
      const broker::ProducerEntry* const producer = find_producer(cluster_, place, stale.producer_id);
      if (producer == nullptr || !producer->open_transaction_first_offset || producer->epoch != stale.epoch)
        continue;
      if (rightful && !lists(*rightful, place) && seen.emplace(place, stale.producer_id).second)
        hanging.push_back({stale, place, producer->epoch, producer->coordinator_epoch});
    }
  }
  return hanging;
}

}  // namespace wt::harness::check
