#include "harness/core/diagnosis/forgotten_batches.h"

#include "absl/strings/str_cat.h"
#include "harness/core/diagnosis/trouble_history.h"
#include "sim/traffic/retry_keys.h"

namespace wt::harness::diagnosis {

void ForgottenBatches::on_replica_restart(const events::ReplicaRestart& event) {
  event.forgotten.for_each([&](std::int64_t id, const broker::ProducerEntry&) {
    broker::ProducerStates& kept =
        remembered(dropped_, {event.replica.identity().topic_id, event.replica.identity().index, id});
    kept = {};
    kept.borrow(event.forgotten, id);
  });
}

// A leader that refuses one of the last five batches in its own log has restarted.
void ForgottenBatches::on_out_of_order_batch(const events::OutOfOrderBatch& event) {
  const broker::Partition& leader = event.leader;
  const formats::Entry& batch = event.batch;
  const std::optional<broker::ProducerBatch> original = leader.producers().check(batch.header).duplicate;
  if (!original) return;
  const broker::PartitionIdentity& place = leader.identity();
  Refused& first = remembered(refused_, {place.topic_id, place.index, std::string(event.sender.client_id)});
  if (first.producer_id == batch.header.producer_id && first.producer_epoch == batch.header.producer_epoch)
    return;
  first = {{{wt::traffic::retry_key(batch), original->base_offset}},
           place.broker,
           batch.header.producer_id,
           batch.header.producer_epoch};
  for (const broker::ProducerBatch& later : leader.producers().find(first.producer_id)->batches) {
    if (later.base_offset <= original->base_offset) continue;
    if (const auto entry = cached_entry(leader, later.base_offset, false))
      first.offsets.emplace(wt::traffic::retry_key(*entry), entry->header.base_offset);
  }
  notes_.add_certain(
      place, {.kind = Trouble::Kind::refused,
              .writer = std::string(event.sender.client_id),
              .text = absl::StrCat(
                  client_text(event.sender.client_id),
                  " got OUT_OF_ORDER_SEQUENCE_NUMBER for its retry of a batch that is stored at offset ",
                  original->base_offset, " of ", place.name(), ": broker ", place.broker,
                  " has restarted and, like Kafka, knows only a producer's last batch. That cannot "
                  "happen with max.in.flight.requests.per.connection=1."),
              .error = "OUT_OF_ORDER_SEQUENCE_NUMBER",
              .time_ns = leader.kernel().now()});
}

void ForgottenBatches::on_append(const events::Append& event) {
  const broker::Partition& leader = event.leader;
  const formats::Entry& entry = event.entry;
  if ((refused_.empty() && dropped_.empty()) || entry.header.producer_id < 0 || entry.header.control) return;
  const broker::PartitionIdentity& place = leader.identity();
  if (const auto known = dropped_.find({place.topic_id, place.index, entry.header.producer_id});
      known != dropped_.end()) {
    if (const auto original = known->second.check(entry.header).duplicate)
      note_duplicate(leader, entry.header, event.sender.client_id, original->base_offset,
                     absl::StrCat("it retried a batch ",
                                  original->base_offset < leader.log_start_offset()
                                      ? "that was deleted meanwhile"
                                      : "whose timestamp is older than producer.id.expiration.ms",
                                  ", and broker ", place.broker,
                                  " had forgotten the producer in its restart, as Kafka does"));
  }
  // A transactional producer aborts the first copy.
  if (entry.header.transactional) return;
  const auto first = refused_.find({place.topic_id, place.index, std::string(event.sender.client_id)});
  if (first == refused_.end()) return;
  const auto [original, others] = first->second.offsets.equal_range(wt::traffic::retry_key(entry));
  if (original == others || original->second >= entry.header.base_offset) return;
  note_duplicate(leader, entry.header, event.sender.client_id, original->second,
                 absl::StrCat("the restarted broker ", first->second.broker,
                              " refused its retry, so it sent the records again as a new batch, which "
                              "enable.idempotence does not prevent"));
  first->second.offsets.erase(original);
  if (first->second.offsets.empty()) refused_.erase(first);
}

void ForgottenBatches::note_duplicate(const broker::Partition& leader, const formats::EntryHeader& entry,
                                      std::string_view client, std::int64_t original,
                                      const std::string& cause) {
  notes_.add(
      leader, entry,
      {.writer = std::string(client),
       .text = absl::StrCat(client_text(client), " has stored a duplicate in ", leader.identity().name(),
                            ", at the offsets ", original, " and ", entry.base_offset, ": ", cause, "."),
       .error = kDuplicateWord,
       .time_ns = leader.kernel().now()});
}

void ForgottenBatches::forget() {
  refused_.clear();
  dropped_.clear();
}

}  // namespace wt::harness::diagnosis
