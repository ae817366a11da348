// The replication of one broker process: its replicas, their fetchers, the lag timer and the ISR proposals.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>

#include "sim/broker/broker.h"
#include "sim/broker/peers.h"
#include "sim/broker/replicas.h"
#include "sim/broker/replicated/fetching.h"
#include "sim/broker/replicated/oracle.h"
#include "sim/broker/replicated/throttle.h"

namespace wt::broker::replicated {

class Replica;
class ReplicaManager;

struct ReplicationOptions {
  DurationNs max_lag_ns = 0;   // replica.lag.time.max.ms
  bool reads_by_rack = false;  // replica.selector.class is the RackAwareReplicaSelector.
  NodeId node = 0;
  std::function<void()> halt;  // It ends the broker's process after its disk has failed.
  // It returns another broker's replication if that broker runs and its links to this one take no time, or
  // else null. Without this function, all replication goes through calls.
  std::function<ReplicaManager*(std::int32_t)> direct_peer;
};

class ReplicaManager final : public ProcessPart, public LogStore, public controller::MetadataListener {
 public:
  // It must be made before the broker starts. The disk and the oracle outlive the process.
  ReplicaManager(Broker& broker, Peers& peers, Calls& calls, Disk& disk, Oracle& oracle,
                 ReplicationOptions options);

  std::shared_ptr<Partition> make(const controller::TopicState& topic, PartitionIdentity identity,
                                  const PartitionSettings& settings) override;
  void remove(const Uuid& topic_id, std::int32_t partition) override;
  std::int64_t capacity_bytes() const override { return disk_.capacity_bytes; }
  void on_metadata(const controller::ImagePtr& before, const controller::ImagePtr& now) override;

  Broker& broker() const noexcept { return broker_; }
  const controller::MetadataImage& image() const { return broker_.image(); }
  Peers& peers() const noexcept { return peers_; }
  Disk& disk() const noexcept { return disk_; }
  Oracle& oracle() const noexcept { return oracle_; }
  FetchSessions& sessions() noexcept { return sessions_; }
  const ReplicationOptions& options() const noexcept { return options_; }
  // Returns null if this broker is no replica of the partition.
  Replica* replica(const PartitionKey& key) const;

  // Fetches the partition from `leader`, starting at its current position, or from nobody for -1.
  void follow(const PartitionKey& key, std::int32_t leader);
  // Checks the partition's followers from now on, until none of them is behind.
  void watch_lag(const PartitionKey& key);
  // Sends the replica's proposal to the controller.
  void propose(const PartitionKey& key);
  Throttle& leader_throttle() noexcept { return leader_throttle_; }
  Throttle& follower_throttle() noexcept { return follower_throttle_; }
  // Tells the partition's replica when a round of either throttle ends.
  void watch_throttles(const PartitionKey& key) { throttled_.insert(key); }
  // Kafka halts when its only log directory fails.
  void fail_disk();
  bool has_failed_disk() const noexcept { return has_failed_disk_; }

 private:
  void on_round_end();
  Task<void> check_lag();
  Task<void> send_proposals();
  Task<void> halt();

  Broker& broker_;
  Peers& peers_;
  Calls& calls_;
  Disk& disk_;
  Oracle& oracle_;
  const ReplicationOptions options_;
  std::map<PartitionKey, Replica*> replicas_;
  std::map<std::int32_t, Fetcher> fetchers_;
  FetchSessions sessions_{*this};
  std::set<PartitionKey> lagging_;
  std::set<PartitionKey> proposing_;
  Throttle leader_throttle_;
  Throttle follower_throttle_;
  std::set<PartitionKey> throttled_;
  bool checks_lag_ = false;
  bool sends_proposals_ = false;
  bool has_failed_disk_ = false;
};

}  // namespace wt::broker::replicated
