// The share sessions of one broker, and the partitions that they use.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "sim/kafka/groups/coordinator.h"
#include "sim/kafka/share/partition.h"

namespace wt::kafka {

struct ShareSession {
  std::string group;
  std::string member;
  ConnectionId connection = 0;  // It is 0 once the connection has closed.
  std::int32_t next_epoch = 1;
  std::map<SharePartitionId, std::shared_ptr<SharePartition>> partitions;  // from which it fetches
  // These belong to the session too, but were unknown or denied so far. Each fetch tries them again.
  std::set<SharePartitionId> refused;
  // A member may still acknowledge records of a partition that it fetches from no more.
  std::map<SharePartitionId, std::shared_ptr<SharePartition>> used;
};

// A broker asks a partition's leader this for the lag of a share group.
struct HighWatermarkCall {
  struct Response {
    std::int64_t high_watermark = -1;
  };
  SharePartitionId partition;
};

class ShareLeader final : public ProcessPart, public broker::PeerService<HighWatermarkCall> {
 public:
  ShareLeader(broker::Broker& broker, broker::Peers& peers, GroupCoordinator& groups);

  ShareCoordinator& coordinator() noexcept { return coordinator_; }
  ShareSettings settings(const std::string& group) const {
    return share_settings(broker_.image(), broker_.id(), groups_.options(), group);
  }

  // It replaces the member's earlier session. It returns null if the broker has too many sessions.
  std::shared_ptr<ShareSession> open(const std::string& group, const std::string& member,
                                     ConnectionId connection);
  std::shared_ptr<ShareSession> find(const std::string& group, const std::string& member) const;
  // It returns null for a partition that does not exist.
  std::shared_ptr<SharePartition> use(ShareSession& session, const SharePartitionId& id);
  // These end sessions and release their members' records.
  Task<void> close(std::shared_ptr<ShareSession> session);
  void on_disconnect(ConnectionId connection);

  // It returns null if no member has used the partition here lately.
  const SharePartition* partition(const ShareStateKey& key) const;
  // It returns -1 if the leader does not respond.
  Task<std::int64_t> high_watermark(const SharePartitionId& id);
  Task<HighWatermarkCall::Response> answer(const HighWatermarkCall& call) override;

 private:
  broker::Broker& broker_;
  broker::Peers& peers_;
  GroupCoordinator& groups_;
  ShareCoordinator coordinator_;
  DeadLetterQueues dead_letters_;
  std::map<std::pair<std::string, std::string>, std::shared_ptr<ShareSession>> sessions_;
  // As in Kafka, the last session of a connection keeps its partitions loaded until the connection closes.
  std::map<ConnectionId, std::shared_ptr<ShareSession>> closed_sessions_;
  std::map<ShareStateKey, std::shared_ptr<SharePartition>> partitions_;
};

}  // namespace wt::kafka
