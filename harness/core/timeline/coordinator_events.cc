#include "harness/core/timeline/coordinator_events.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "harness/core/diagnosis/membership.h"
#include "harness/core/diagnosis/trouble_history.h"
#include "harness/core/text/text.h"
#include "sim/cluster/transactions.h"
#include "sim/kafka/server/context.h"
#include "sim/kafka/transactions/transaction.h"

namespace wt::harness::timeline {
namespace {

using Kind = TimelineEvent::Kind;

// A member id that a coordinator made begins with the client id or the instance id. Searching all members
// instead would be slow when thousands join at once.
std::string name_of_member(const kafka::Group& group, const std::string& member_id) {
  constexpr std::size_t kUuid_bytes = 36;
  const std::size_t dash = member_id.size() - kUuid_bytes - 1;
  if (member_id.size() > kUuid_bytes + 1 && member_id[dash] == '-') return member_id.substr(0, dash);
  for (const kafka::MemberView& member : group.member_views()) {
    if (member.member_id == member_id) return member.client_id;
  }
  return "";
}

}  // namespace

// What a new coordinator replays is no news.
void CoordinatorEvents::on_group_change(const events::GroupChange& change) {
  using Change = events::GroupChange::Kind;
  if (change.kind == Change::reconciled || change.kind == Change::replaced) return;
  const std::string id(change.group);
  const kafka::Group* const group = diagnosis::find_group(cluster_, id);
  if (group == nullptr) return;
  std::string what = change.kind == Change::empty ? "is empty" : "rebalances";
  if (change.kind == Change::stable) what = absl::StrCat("is stable, generation ", change.epoch);
  if (change.kind == Change::new_epoch) absl::StrAppend(&what, ", epoch ", change.epoch);
  std::string actor;
  if (const std::string member(change.member); !member.empty()) {
    std::string& name = diagnosis::remembered(client_names_, member);
    if (name.empty()) name = name_of_member(*group, member);
    actor = name.empty() ? "a member " : name + " ";
    const char* const departs = change.kind == Change::left ? "leaves" : "times out";
    what = change.kind == Change::joined ? "joins" : departs;
  }
  events_.add(Kind::group, "group " + id, actor + what).means(what, actor).rare =
      change.kind == Change::timed_out;
}

void CoordinatorEvents::on_offset_expiry(const events::OffsetExpiry& expiry) {
  const std::string who = printable("group " + std::string(expiry.group));
  TimelineEvent* event = events_.change(expiry_event_);
  if (event == nullptr || event->who != who || event->time_ns != cluster_.kernel().now()) {
    event = &events_.add(Kind::group, who,
                         absl::StrCat("loses its committed offset ", expiry.offset, " of ",
                                      std::string(expiry.topic), "-", expiry.partition));
    event->concerns(expiry.topic, expiry.partition).means(absl::StrCat("expiry ", expiry.offset)).rare = true;
    expiry_event_ = event->id;
    expired_offsets_ = 0;
  }
  event->result = "expired by offsets.retention.minutes";
  if (expired_offsets_++ > 0) absl::StrAppend(&event->result, ", with ", expired_offsets_ - 1, " more");
}

void CoordinatorEvents::on_dead_letters(const events::DeadLetters& letters) {
  const std::string topic(letters.topic);
  const std::string which =
      absl::StrCat(letters.records == 1 ? "the dead letter" : "the dead letters", " for ",
                   offsets_text(letters.offset, letters.records), " of ", letters.source.name());
  const bool failed = letters.error != kafka::ErrorCode::kNone;
  TimelineEvent& event = events_.add(
      Kind::group, "group " + std::string(letters.group),
      failed
          ? absl::StrCat(letters.is_in_doubt() ? "may have dropped " : "drops ", which, ", meant for ", topic)
          : absl::StrCat("writes ", which, " to ", topic));
  event.concerns(letters.source.topic, letters.source.index).rare = true;
  event.means(absl::StrCat("dead letters ", letters.offset, " ", letters.records), topic).failed = failed;
  if (failed) event.result = kafka::error_name(letters.error);
}

void CoordinatorEvents::on_transaction_change(const events::TransactionChange& change) {
  const std::string id(change.transactional_id);
  const auto view = cluster::find_transaction(cluster_, id);
  if (!view || std::exchange(diagnosis::remembered(transaction_states_, id), view->state) == view->state)
    return;
  events_.add(Kind::transaction, "transaction " + id, view->state).rare =
      view->state == kafka::state_name(kafka::TransactionState::prepare_abort) ||
      view->state == kafka::state_name(kafka::TransactionState::complete_abort);
}

void CoordinatorEvents::on_producer_fence(const events::ProducerFence& fence) {
  if (fence.cause == events::ProducerFence::Cause::timeout)
    events_.add(Kind::transaction, "transaction " + std::string(fence.transactional_id), "times out").failed =
        true;
}

void CoordinatorEvents::on_stale_producer(const events::StaleProducer& stale) {
  if (!lists_requests_) return;
  const kafka::RequestContext& request = stale.request;
  TimelineEvent& event = events_.add(
      Kind::request, request.client_id.empty() ? "(no name)" : request.client_id,
      absl::StrCat(request.request.api->name, " of transaction ", std::string(stale.transactional_id)));
  event.means("", stale.transactional_id).api = request.request.api->name;
  event.broker = request.broker.id();
  event.result = kafka::error_name(stale.error);
  event.failed = true;
}

}  // namespace wt::harness::timeline
