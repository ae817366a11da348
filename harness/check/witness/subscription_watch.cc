#include "harness/check/witness/subscription_watch.h"

#include <algorithm>
#include <set>

#include "sim/pulsar/subscriptions/subscription.h"

namespace wt::harness::check {
namespace {

clients::History::Place place_of(const broker::Partition& leader) {
  return {leader.identity().topic, leader.identity().index};
}

}  // namespace

void SubscriptionWatch::see_delivery(const broker::Partition& leader,
                                     const pulsar::Subscription& subscription, std::int64_t ordinal) {
  const Key key(place_of(leader), subscription.name());
  last_deliveries_[key] = {leader.leader_epoch(), to_ms(leader.kernel().now())};
  dispatches_.emplace(std::pair(key, ordinal), std::pair(history_.last, leader.leader_epoch()));
  if (!settings_.is_rightful(leader)) late_deliveries_.emplace(std::pair(key, ordinal), history_.last);
}

void SubscriptionWatch::attribute() {
  for (clients::History::Delivery& one : history_.deliveries) {
    const auto& subscription = history_.clients[one.client].subscription;
    if (one.by_owner || !subscription) continue;
    const auto [first, end] = late_deliveries_.equal_range({{one.place, subscription->name}, one.id.first});
    one.by_owner = std::none_of(
        first, end, [&one](const auto& late) { return one.asked <= late.second && late.second < one.seen; });
  }
  std::map<std::pair<Key, clients::History::MessageId>, std::vector<clients::History::Delivery*>> messages;
  for (clients::History::Delivery& one : history_.deliveries) {
    const auto& subscription = history_.clients[one.client].subscription;
    if (subscription) messages[{{one.place, subscription->name}, one.id}].push_back(&one);
  }
  for (const auto& [message, all] : messages) {
    for (clients::History::Delivery* const one : all) {
      if (one->confirmed != 0 && was_lost(message.first, *one, all)) one->confirmed = 0;
    }
  }
}

bool SubscriptionWatch::was_lost(const Key& key, const clients::History::Delivery& acknowledged,
                                 const std::vector<clients::History::Delivery*>& all) const {
  const auto is_repeat = [&acknowledged](const auto* one) { return one->asked > acknowledged.confirmed; };
  const auto unstored = unstored_.find(key);
  // The acknowledgements of a transaction are stored before it ends.
  if (unstored == unstored_.end() || acknowledged.acknowledged_in.empty() ||
      acknowledged.acknowledged_in.back() != 0 || std::ranges::none_of(all, is_repeat))
    return false;
  const std::int64_t ordinal = acknowledged.id.first;
  const auto ack =
      std::find_if(unstored->second.rbegin(), unstored->second.rend(), [&](const UnstoredAck& one) {
        return acknowledged.seen <= one.at && one.at < acknowledged.confirmed &&
               (one.ordinal == ordinal || (one.is_cumulative && one.ordinal > ordinal));
      });
  if (ack == unstored->second.rend()) return false;
  // The owner that has taken it knows it, stored or not.
  const auto sent = dispatches_.equal_range({key, ordinal});
  return std::ranges::none_of(all, [&](const clients::History::Delivery* one) {
    const auto may_be_its_dispatch = [one](const auto& dispatch) {
      return one->asked <= dispatch.second.first && dispatch.second.first < one->seen;
    };
    const auto is_by_another = [&](const auto& dispatch) {
      return may_be_its_dispatch(dispatch) && dispatch.second.second != ack->leader_epoch;
    };
    return is_repeat(one) && std::none_of(sent.first, sent.second, is_by_another);
  });
}

bool SubscriptionWatch::UnstoredAck::is_neglected() const {
  const std::shared_ptr<const pulsar::Cursor> own = cursor.lock();
  return own != nullptr && !own->is_lost() && own->next_write() <= write;
}

void SubscriptionWatch::see_storing(const events::CursorMove& move) {
  using Cause = events::CursorMove::Cause;
  const std::shared_ptr<pulsar::Cursor>& cursor = move.subscription.shared_cursor();
  const std::int32_t epoch = cursor->record().leader_epoch;
  std::vector<UnstoredAck>& acks = unstored_[{place_of(move.leader), move.subscription.name()}];
  if (move.cause == Cause::stored || move.cause == Cause::closed) {
    std::erase_if(acks, [&](const UnstoredAck& one) {
      return one.leader_epoch == epoch &&
             (move.cause == Cause::closed ? one.is_neglected() : std::cmp_less_equal(one.write, move.to));
    });
    return;
  }
  acks.push_back({history_.last, epoch, cursor->next_write(), move.to,
                  move.cause == Cause::unstored_cumulative_ack,
                  saturating_add(move.leader.kernel().now(), cursor->rate().flush_ns), cursor});
}

// A crash excuses no acknowledgement that the periodic flush should have begun to store.
void SubscriptionWatch::see_process(const events::ProcessChange& change, TimeNs now_ns) {
  if (change.kind == events::ProcessChange::Kind::paused) paused_.insert(change.process);
  if (change.kind != events::ProcessChange::Kind::killed || paused_.erase(change.process) > 0) return;
  for (auto& [key, acks] : unstored_) {
    std::erase_if(acks, [&](const UnstoredAck& one) {
      return one.flush_due_ns < now_ns && one.is_neglected() &&
             one.cursor.lock()->process_id() == change.process;
    });
  }
}

bool SubscriptionWatch::has_outlived(const broker::Partition& leader, std::int64_t ordinal) const {
  const std::optional<std::int64_t> limit_ms = settings_.expiry_of(leader.identity().topic).message_ms;
  const auto all = appends_.all().find(place_of(leader));
  if (!limit_ms || all == appends_.all().end()) return false;
  // Any attempt with this ordinal may be the one that was stored.
  bool is_known = false;
  for (const Append& one : all->second) {
    if (ordinal < one.header.base_ordinal ||
        ordinal >= one.header.base_ordinal + one.header.pulsar_ordinal_count)
      continue;
    if (one.sends == 0 || to_ms(leader.kernel().now()) - one.oldest_ms >= *limit_ms) return true;
    is_known = true;
  }
  return !is_known;
}

// Only the broker that has served a consumer is sure to know when it left.
bool SubscriptionWatch::has_been_idle(const broker::Partition& leader,
                                      const pulsar::Subscription& subscription) const {
  const std::optional<std::int64_t> limit_ms = settings_.expiry_of(leader.identity().topic).subscription_ms;
  if (!limit_ms || !subscription.consumers().empty()) return false;
  const auto last = last_deliveries_.find({place_of(leader), subscription.name()});
  return last == last_deliveries_.end() || last->second.first != leader.leader_epoch() ||
         to_ms(leader.kernel().now()) - last->second.second >= *limit_ms;
}

void SubscriptionWatch::note_passed(const broker::Partition& leader,
                                    const pulsar::Subscription& subscription) {
  const clients::History::Place place = place_of(leader);
  const auto [passed, is_first] =
      audit_.passed.try_emplace({subscription.name(), place}, clients::Audit::Passed{history_.last + 1});
  const auto trims = audit_.trims.find(place);
  const auto all = appends_.all().find(place);
  // After an earlier trim, nobody knows where the subscription began.
  if (!is_first || all == appends_.all().end() ||
      (trims != audit_.trims.end() && trims->second.begin()->first < history_.last))
    return;
  // A retry's copy may still be due after the cleaner has removed the first one.
  std::set<std::uint32_t> due;
  for (const Append& one : all->second) {
    if (!one.is_stored || one.topic_id != leader.identity().topic_id) continue;
    bool is_passed = true;
    for (std::int64_t ordinal = one.header.base_ordinal; is_passed && ordinal < one.header.next_ordinal();
         ++ordinal)
      is_passed = subscription.shared_cursor()->acks().is_acked(ordinal);
    for (std::uint32_t i = 0; i < one.sends; ++i)
      (is_passed ? passed->second.sends : due).insert(one.first_send + i);
  }
  for (const std::uint32_t send : due) passed->second.sends.erase(send);
}

bool SubscriptionWatch::see_move(const events::CursorMove& move) {
  using Cause = events::CursorMove::Cause;
  if (move.is_about_storing()) {
    see_storing(move);
    return false;
  }
  const broker::Partition& leader = move.leader;
  const pulsar::Subscription& subscription = move.subscription;
  if (move.cause == Cause::seek || (move.cause == Cause::trim && move.to > 0))
    note_passed(leader, subscription);
  if (move.cause != Cause::time_to_live && move.cause != Cause::inactivity) return true;
  const bool has_expired =
      move.cause == Cause::time_to_live
          ? move.to > subscription.shared_cursor()->acks().mark() && has_outlived(leader, move.to - 1)
          : has_been_idle(leader, subscription);
  if (has_expired)
    excuses_.see_moved_subscription(clients::Gap::intervention,
                                    "a policy has let '" + subscription.name() + "' or its messages expire",
                                    place_of(leader), subscription.name());
  return has_expired;
}

}  // namespace wt::harness::check
