// Coordinator: from a decided transaction to its markers and acknowledgements, and then to its completion.
#include "sim/controller/names.h"
#include "sim/faults/points.h"
#include "sim/pulsar/topics/topic_name.h"
#include "sim/pulsar/transactions/coordinator.h"
#include "sim/pulsar/transactions/invariants.h"
#include "sim/pulsar/transactions/peer_requests.h"

namespace wt::pulsar {
namespace {

constexpr DurationNs kEndRetry_ns = 100 * kMillisecond_ns;
constexpr DurationNs kControllerTimeout_ns = 30 * kSecond_ns;
constexpr std::int32_t kNotAsked = -2;

// Returns null if the name means no partition that Pulsar clients can write to.
const controller::PartitionState* partition_named(const controller::MetadataImage& image,
                                                  std::string_view name) {
  const TopicPlace place = find_topic(image, name);
  if (place.standing != TopicStanding::present || place.topic->name == controller::kPulsarCoordinatorTopic)
    return nullptr;
  return place.topic->partition(place.partition);
}

}  // namespace

void Coordinator::begin_ending(const EntryPtr& entry) {
  for (const Participant& one : entry->now.participants) entry->unconfirmed[one] = kNotAsked;
  ending_.insert(entry->id.sequence);
  ask_participants(entry);
}

// An owner that has died never responds, so its successor is asked at once.
void Coordinator::on_metadata() {
  metadata_changed_.notify_all();
  for (const std::uint64_t sequence : ending_) ask_participants(live(sequence));
}

void Coordinator::ask_participants(const EntryPtr& entry) {
  for (auto& [participant, asked_epoch] : entry->unconfirmed) {
    const controller::PartitionState* state = partition_named(broker_.image(), participant.topic);
    const std::int32_t epoch = state == nullptr ? -1 : state->leader_epoch;
    if (std::exchange(asked_epoch, epoch) == epoch) continue;
    process_.spawn(ask_owner(entry, std::make_shared<const Participant>(participant), shared_from_this()));
  }
  if (entry->unconfirmed.empty() && !std::exchange(entry->completing, true))
    process_.spawn(complete(entry, shared_from_this()));
}

Task<void> Coordinator::ask_owner(EntryPtr entry, std::shared_ptr<const Participant> participant,
                                  [[maybe_unused]] Self self) {
  const auto first = entry->unconfirmed.find(*participant);
  if (stopped() || first == entry->unconfirmed.end()) co_return;
  const std::int32_t epoch = first->second;
  const bool durable = co_await end_at(*entry, *participant);
  if (!durable) co_await wait_for_change();
  const auto asked = entry->unconfirmed.find(*participant);
  if (stopped() || asked == entry->unconfirmed.end()) co_return;
  if (durable) {
    entry->unconfirmed.erase(asked);
    if (!entry->unconfirmed.empty()) co_return;
  } else if (asked->second == epoch) {
    asked->second = kNotAsked;
  }
  ask_participants(entry);
}

Task<bool> Coordinator::end_at(const Entry& entry, const Participant& participant) {
  const controller::PartitionState* state = partition_named(broker_.image(), participant.topic);
  if (state == nullptr) {
    // The topic may be so new that this broker has not heard of it. An empty request shows how far the
    // controller's log goes.
    const controller::CreateTopics nothing;
    const auto response = co_await broker_.follower().ask(nothing, kControllerTimeout_ns);
    if (!response.ok()) co_return false;
    co_await broker_.follower().until_offset(response->end_offset);
    co_return partition_named(broker_.image(), participant.topic) == nullptr;
  }
  const TopicPlace place = find_topic(broker_.image(), participant.topic);
  FaultNames names;
  names.transactional_ids.push_back(entry.id.text());
  names.partitions.push_back({place.kafka_name, place.partition});
  if (participant.subscription) names.groups.push_back(*participant.subscription);
  broker::PeerCall about;
  about.point = &"pulsar.txn.markers.call"_point;
  about.topic = controller::kPulsarCoordinatorTopic;
  about.partition = log_.partition().identity().index;
  about.names = &names;
  check_txn_ending(entry.id, entry.now);
  const bool commit = entry.now.status == TxnStatus::committing;
  auto request = std::make_unique<Message<EndOnParticipant>>(
      EndOnParticipant{entry.id, commit, participant, complete_before()});
  const auto response = co_await peers_.ask<EndOnParticipant>(state->leader, about, std::move(request));
  co_return response.ok() && response->durable;
}

Task<void> Coordinator::complete(EntryPtr entry, [[maybe_unused]] Self self) {
  const std::uint64_t sequence = entry->id.sequence;
  co_await pass("pulsar.txn.completing"_point, sequence, &entry->now);
  while (live(sequence) == entry) {
    check_txn_completion(entry->id, entry->now, entry->unconfirmed.size());
    const bool durable = co_await write(sequence, nullptr, false);
    if (!durable && !stopped()) co_await wait_for_change();
  }
}

// A client waits for the end, so with a frozen clock the wait is released in wall time.
Task<void> Coordinator::wait_for_change() {
  co_await metadata_changed_.wait_until(process_.now() + kEndRetry_ns, TimerKind::park);
}

}  // namespace wt::pulsar
