#include "harness/core/diagnosis/history_keeper.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "harness/core/diagnosis/log_facts.h"
#include "harness/core/diagnosis/membership.h"
#include "harness/core/text/text.h"
#include "sim/controller/events.h"
#include "sim/kafka/groups/classic/classic_group.h"
#include "sim/kafka/groups/consumer/consumer_group.h"
#include "sim/kafka/server/seen_request.h"
#include "sim/kafka/wire/messages/coordinator.h"
#include "sim/kafka/wire/messages/fetch.h"
#include "sim/kafka/wire/messages/list_offsets.h"
#include "sim/kernel/refusals.h"
#include "sim/network/events.h"
#include "sim/pulsar/events.h"
#include "sim/pulsar/wire/commands_transaction.h"
#include "sim/traffic/events.h"

namespace wt::harness::diagnosis {
namespace {

// Clients send max.poll.interval.ms as their rebalance timeout. Returns 0 if it is not known.
DurationNs poll_interval_of(const kafka::Group& group, const std::string& member_id) {
  if (const auto* const classic = dynamic_cast<const kafka::ClassicGroup*>(&group)) {
    const kafka::ClassicMember* const member = classic->members().find(member_id);
    return member == nullptr ? 0 : from_ms(member->rebalance_timeout_ms);
  }
  const auto* const consumers = dynamic_cast<const kafka::ConsumerGroup*>(&group);
  if (consumers == nullptr) return 0;
  const auto member = consumers->members().find(member_id);
  return member == consumers->members().end() ? 0 : from_ms(member->second.rebalance_timeout_ms);
}

}  // namespace

// --- servers and topics ---

void HistoryKeeper::on_process_change(const events::ProcessChange& change) {
  if (change.kind == events::ProcessChange::Kind::killed && broker_of(cluster_.kernel(), change.process) >= 0)
    history_.broker_down_ns = now();
}

void HistoryKeeper::on_intervention(const Intervention& intervention) {
  if (intervention.kind == Intervention::Kind::stall) history_.links_hold_back = true;
}

void HistoryKeeper::on_link_change(const events::LinkChange& change) {
  if (change.kind == events::LinkChange::Kind::blocked) history_.links_hold_back = true;
}

// A new active controller may have committed changes that its predecessor left unfinished.
void HistoryKeeper::on_quorum_change(const events::QuorumChange& change) {
  if (change.is_active) compare_metadata();
}

void HistoryKeeper::compare_metadata() {
  const controller::ImagePtr image = cluster_.image();
  if (image == nullptr || image == image_) return;
  history_.metadata_changed_ns = now();
  const controller::ImagePtr former = std::exchange(image_, image);
  if (former == nullptr) return;
  controller::MetadataImage::for_each_changed_topic(
      *former, *image, [&](const controller::TopicState* before, const controller::TopicState* after) {
        if (after == nullptr) {
          const TroubleHistory::Deletion deletion{before->name, now()};
          remembered(history_.deletions, before->topic_id.text()) = deletion;
          if (image->topic(before->name) == nullptr) remembered(history_.deletions, before->name) = deletion;
          return;
        }
        history_.deletions.erase(after->name);
        const std::int32_t common =
            before == nullptr ? 0 : std::min(before->partition_count(), after->partition_count());
        for (std::int32_t number = 0; number < common; ++number) {
          if (before->partition(number)->leader >= 0 && after->partition(number)->leader < 0)
            remembered(history_.leaderless_since_ns, absl::StrCat(after->name, "-", number)) = now();
        }
      });
}

void HistoryKeeper::on_retention(const events::Retention& retention) {
  const broker::PartitionIdentity& place = retention.leader.identity();
  remembered(history_.expired_before, subject_key(place.topic, place.index)) = retention.log_start;
}

// --- groups ---

void HistoryKeeper::on_fast_produce(const events::FastProduce& produce) {
  remembered(history_.heard_ns, produce.connection) = now();
}

void HistoryKeeper::on_kafka_arrival(const events::KafkaArrival& arrival) {
  constexpr std::size_t kMostNewcomers = 100;
  const kafka::RequestContext& request = arrival.request;
  remembered(history_.heard_ns, request.connection.id) = now();
  if (!follows_newcomers_) return;
  const schema::AnyMessage& body = request.request.body;
  auto& newcomers = history_.newcomers;
  if (const auto* const search = body.get<kafka::FindCoordinatorRequest>()) {
    // Only an admin client looks for several groups at once.
    if (search->key_type != 0 || search->coordinator_keys.size() > 1 || newcomers.size() == kMostNewcomers)
      return;
    const std::string& group =
        search->coordinator_keys.empty() ? search->key : search->coordinator_keys.front();
    newcomers.try_emplace(group, TroubleHistory::Newcomer{std::string(request.client_id), now()});
  } else if (body.get<kafka::FetchRequest>() != nullptr || body.get<kafka::ListOffsetsRequest>() != nullptr) {
    std::erase_if(newcomers, [&request](const auto& one) { return one.second.client == request.client_id; });
  } else if (!newcomers.empty()) {
    newcomers.erase(kafka::seen_request(request).group);
  }
}

void HistoryKeeper::on_group_change(const events::GroupChange& change) {
  using Kind = events::GroupChange::Kind;
  if (change.kind == Kind::reconciled || change.kind == Kind::replaced) return;
  if (!change.member.empty()) return follow_member(change);
  TroubleHistory::Group& past = remembered(history_.groups, std::string(change.group));
  const bool begins = change.kind == Kind::rebalancing;
  if ((begins || change.kind == Kind::new_epoch) && !past.is_rebalancing) past.rebalance_ns = now();
  if (!begins) past.assigned_ns = now();
  past.is_rebalancing = begins;
}

void HistoryKeeper::follow_member(const events::GroupChange& change) {
  using Kind = events::GroupChange::Kind;
  const std::string id(change.group);
  const std::string member(change.member);
  const kafka::Group* const group = find_group(cluster_, id);
  if (group == nullptr) return;
  TroubleHistory::Group& past = remembered(history_.groups, id);
  const DurationNs interval_ns = poll_interval_of(*group, member);
  if (change.kind == Kind::joined) {
    remembered(poll_deadlines_ns_, member) = now() + interval_ns;
  } else {
    past.left_ns = now();
    // The consumer protocol reports no join, so its member may have been there from the start.
    const auto deadline = poll_deadlines_ns_.extract(member);
    past.left_by_choice =
        now() < (deadline.empty() ? cluster_.kernel().epoch() + interval_ns : deadline.mapped());
  }
  if (change.kind == Kind::timed_out) {
    past.timed_out_ns = now();
    past.count_departure(now());
  } else if (past.timed_out_ns != now()) {
    past.timed_out_ns = 0;
  }
}

void HistoryKeeper::on_dead_letters(const events::DeadLetters& letters) {
  if (letters.error == kafka::ErrorCode::kNone) return;
  const std::string topic(letters.topic);
  const std::string subject = absl::StrCat("The share group ", std::string(letters.group),
                                           letters.is_in_doubt() ? " may have" : " has", " dropped ");
  TroubleHistory::Mishap& mishap = mishap_of(subject + topic);
  mishap.records += letters.records;
  mishap.trouble = {Trouble::Kind::lost,
                    absl::StrCat(subject, counted(mishap.records, "dead letter"), " for ", topic,
                                 mishap.records > 1 ? ", the latest" : "", at(now()), " (",
                                 std::string(kafka::error_name(letters.error)), ")."),
                    {letters.source}};
}

// --- fences ---

// Every restart of a producer fences its predecessor, which is a trouble only if that one is heard of again.
void HistoryKeeper::on_producer_fence(const events::ProducerFence& fence) {
  using Cause = events::ProducerFence::Cause;
  constexpr std::size_t kMostFences = 16;
  const std::string id(fence.transactional_id);
  const char* cause = "by a newer instance";
  if (fence.cause == Cause::command) cause = "by a command that aborted its transaction";
  if (fence.cause == Cause::timeout) cause = "because its transaction timed out";
  std::deque<Fence>& fences = remembered(fences_, id);
  // An epoch returns if the earlier fence was not written, or under a new producer id.
  while (!fences.empty() && fences.back().epoch >= fence.epoch) fences.pop_back();
  if (fences.size() == kMostFences) fences.pop_front();
  fences.push_back({fence.epoch, now(), cause});
  if (fence.cause == Cause::timeout) add_time_out(id);
}

void HistoryKeeper::on_takeover(const events::Takeover& takeover) {
  const auto fences = fences_.find(std::string(takeover.transactional_id));
  if (!takeover.is_late() || fences == fences_.end() || fences->second.empty()) return;
  if (Fence& fence = fences->second.back(); fence.time_ns >= takeover.began_ns)
    fence.late_request = late_request_text(takeover, cluster_.kernel().epoch());
}

void HistoryKeeper::on_pulsar_transaction_change(const events::PulsarTransactionChange& change) {
  if (change.kind == events::PulsarTransactionChange::Kind::timed_out) add_time_out(change.id.text());
}

void HistoryKeeper::add_time_out(const std::string& id) {
  // The sentence about an earlier fence stays, because it is the only one about that refusal.
  if (auto fenced = history_.mishaps.extract("transaction " + id);
      fenced && !fenced.mapped().trouble.error.empty())
    remembered(history_.mishaps, "fenced " + id) = std::move(fenced.mapped());
  mishap_of("transaction " + id).trouble = {
      Trouble::Kind::fenced,
      absl::StrCat("The transaction ", id, " timed out", at(now()), ", which aborts its records.")};
}

void HistoryKeeper::on_stale_producer(const events::StaleProducer& stale) {
  const std::string id(stale.transactional_id);
  const std::deque<Fence>& fences = remembered(fences_, id);
  const auto fence =
      std::ranges::find_if(fences, [&stale](const Fence& one) { return one.epoch >= stale.epoch; });
  // Without a fence, this is a late request of a producer that has raised its own epoch.
  if (fence == fences.end()) return;
  const std::string client(stale.request.client_id);
  const std::string error(kafka::error_name(stale.error));
  remembered(history_.fenced_clients, {client, error}) = true;
  history_.mishaps.erase("fenced " + id);
  TroubleHistory::Mishap& mishap = mishap_of("transaction " + id);
  mishap.cause = fence->cause;
  mishap.trouble = {.kind = Trouble::Kind::fenced,
                    .text = absl::StrCat(
                        "The producer ", id, " was fenced", at(fence->time_ns), " ",
                        fence->late_request.empty() ? std::string(fence->cause) : "by " + fence->late_request,
                        fence->late_request.empty() ? ". Its " : ". The producer's ",
                        client_noun(client.empty() ? "(no name)" : client), " got ", error, " for ",
                        stale.request.request.api->name, at(now()), "."),
                    .error = "PRODUCER_FENCED"};
}

void HistoryKeeper::on_pulsar_fence(const events::PulsarFence& fence) {
  if (fence.cause == events::PulsarFence::Cause::refused_waiter) return;
  const std::string name(fence.producer);
  const std::string partition = fence.leader.identity().name();
  const std::string subject = absl::StrCat("producer ", partition, " ", name);
  remembered(history_.fenced_clients, {name, "ProducerFenced"}) = true;
  if (fence.successor.empty() && history_.mishaps.contains(subject)) return;
  mishap_of(subject).trouble = {Trouble::Kind::fenced,
                                absl::StrCat("The Pulsar producer ", name, " was fenced", at(now()), " on ",
                                             partition, " by ", successor_text(fence.successor), "."),
                                {fence.leader.identity()}};
}

}  // namespace wt::harness::diagnosis
