#include "sim/kafka/share/leader.h"

#include <vector>

#include "sim/kernel/kernel.h"

namespace wt::kafka {

ShareLeader::ShareLeader(broker::Broker& broker, broker::Peers& peers, GroupCoordinator& groups)
    : broker_(broker),
      peers_(peers),
      groups_(groups),
      coordinator_(broker, peers, groups.options()),
      dead_letters_(broker, peers) {
  peers_.serve<HighWatermarkCall>(*this);
}

std::shared_ptr<ShareSession> ShareLeader::find(const std::string& group, const std::string& member) const {
  const auto found = sessions_.find({group, member});
  return found == sessions_.end() ? nullptr : found->second;
}

std::shared_ptr<ShareSession> ShareLeader::open(const std::string& group, const std::string& member,
                                                ConnectionId connection) {
  const std::shared_ptr<ShareSession> earlier = find(group, member);
  if (earlier == nullptr && std::ssize(sessions_) >= settings(group).max_sessions) return nullptr;
  std::erase_if(partitions_,
                [](const auto& entry) { return entry.second.use_count() == 1 && entry.second->is_idle(); });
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
  const ShareStateKey key{session.group, id.first, id.second};
  std::shared_ptr<SharePartition>& partition = partitions_[key];
  if (partition == nullptr)
    partition =
        std::make_shared<SharePartition>(broker_, coordinator_, dead_letters_, groups_.options(), key);
  partition->recheck();
  session.used[id] = partition;
  return partition;
}

Task<void> ShareLeader::close(std::shared_ptr<ShareSession> session) {
  if (find(session->group, session->member) != session) co_return;
  sessions_.erase({session->group, session->member});
  if (session->connection != 0) closed_sessions_[session->connection] = session;
  const auto used = session->used;
  for (const auto& entry : used) co_await entry.second->release(session->member, entry.second);
}

void ShareLeader::on_disconnect(ConnectionId connection) {
  closed_sessions_.erase(connection);
  std::vector<std::shared_ptr<ShareSession>> ended;
  for (const auto& [key, session] : sessions_) {
    if (session->connection != connection) continue;
    session->connection = 0;
    ended.push_back(session);
  }
  for (std::shared_ptr<ShareSession>& session : ended) broker_.process().spawn(close(std::move(session)));
}

const SharePartition* ShareLeader::partition(const ShareStateKey& key) const {
  const auto found = partitions_.find(key);
  return found == partitions_.end() ? nullptr : found->second.get();
}

Task<std::int64_t> ShareLeader::high_watermark(const SharePartitionId& id) {
  broker::PeerCall about;
  about.timeout_ns = 5 * kSecond_ns;
  auto message = std::make_unique<Message<HighWatermarkCall>>(HighWatermarkCall{id});
  const std::int32_t leader = broker_.leader_of(id.first, id.second).leader;
  const auto response = co_await peers_.ask(leader, about, std::move(message));
  co_return response.ok() ? response->high_watermark : -1;
}

Task<HighWatermarkCall::Response> ShareLeader::answer(const HighWatermarkCall& call) {
  HighWatermarkCall::Response response;
  const broker::Found found = broker_.find(call.partition.first, call.partition.second);
  if (found.partition != nullptr && found.partition->role() == broker::Role::leader)
    response.high_watermark = found.partition->high_watermark();
  co_return response;
}

}  // namespace wt::kafka
