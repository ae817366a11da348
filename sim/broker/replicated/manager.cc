#include "sim/broker/replicated/manager.h"

#include <algorithm>
#include <utility>

#include "sim/broker/events.h"
#include "sim/broker/replicated/replica.h"
#include "sim/config/rows.h"
#include "sim/controller/configs.h"
#include "sim/controller/policies.h"
#include "sim/faults/points.h"

namespace wt::broker::replicated {
namespace {

constexpr DurationNs kProposalTimeout_ns = 3 * kSecond_ns;
constexpr DurationNs kProposalRetry_ns = 250 * kMillisecond_ns;

}  // namespace

ReplicaManager::ReplicaManager(Broker& broker, Peers& peers, Calls& calls, Disk& disk, Oracle& oracle,
                               ReplicationOptions options)
    : broker_(broker),
      peers_(peers),
      calls_(calls),
      disk_(disk),
      oracle_(oracle),
      options_(std::move(options)),
      leader_throttle_(broker.process(), [this] { on_round_end(); }),
      follower_throttle_(broker.process(), [this] { on_round_end(); }) {
  broker_.set_log_store(*this);
  broker_.follower().add_listener(*this);
  peers_.serve(sessions_);
}

std::shared_ptr<Partition> ReplicaManager::make(const controller::TopicState& topic,
                                                PartitionIdentity identity,
                                                const PartitionSettings& settings) {
  const PartitionKey key(topic.topic_id, identity.index);
  std::shared_ptr<Partition> partition = Replica::make_partition(*this, key, std::move(identity), settings);
  auto* const made = static_cast<Replica*>(partition->replicas());
  made->configure(topic);
  replicas_[key] = made;
  return partition;
}

void ReplicaManager::remove(const Uuid& topic_id, std::int32_t partition) {
  const PartitionKey key(topic_id, partition);
  follow(key, controller::kNoBroker);
  if (throttled_.erase(key) > 0) replica(key)->recheck_throttles();
  replicas_.erase(key);
  lagging_.erase(key);
  disk_.logs.erase(key);
  if (image().topic(topic_id) == nullptr) oracle_.forget(topic_id);
}

Replica* ReplicaManager::replica(const PartitionKey& key) const {
  const auto found = replicas_.find(key);
  return found == replicas_.end() ? nullptr : found->second;
}

// The broker has already passed the changes of partitions on to their replicas.
void ReplicaManager::on_metadata(const controller::ImagePtr& before, const controller::ImagePtr& now) {
  if (before->end_offset() == 0) {
    // These logs were deleted or reassigned while the broker was down.
    std::erase_if(disk_.logs, [this](const auto& log) { return !replicas_.contains(log.first); });
  }
  const std::int64_t previous_epoch = disk_.broker_epoch;
  if (broker_.follower().registered()) disk_.broker_epoch = broker_.follower().broker_epoch();
  if (before->end_offset() > 0 && disk_.broker_epoch != previous_epoch) {
    // After a new registration, only a fetch with the new broker epoch lets a follower into the ISR.
    for (const auto& [key, own] : replicas_) {
      const controller::PartitionState* const state = now->partition(key.first, key.second);
      if (state != nullptr && state->leader != broker_.id()) follow(key, state->leader);
    }
  }
  controller::for_each_topic_with_new_settings(*before, *now, [this](const controller::TopicState& topic) {
    auto one = replicas_.lower_bound({topic.topic_id, 0});
    for (; one != replicas_.end() && one->first.first == topic.topic_id; ++one) one->second->configure(topic);
  });
  const config::Resolver configs = controller::broker_configs(*now, broker_.id());
  leader_throttle_.set_rate(configs.number(config::broker::kLeaderReplicationThrottledRate));
  follower_throttle_.set_rate(configs.number(config::broker::kFollowerReplicationThrottledRate));
  // A follower that has caught up can join the ISR once its broker is unfenced.
  if (&before->brokers() == &now->brokers()) return;
  for (const PartitionKey& key : lagging_) replica(key)->expand_isr();
}

void ReplicaManager::follow(const PartitionKey& key, std::int32_t leader) {
  for (auto& [other, fetcher] : fetchers_) {
    if (other != leader) fetcher.remove(key);
  }
  if (leader != controller::kNoBroker) fetchers_.try_emplace(leader, *this, leader).first->second.add(key);
}

void ReplicaManager::on_round_end() {
  const std::set<PartitionKey> keys = std::exchange(throttled_, {});
  for (const PartitionKey& key : keys) replica(key)->recheck_throttles();
}

void ReplicaManager::watch_lag(const PartitionKey& key) {
  lagging_.insert(key);
  if (!std::exchange(checks_lag_, true)) broker_.process().spawn(check_lag());
}

// The timer only runs while somebody may be behind, so that an idle cluster skips time quickly.
Task<void> ReplicaManager::check_lag() {
  while (!lagging_.empty()) {
    co_await broker_.process().sleep(std::max(options_.max_lag_ns / 2, kMillisecond_ns), TimerKind::watchdog);
    std::erase_if(lagging_, [this](const PartitionKey& key) { return !replica(key)->check_lag(); });
  }
  checks_lag_ = false;
}

void ReplicaManager::propose(const PartitionKey& key) {
  proposing_.insert(key);
  if (!std::exchange(sends_proposals_, true)) broker_.process().spawn(send_proposals());
}

Task<void> ReplicaManager::send_proposals() {
  while (!proposing_.empty()) {
    controller::AlterPartitions request;
    request.broker = broker_.id();
    request.broker_epoch = broker_.follower().broker_epoch();
    FaultNames names;
    for (const PartitionKey& key : proposing_) {
      const Replica* const proposer = replica(key);
      if (proposer == nullptr || !proposer->proposal()) continue;
      request.proposals.push_back(*proposer->proposal());
      names.partitions.push_back({broker_.topic_name(key.first), key.second});
    }
    proposing_.clear();
    if (request.proposals.empty()) break;
    CallOptions call;
    call.from = options_.node;
    call.to = broker_.follower().controller_node();
    call.timeout_ns = kProposalTimeout_ns;
    call.point = &"isr.alter.call"_point;
    call.broker = broker_.id();
    call.names = &names;
    auto message = std::make_unique<Message<controller::AlterPartitions>>(request);
    const auto response = co_await typed_call(calls_, broker_.process(), call, std::move(message));
    for (std::size_t i = 0; i < request.proposals.size(); ++i) {
      const PartitionKey key(request.proposals[i].topic_id, request.proposals[i].partition);
      if (!response.ok()) {
        proposing_.insert(key);
      } else if (response->codes[i] == ErrorCode::kIneligibleReplica && replica(key) != nullptr) {
        // After any other error an earlier attempt may have succeeded, which only the metadata can tell.
        replica(key)->on_proposal_rejected(request.proposals[i].partition_epoch);
      }
    }
    if (!response.ok()) co_await broker_.process().back_off(kProposalRetry_ns);
  }
  sends_proposals_ = false;
}

void ReplicaManager::fail_disk() {
  if (std::exchange(has_failed_disk_, true)) return;
  broker_.process().trace("disk.failed"_label, broker_.id());
  observe(broker_.process(), events::DiskFailure{broker_.process().id()});
  broker_.process().spawn(halt());
}

Task<void> ReplicaManager::halt() {
  // The client whose write has failed gets its response first.
  co_await broker_.process().sleep(kMillisecond_ns, TimerKind::park);
  options_.halt();
}

}  // namespace wt::broker::replicated
