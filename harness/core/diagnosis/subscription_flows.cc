#include "harness/core/diagnosis/subscription_flows.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "harness/core/diagnosis/cut_offs.h"
#include "harness/core/diagnosis/log_facts.h"
#include "sim/kernel/refusals.h"
#include "sim/pulsar/compaction/compaction.h"
#include "sim/pulsar/subscriptions/subscription.h"
#include "sim/pulsar/wire/frame.h"

namespace wt::harness::diagnosis {
namespace {

std::string subscription_text(const std::string& name) {
  return "The subscription " + name;
}

bool shares_messages(const pulsar::Subscription& subscription) {
  return subscription.type() == pulsar::SubscriptionType::shared ||
         subscription.type() == pulsar::SubscriptionType::key_shared;
}

// Returns null for a command without which a subscription goes on.
const char* command_text(pulsar::CommandType type) {
  if (type == pulsar::CommandType::ack) return "an acknowledgement";
  if (type == pulsar::CommandType::flow) return "a request for more messages";
  return type == pulsar::CommandType::redeliver_unacknowledged_messages ? "a request to redeliver" : nullptr;
}

}  // namespace

SubscriptionFlows::Key SubscriptionFlows::key_of(const broker::Partition& log, const std::string& name) {
  return {subject_key(log.identity().topic, log.identity().index), hash_text(name)};
}

SubscriptionFlows::Flow& SubscriptionFlows::flow_of(const broker::Partition& log, const std::string& name) {
  Flow& flow = remembered(flows_, key_of(log, name));
  if (flow.topic_id != log.identity().topic_id) {
    flow = {};
    flow.topic_id = log.identity().topic_id;
  }
  return flow;
}

const SubscriptionFlows::Flow* SubscriptionFlows::find_flow(const broker::Partition& log,
                                                            const std::string& name) const {
  const auto flow = flows_.find(key_of(log, name));
  return flow != flows_.end() && flow->second.topic_id == log.identity().topic_id ? &flow->second : nullptr;
}

void SubscriptionFlows::add_start(const broker::Partition& log, const std::string& name, std::int64_t start) {
  const Flow former = std::exchange(remembered(flows_, key_of(log, name)), {});
  Flow& flow = flow_of(log, name);
  std::optional<Lapse> lapse;
  if (former.topic_id == flow.topic_id && former.own_expiry) {
    lapse = former.own_expiry;
    absl::StrAppend(&lapse->cause, ", and began anew at entry ", start);
    flow.first = former.first;
    flow.end = former.end;
    if (start < std::min(lapse->end, former.end)) {
      flow.repeat = lapse;
      flow.repeat->from = std::max(start, former.first);
      flow.repeat->end = std::min(lapse->end, former.end);
    }
    lapse->from = std::max(lapse->from, former.end);
  } else if (const auto deletion = history_.deletions.find(former.topic_id.text());
             former.topic_id != flow.topic_id && !former.has_left && deletion != history_.deletions.end()) {
    const TimeNs time_ns = deletion->second.time_ns;
    lapse = {0, 0, "new_topic",
             absl::StrCat("the topic was deleted", at(time_ns),
                          " with its subscriptions and created again, and the consumer began anew at entry ",
                          start),
             time_ns};
  }
  if (!lapse) return;
  lapse->from = std::max(lapse->from, log.ordinals().start);
  lapse->end = start;
  if (lapse->from < start && unread_since(log, lapse->from, true))
    notes_.add_skip(subscription_text(name), log.identity(), *lapse);
}

void SubscriptionFlows::add_departure(std::uint64_t partition, const std::string& name) {
  if (const auto flow = flows_.find({partition, hash_text(name)}); flow != flows_.end())
    flow->second.has_left = true;
}

void SubscriptionFlows::on_cursor_move(const events::CursorMove& move) {
  using Cause = events::CursorMove::Cause;
  if (move.is_about_storing()) return;
  const broker::Partition& leader = move.leader;
  const pulsar::Subscription& subscription = move.subscription;
  const std::string& name = subscription.name();
  const pulsar::AckState& acks = subscription.shared_cursor()->acks();
  const bool may_go_back = move.cause == Cause::seek || move.cause == Cause::admin_reset;
  if (is_resetting_ || name == pulsar::kCompactionSubscription ||
      (move.to <= acks.mark() && !may_go_back && move.cause != Cause::inactivity))
    return;
  Flow& flow = flow_of(leader, name);
  Lapse lapse{std::max(acks.mark(), flow.end), move.to, "reset", "", now()};
  if (may_go_back) {
    flow.repeat.reset();
    flow.redeliveries.clear();
    flow.acknowledged.clear();
    flow.cut_offs.clear();
    flow.leader_epoch = -1;
  }
  switch (move.cause) {
    case Cause::seek:
      // A consumer's own seek surprises only those who share its messages.
      if (!shares_messages(subscription) || subscription.consumers().size() < 2) return;
      lapse.word = "seek";
      lapse.cause = absl::StrCat("one of its ", subscription.consumers().size(), " consumers sought entry ",
                                 move.to, at(now()), ", which moves them all");
      break;
    case Cause::unstored_ack:
    case Cause::unstored_cumulative_ack:
    case Cause::stored:
    case Cause::closed:
      return;
    case Cause::admin_reset:
      lapse.cause = absl::StrCat("an administrator reset it to entry ", move.to, at(now()));
      break;
    case Cause::admin_skip:
      lapse.cause = "an administrator skipped or cleared its backlog" + at(now());
      break;
    case Cause::trim:
      lapse.word = "deletion";
      lapse.cause =
          absl::StrCat("retention or a deletion moved the start of the log to entry ", move.to, at(now()));
      break;
    case Cause::admin_expiry:
    case Cause::time_to_live: {
      const bool goes_on = flow.expired_entries && flow.expired_entries->end == acks.mark();
      flow.expired_entries = {
          goes_on ? flow.expired_entries->from : acks.mark(), move.to, "expiry",
          absl::StrCat(
              "expired unacknowledged", at(now()),
              move.cause == Cause::time_to_live ? ", by the TTL" : ", by an administrator's request"),
          now()};
      return;
    }
    case Cause::inactivity:
      flow.own_expiry = {acks.mark(), acks.mark(), "expiry",
                         absl::StrCat("it expired", at(now()), ", because it had no consumer for too long"),
                         now()};
      return;
  }
  if (may_go_back && move.to < flow.end) {
    lapse.from = std::max(move.to, flow.first);
    lapse.end = flow.end;
    flow.repeat = std::move(lapse);
    return;
  }
  if (lapse.from >= move.to || acks.unacked_before(move.to) == acks.unacked_before(lapse.from)) return;
  if (move.cause == Cause::trim || unread_since(leader, lapse.from, true))
    notes_.add_skip(subscription_text(name), leader.identity(), lapse);
}

void SubscriptionFlows::on_process_change(const events::ProcessChange& change) {
  constexpr std::size_t kMostRanges = 100;
  if (change.kind != events::ProcessChange::Kind::killed) return;
  for (auto& [key, flow] : flows_) {
    const auto cursor = flow.owner == change.process ? flow.cursor.lock() : nullptr;
    if (cursor == nullptr || !cursor->is_durable()) continue;
    flow.owner_died_ns = now();
    flow.acknowledged = {{cursor->acks().mark(), flow.first}};
    for (const auto& [first, end] : cursor->acks().ranges()) {
      if (flow.acknowledged.size() == kMostRanges) break;
      flow.acknowledged.emplace(end, first);
    }
  }
}

void SubscriptionFlows::find_lost_acknowledgement(Flow& flow, std::int64_t ordinal) const {
  const auto range = flow.acknowledged.upper_bound(ordinal);
  if (range == flow.acknowledged.end() || ordinal < range->second) return;
  flow.repeat = Lapse{ordinal, std::min(range->first, flow.end), "crash",
                      absl::StrCat("its broker went down", at(flow.owner_died_ns),
                                   " with an acknowledgement that it had not stored"),
                      flow.owner_died_ns};
  flow.cut_offs[pulsar::CommandType::ack] = {flow.repeat->cause, flow.repeat->end};
  flow.acknowledged.erase(range);
}

void SubscriptionFlows::on_fault_hit(const events::FaultHit& event) {
  const FaultSite& site = event.site;
  if (site.point->protocol != FaultProtocol::pulsar || site.api_key < 0) return;
  const auto type = static_cast<pulsar::CommandType>(site.api_key);
  const char* const command = command_text(type);
  const broker::Partition* const log =
      command == nullptr ? nullptr : leader_log(cluster_, site.topic, site.partition);
  std::optional<Strike> strike = log == nullptr ? std::nullopt : strike_on(event, command, cluster_.kernel());
  if (!strike) return;
  const std::string name(site.group);
  Flow& flow = flow_of(*log, name);
  // A command that may still be handled must not hide one that never will.
  if (!strike->is_final && flow.cut_offs.contains(type)) return;
  flow.cut_offs[type] = {std::move(strike->clause), flow.end};
  postponed_.erase({site.connection, type});
  if (!strike->is_final) remembered(postponed_, {site.connection, type}) = key_of(*log, name);
}

void SubscriptionFlows::on_pulsar_request(const events::PulsarRequest& event) {
  if (postponed_.empty()) return;
  const auto type = static_cast<pulsar::CommandType>(event.frame.type);
  const auto handled = postponed_.extract({event.connection, type});
  const auto flow = handled.empty() ? flows_.end() : flows_.find(handled.mapped());
  if (flow != flows_.end()) flow->second.cut_offs.erase(type);
}

std::string SubscriptionFlows::cut_off_text(const broker::Partition& log, const std::string& name,
                                            std::int64_t mark) const {
  const Flow* const flow = find_flow(log, name);
  if (flow == nullptr) return "";
  for (const auto& [type, cut_off] : flow->cut_offs) {
    const bool is_needed = type == pulsar::CommandType::flow ? mark >= flow->end : mark < cut_off.end;
    // A consumer that has acknowledged a redelivered entry has had its second chance.
    if (!is_needed || mark > cut_off.mark_at_redelivery.value_or(mark)) continue;
    if (type == pulsar::CommandType::flow) return cut_off.clause;
    return cut_off.clause +
           (cut_off.mark_at_redelivery
                ? ", and the redelivery has not been acknowledged"
                : ", and a broker redelivers by itself only after a consumer has disconnected");
  }
  return "";
}

bool SubscriptionFlows::has_delivered(const broker::Partition& log, const std::string& name,
                                      std::int64_t ordinal) const {
  const Flow* const flow = find_flow(log, name);
  return flow != nullptr && flow->first <= ordinal && ordinal < flow->end;
}

void SubscriptionFlows::on_dispatch(const events::Dispatch& event) {
  const broker::Partition& leader = event.leader;
  const pulsar::Subscription& subscription = event.subscription;
  const std::int64_t ordinal = event.ordinal;
  if (!cluster_.streams().has_client(event.connection)) return;
  Flow& flow = flow_of(leader, subscription.name());
  if (flow.cursor.expired() || flow.leader_epoch != leader.leader_epoch()) {
    flow.cursor = subscription.shared_cursor();
    broker::Broker* const owner = cluster_.broker(leader.identity().broker);
    flow.owner = owner == nullptr ? 0 : owner->process().id();
  }
  if (!flow.cut_offs.empty()) flow.cut_offs.erase(pulsar::CommandType::flow);
  if (ordinal < flow.end) {
    flow.cut_offs.erase(pulsar::CommandType::redeliver_unacknowledged_messages);
    find_lost_acknowledgement(flow, ordinal);
    if (const auto ack = flow.cut_offs.find(pulsar::CommandType::ack);
        ack != flow.cut_offs.end() && !ack->second.mark_at_redelivery)
      ack->second.mark_at_redelivery = subscription.shared_cursor()->acks().mark();
  }
  // An entry that waits behind a rule may never reach its consumer.
  if (flow.repeat && !event.is_held) {
    notes_.add_repeat(subscription_text(subscription.name()), leader.identity(), flow.repeat, ordinal,
                      ordinal + 1);
  }
  if (ordinal < flow.end && !event.is_held && shares_messages(subscription)) {
    flow.redeliveries.erase(flow.redeliveries.begin(),
                            flow.redeliveries.lower_bound(subscription.shared_cursor()->acks().mark()));
    count_redelivery(flow, leader, subscription.name(), ordinal, event.redeliveries);
  }
  flow.first = flow.first < 0 ? ordinal : std::min(flow.first, ordinal);
  flow.end = std::max(flow.end, ordinal + 1);
  flow.leader_epoch = leader.leader_epoch();
  flow.has_left = false;
}

// One redelivery after an unload is healthy, and so is a count that starts again with a restarted consumer.
void SubscriptionFlows::count_redelivery(Flow& flow, const broker::Partition& log, const std::string& name,
                                         std::int64_t ordinal, std::uint32_t count) {
  constexpr std::size_t kMostEntries = 100;
  const std::int32_t epoch = log.leader_epoch();
  if (flow.redeliveries.size() == kMostEntries && !flow.redeliveries.contains(ordinal)) return;
  Redelivery& known =
      flow.redeliveries.try_emplace(ordinal, Redelivery{0, flow.leader_epoch < 0 ? epoch : flow.leader_epoch})
          .first->second;
  const bool has_restarted = std::exchange(known.leader_epoch, epoch) != epoch;
  const bool has_fallen = std::exchange(known.count, count) > count;
  ++known.deliveries;
  known.restarts += has_restarted ? 1 : 0;
  known.falls += has_fallen ? 1 : 0;
  if (has_restarted ? !has_fallen && known.restarts < 2 : !has_fallen || known.falls < 2) return;
  const std::string who = subscription_text(name);
  const std::string partition = log.identity().name();
  notes_.add(who,
             {Trouble::Kind::repeated,
              absl::StrCat(who, " has received entry ", ordinal, " of ", partition, " ", known.deliveries,
                           " times, but its redelivery count was ", count, at(now()),
                           ": the count starts again when ",
                           has_restarted ? "the topic is unloaded or moves"
                                         : "the last consumer leaves or a part of the batch is acknowledged",
                           ", so a dead letter comes late or never."),
              {log.identity()},
              now(),
              has_restarted ? "flow.repeated.unload" : "flow.repeated.count"});
}

std::string SubscriptionFlows::expiry_text(const broker::Partition& log, const std::string& name) const {
  const Flow* const flow = find_flow(log, name);
  if (flow == nullptr || !flow->expired_entries) return "";
  const Lapse& expired = *flow->expired_entries;
  return absl::StrCat(entries_text(expired.from, expired.end - expired.from), " of ", log.identity().name(),
                      " ", expired.cause);
}

void SubscriptionFlows::note_expiry(const broker::Partition& log, const std::string& name) {
  const std::string text = expiry_text(log, name);
  if (text.empty()) return;
  const std::string who = subscription_text(name);
  notes_.add(who, {Trouble::Kind::silent,
                   absl::StrCat(who, " misses messages: ", text, "."),
                   {log.identity()},
                   flow_of(log, name).expired_entries->time_ns,
                   "flow.skipped.expiry"});
}

// A reset deletes the backlogs on purpose.
void SubscriptionFlows::on_intervention(const Intervention& intervention) {
  if (intervention.kind == Intervention::Kind::reset) is_resetting_ = true;
  if (intervention.kind == Intervention::Kind::reset_done) is_resetting_ = false;
  if (intervention.kind != Intervention::Kind::move_subscription) return;
  // An administrator may have made the subscription anew, without its acknowledgements.
  const std::uint64_t name = hash_text(intervention.name);
  for (auto& [key, flow] : flows_) {
    if (intervention.name.empty() || key.second == name) flow.acknowledged.clear();
  }
}

void SubscriptionFlows::forget() {
  notes_.forget();
  flows_.clear();
  postponed_.clear();
}

}  // namespace wt::harness::diagnosis
