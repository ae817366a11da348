#include "sim/kafka/share/leader.h"

#include <vector>

#include "sim/kernel/kernel.h"

namespace wt::kafka {

std::shared_ptr<ShareSession> ShareLeader::find(const std::string& group, const std::string& member) const {
  const auto found = sessions_.find({group, member});
  return found == sessions_.end() ? nullptr : found->second;
}

std::shared_ptr<ShareSession> ShareLeader::open(const std::string& group, const std::string& member,
                                                ConnectionId connection) {
  const std::shared_ptr<ShareSession> earlier = find(group, member);
  if (earlier == nullptr && std::ssize(sessions_) >= settings(group).max_sessions) return nullptr;
  std::erase_if(partitions_, [](const auto& entry) { return entry.second.expired(); });
  auto session = std::make_shared<ShareSession>();
  session->group = group;
  session->member = member;
  session->connection = connection;
  // The member keeps its locks.
  if (earlier != nullptr) session->used = earlier->used;
  sessions_[{group, member}] = session;
  return session;
}

std::shared_ptr<SharePartition> ShareLeader::use(ShareSession& session, const SharePartitionId& id) {
  if (const auto known = session.used.find(id); known != session.used.end()) return known->second;
  if (broker_.image().partition(id.first, id.second) == nullptr) return nullptr;
  std::weak_ptr<SharePartition>& shared = partitions_[{session.group, id}];
  std::shared_ptr<SharePartition> partition = shared.lock();
  if (partition == nullptr)
    partition =
        std::make_shared<SharePartition>(broker_, states_, ShareStateKey{session.group, id.first, id.second});
  partition->recheck();
  shared = partition;
  session.used[id] = partition;
  return partition;
}

Task<void> ShareLeader::close(std::shared_ptr<ShareSession> session) {
  if (find(session->group, session->member) != session) co_return;
  sessions_.erase({session->group, session->member});
  const ShareSettings of_group = settings(session->group);
  const auto used = session->used;
  for (const auto& entry : used) co_await entry.second->release(session->member, of_group);
}

void ShareLeader::on_disconnect(ConnectionId connection) {
  std::vector<std::shared_ptr<ShareSession>> ended;
  for (const auto& [key, session] : sessions_) {
    if (session->connection == connection) ended.push_back(session);
  }
  for (std::shared_ptr<ShareSession>& session : ended) broker_.process().spawn(close(std::move(session)));
}

}  // namespace wt::kafka
