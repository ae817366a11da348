// The share sessions of one broker, and the partitions that they use.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "sim/kafka/share/group.h"
#include "sim/kafka/share/partition.h"

namespace wt::kafka {

struct ShareSession {
  std::string group;
  std::string member;
  ConnectionId connection = 0;
  std::int32_t next_epoch = 1;
  std::map<SharePartitionId, std::shared_ptr<SharePartition>> partitions;  // from which it fetches
  // A member may still acknowledge records of a partition that it fetches from no more.
  std::map<SharePartitionId, std::shared_ptr<SharePartition>> used;
};

class ShareLeader final : public ProcessPart {
 public:
  ShareLeader(broker::Broker& broker, broker::Peers& peers, GroupCoordinator& groups)
      : broker_(broker), groups_(groups), states_(broker, peers, groups) {}

  ShareStateService& states() noexcept { return states_; }
  ShareSettings settings(const std::string& group) const {
    return share_settings(broker_.image(), groups_.options(), group);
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

 private:
  broker::Broker& broker_;
  GroupCoordinator& groups_;
  ShareStateService states_;
  std::map<std::pair<std::string, std::string>, std::shared_ptr<ShareSession>> sessions_;
  std::map<std::pair<std::string, SharePartitionId>, std::weak_ptr<SharePartition>> partitions_;
};

}  // namespace wt::kafka
