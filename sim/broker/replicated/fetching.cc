#include "sim/broker/replicated/fetching.h"

#include <memory>
#include <optional>
#include <utility>

#include "sim/broker/replicated/manager.h"
#include "sim/broker/replicated/replica.h"

namespace wt::broker::replicated {
namespace {

constexpr DurationNs kResponseTime_ns = 3 * kSecond_ns;

}  // namespace

void Fetcher::add(const PartitionKey& key) {
  partitions_.insert(key);
  changed_.insert(key);
  send_soon();
}

void Fetcher::remove(const PartitionKey& key) {
  if (partitions_.erase(key) > 0) changed_.insert(key);
}

void Fetcher::send_soon() {
  if (std::exchange(is_about_to_send_, true)) return;
  manager_.broker().process().spawn(run(++generation_));
}

ReplicaFetch Fetcher::next_request() {
  ReplicaFetch request;
  request.follower = manager_.broker().id();
  request.broker_epoch = manager_.broker().follower().broker_epoch();
  request.sequence = ++sequence_;
  request.is_full = std::exchange(needs_full_, false);
  for (const PartitionKey& key : request.is_full ? partitions_ : changed_) {
    if (!partitions_.contains(key)) {
      request.changes.push_back({key, std::nullopt});
    } else if (const Replica& replica = *manager_.replica(key); !replica.is_busy()) {
      request.changes.push_back({key, replica.position()});
    }
  }
  changed_.clear();
  return request;
}

Task<void> Fetcher::run(std::uint64_t generation) {
  Process& process = manager_.broker().process();
  PeerCall about;
  about.timeout_ns = kReplicaFetchWait_ns + kResponseTime_ns;
  while (generation == generation_) {
    is_about_to_send_ = false;
    if (partitions_.empty() && changed_.empty()) co_return;
    auto request = std::make_unique<Message<ReplicaFetch>>(next_request());
    StatusOr<ReplicaFetch::Response> response =
        co_await manager_.peers().ask(leader_, about, std::move(request));
    if (!response.ok()) {
      // The leader may have sent records that never arrived.
      needs_full_ = true;
      co_await process.back_off(kReplicaFetchBackoff_ns);
      if (needs_full_) send_soon();
      continue;
    }
    needs_full_ = needs_full_ || response->needs_full;
    if (response->partitions.empty() && !response->needs_full) continue;
    // The replicas' tasks report their new positions, which this flag gathers into one request.
    const bool sends_next = !std::exchange(is_about_to_send_, true);
    if (sends_next) generation = ++generation_;
    for (FetchedPartition& fetched : response->partitions) {
      const PartitionKey key = fetched.key;
      if (!partitions_.contains(key)) continue;
      manager_.replica(key)->take(std::move(fetched));
      changed_.insert(key);
    }
    co_await process.yield();
  }
}

// Returns false if the session cannot continue from what the leader knows.
bool FetchSessions::update(Session& session, const ReplicaFetch& request) {
  if (request.broker_epoch < session.broker_epoch) return true;
  const bool is_same_process = request.broker_epoch == session.broker_epoch;
  if (!request.is_full && (!is_same_process || request.sequence != session.sequence + 1)) return false;
  if (request.is_full) session.positions.clear();
  session.broker_epoch = request.broker_epoch;
  session.sequence = request.sequence;
  for (const ReplicaFetch::Change& change : request.changes) {
    if (change.position) {
      session.positions[change.key] = *change.position;
      session.changed.insert(change.key);
    } else {
      session.positions.erase(change.key);
    }
  }
  session.wake.notify_all();  // This ends the previous poll.
  return true;
}

Task<ReplicaFetch::Response> FetchSessions::answer(const ReplicaFetch& request) {
  Process& process = manager_.broker().process();
  Session& session = sessions_.try_emplace(request.follower, process).first->second;
  ReplicaFetch::Response response;
  response.needs_full = !update(session, request);
  if (response.needs_full) co_return response;
  if (request.broker_epoch < session.broker_epoch) {
    // The sender is dead, or it is about to register again and then starts a new session.
    co_await process.back_off(kReplicaFetchBackoff_ns);
    response.needs_full = true;
    co_return response;
  }
  const TimeNs deadline_ns = saturating_add(process.now(), kReplicaFetchWait_ns);
  bool in_time = true;
  while (in_time && session.sequence == request.sequence && session.broker_epoch == request.broker_epoch) {
    const std::set<PartitionKey> changed = std::exchange(session.changed, {});
    for (const PartitionKey& key : changed) {
      const auto position = session.positions.find(key);
      Replica* const replica = manager_.replica(key);
      if (position == session.positions.end() || replica == nullptr) continue;
      std::optional<FetchedPartition> fetched =
          replica->serve(request.follower, request.broker_epoch, position->second);
      if (!fetched) continue;
      response.partitions.push_back(std::move(*fetched));
      session.positions.erase(position);
    }
    if (!response.partitions.empty()) break;
    in_time = co_await session.wake.wait_until(deadline_ns);
  }
  co_return response;
}

FetchPosition* FetchSessions::waiting_position(std::int32_t follower, const PartitionKey& key) {
  const auto session = sessions_.find(follower);
  if (session == sessions_.end()) return nullptr;
  const auto position = session->second.positions.find(key);
  return position == session->second.positions.end() ? nullptr : &position->second;
}

void FetchSessions::on_changed(const PartitionKey& key) {
  for (auto& [follower, session] : sessions_) {
    if (!session.positions.contains(key)) continue;
    session.changed.insert(key);
    session.wake.notify_all();
  }
}

}  // namespace wt::broker::replicated
