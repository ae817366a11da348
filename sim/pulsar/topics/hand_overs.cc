#include "sim/pulsar/topics/hand_overs.h"

namespace wt::pulsar {
namespace {

// A call to the metadata store gives up after a second, so a write that takes longer than this is failing.
constexpr DurationNs kLongestHandOver_ns = 5 * kSecond_ns;

}  // namespace

HandOvers::HandOvers(Process& process, broker::Broker& broker, broker::Peers& peers)
    : process_(process), broker_(broker), peers_(peers) {
  peers_.serve<HandOverNotice>(*this);
}

void HandOvers::announce(const broker::PartitionIdentity& partition,
                         std::vector<std::shared_ptr<Cursor>> cursors) {
  const controller::PartitionState* const state =
      broker_.image().partition(partition.topic_id, partition.index);
  if (state == nullptr || state->leader < 0 || state->leader == broker_.id()) return;
  const Key key(partition.topic_id, partition.index);
  process_.spawn(notify(state->leader, key, false));
  process_.spawn(notify_when_stored(state->leader, key, std::move(cursors)));
}

Task<void> HandOvers::notify_when_stored(std::int32_t successor, Key key,
                                         std::vector<std::shared_ptr<Cursor>> cursors) {
  for (const std::shared_ptr<Cursor>& cursor : cursors) co_await cursor->until_idle(kNever_ns);
  co_await notify(successor, key, true);
}

// If a notice is lost, the successor does not wait, or waits until its deadline.
Task<void> HandOvers::notify(std::int32_t successor, Key key, bool is_done) {
  const broker::PeerCall about;
  auto message = std::make_unique<Message<HandOverNotice>>(HandOverNotice{key.first, key.second, is_done});
  [[maybe_unused]] const auto response =
      co_await peers_.ask<HandOverNotice>(successor, about, std::move(message));
}

Task<HandOverNotice::Response> HandOvers::answer(const HandOverNotice& notice) {
  const TimeNs now_ns = process_.now();
  std::erase_if(deadlines_ns_, [now_ns](const auto& entry) { return entry.second <= now_ns; });
  const Key key(notice.topic_id, notice.partition);
  if (notice.is_done) {
    deadlines_ns_.erase(key);
    ended_.notify_all();
  } else {
    deadlines_ns_[key] = saturating_add(now_ns, kLongestHandOver_ns);
  }
  co_return HandOverNotice::Response{};
}

Task<void> HandOvers::until_done(const broker::PartitionIdentity& partition) {
  const Key key(partition.topic_id, partition.index);
  for (auto found = deadlines_ns_.find(key); found != deadlines_ns_.end(); found = deadlines_ns_.find(key)) {
    // Clients wait for the topic, so a frozen clock must not keep it from them.
    const bool is_in_time = co_await ended_.wait_until(found->second, TimerKind::park);
    if (!is_in_time) deadlines_ns_.erase(key);
  }
}

}  // namespace wt::pulsar
