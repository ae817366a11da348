#include "harness/core/timeline/topic_events.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "harness/core/diagnosis/log_facts.h"
#include "harness/core/diagnosis/trouble_history.h"
#include "harness/core/timeline/cluster_events.h"
#include "sim/pulsar/compaction/compaction.h"
#include "sim/pulsar/subscriptions/subscription.h"
#include "sim/pulsar/transactions/transaction.h"

namespace wt::harness::timeline {
namespace {

TimelineEvent& in_partition(TimelineEvent& event, const broker::Partition& leader) {
  return event.concerns(leader.identity().topic, leader.identity().index);
}

}  // namespace

void TopicEvents::on_format_conflict(const events::FormatConflict& conflict) {
  using Conflict = events::FormatConflict::Kind;
  const char* what = "has the format kafka: no Pulsar producer should write there";
  if (conflict.kind == Conflict::undecodable)
    what = "receives a Pulsar message that cannot be decoded: Kafka consumers skip it";
  if (conflict.kind == Conflict::chunked)
    what = "receives a chunked Pulsar message: Kafka consumers cannot reassemble it";
  add_log_event(events_, conflict.leader, what);
}

// A fenced producer keeps coming back, and is fenced again each time.
void TopicEvents::on_pulsar_fence(const events::PulsarFence& fence) {
  const std::string partition = fence.leader.identity().name();
  bool& is_fenced = diagnosis::remembered(is_fenced_, partition + " " + std::string(fence.producer));
  if (std::exchange(is_fenced, true) && fence.successor.empty()) return;
  const std::string what = "is fenced on " + partition + " by " + diagnosis::successor_text(fence.successor);
  in_partition(events_.add(TimelineEvent::Kind::topic, fence.producer, what), fence.leader)
      .means("fenced", fence.successor)
      .failed = true;
}

void TopicEvents::on_deduplicated_publish(const events::DeduplicatedPublish& publish) {
  const std::string what = absl::StrCat("sends sequence id ", publish.sequence_id, " to ",
                                        publish.leader.identity().name(), ", which drops it as a duplicate");
  in_partition(events_.add(TimelineEvent::Kind::topic, publish.producer, what), publish.leader)
      .means(absl::StrCat("duplicate ", publish.sequence_id))
      .rare = true;
}

void TopicEvents::on_unsubscription(const events::Unsubscription& removal) {
  const std::string what = absl::StrCat("is deleted from ", removal.leader.identity().name(),
                                        " by an unsubscribe, with a backlog of ", removal.backlog);
  const std::string who = "subscription " + std::string(removal.subscription);
  in_partition(events_.add(TimelineEvent::Kind::group, who, what), removal.leader)
      .means(absl::StrCat("deleted ", removal.backlog))
      .rare = true;
}

void TopicEvents::on_cursor_move(const events::CursorMove& move) {
  const std::string& name = move.subscription.name();
  if (move.cause != events::CursorMove::Cause::inactivity || name == pulsar::kCompactionSubscription) return;
  const std::string what =
      absl::StrCat("expires in ", move.leader.identity().name(),
                   " for lack of a consumer, with a backlog of ", move.subscription.backlog());
  in_partition(events_.add(TimelineEvent::Kind::group, "subscription " + name, what), move.leader)
      .means(absl::StrCat("expired ", move.subscription.backlog()))
      .rare = true;
}

void TopicEvents::on_pulsar_compaction(const events::PulsarCompaction& compaction) {
  const std::string what = compaction.is_unreadable
                               ? " has a compacted copy that cannot be read"
                               : absl::StrCat(" is compacted before entry ", compaction.end_ordinal);
  TimelineEvent& event =
      events_.add(TimelineEvent::Kind::topic, diagnosis::server_name(kernel_, compaction.server),
                  std::string(compaction.topic) + what);
  event.means(what, compaction.topic).failed = compaction.is_unreadable;
  event.key.is_by_server = true;
}

void TopicEvents::on_pulsar_transaction_change(const events::PulsarTransactionChange& change) {
  using Change = events::PulsarTransactionChange::Kind;
  if (change.kind == Change::loaded_decision) return;
  std::string_view what = pulsar::name_of(change.status);
  if (change.kind == Change::timed_out) what = "times out";
  if (change.kind == Change::stray) what = "is unknown to its coordinator, so a topic aborts its part";
  events_.add(TimelineEvent::Kind::transaction, "transaction " + change.id.text(), what).rare =
      change.kind != Change::new_status || change.status == pulsar::TxnStatus::aborting ||
      change.status == pulsar::TxnStatus::aborted;
}

}  // namespace wt::harness::timeline
