#include "harness/core/timeline/coordinator_events.h"

#include <utility>

#include "sim/cluster/member_connections.h"
#include "sim/cluster/transactions.h"
#include "sim/kafka/groups/classic/classic_group.h"
#include "sim/kafka/groups/consumer/consumer_group.h"

namespace wt::harness {
namespace {

using Kind = TimelineEvent::Kind;

const kafka::Group* find_group(const cluster::Cluster& cluster, const std::string& id) {
  const auto shard = cluster::shard_with_group(cluster, id);
  return shard == nullptr ? nullptr : shard->find(id);
}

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

bool CoordinatorEvents::on_record(const TraceRecord& record, const TracedTexts& texts) {
  switch (record.label->hash) {
    case ("group.member.added"_label).hash():
    case ("group.streams.joined"_label).hash():
      add_member(record, texts, "joins");
      return true;
    case ("group.member.removed"_label).hash():
    case ("group.consumer.left"_label).hash():
    case ("group.streams.left"_label).hash():
      add_member(record, texts, "leaves");
      return true;
    case ("group.member.expired"_label).hash():
    case ("group.member.late"_label).hash():
    case ("group.consumer.fenced"_label).hash():
    case ("group.streams.fenced"_label).hash():
      add_member(record, texts, "times out");
      return true;
    case ("group.rebalance.preparing"_label).hash():
      add_group(texts.behind(record.a), Rebalance::begins, "rebalances");
      return true;
    case ("group.stable"_label).hash():
      add_group(texts.behind(record.a), Rebalance::ends, "is stable, generation " + std::to_string(record.c));
      return true;
    case ("group.empty"_label).hash():
      add_group(texts.behind(record.a), Rebalance::ends, "is empty");
      return true;
    case ("group.consumer.epoch"_label).hash():
    case ("group.streams.epoch"_label).hash():
      add_group(texts.behind(record.a), Rebalance::new_epoch,
                "rebalances, epoch " + std::to_string(record.c));
      return true;
    case ("transaction.state"_label).hash():
      add_transaction(texts.behind(record.a));
      return true;
    default:
      return false;
  }
}

// A group is not found while a new coordinator replays its log, and what happened then is no news.
void CoordinatorEvents::add_group(const std::string& id, Rebalance rebalance, std::string_view what) {
  if (find_group(cluster_, id) != nullptr) events_.add(Kind::group, "group " + id, what);
  // The history needs it anyway, because a new group has its first epoch before it can be found.
  const TimeNs now_ns = cluster_.kernel().now();
  TroubleHistory::Group& past = remembered(history_.groups, id);
  if (rebalance != Rebalance::ends && !past.is_rebalancing) past.rebalance_ns = now_ns;
  if (rebalance != Rebalance::begins) past.assigned_ns = now_ns;
  past.is_rebalancing = rebalance == Rebalance::begins;
}

void CoordinatorEvents::add_member(const TraceRecord& record, const TracedTexts& texts,
                                   std::string_view what) {
  const std::string id = texts.behind(record.a);
  const kafka::Group* const group = find_group(cluster_, id);
  if (group == nullptr) return;
  std::string& name = remembered(members_, record.b);
  if (name.empty()) name = name_of_member(*group, texts.behind(record.b));
  events_.add(Kind::group, "group " + id, (name.empty() ? "a member" : name) + " " + std::string(what)).rare =
      what == "times out";
  TroubleHistory::Group& past = remembered(history_.groups, id);
  const DurationNs interval_ns = poll_interval_of(*group, texts.behind(record.b));
  if (what == "joins") {
    remembered(poll_deadlines_ns_, record.b) = record.time_ns + interval_ns;
  } else {
    past.left_ns = record.time_ns;
    // The consumer protocol traces no join, so its member may have been there from the start.
    const auto deadline = poll_deadlines_ns_.extract(record.b);
    past.left_by_choice =
        record.time_ns < (deadline.empty() ? cluster_.kernel().epoch() + interval_ns : deadline.mapped());
  }
  if (what == "times out") {
    past.timed_out_ns = record.time_ns;
    past.count_departure(record.time_ns);
  } else if (past.timed_out_ns != record.time_ns) {
    past.timed_out_ns = 0;
  }
}

void CoordinatorEvents::add_transaction(const std::string& id) {
  const auto view = cluster::find_transaction(cluster_, id);
  if (!view || std::exchange(remembered(transaction_states_, id), view->state) == view->state) return;
  events_.add(Kind::transaction, "transaction " + id, view->state);
}

}  // namespace wt::harness
