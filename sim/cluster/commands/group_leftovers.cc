#include "sim/cluster/commands/group_leftovers.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "sim/cluster/commands/open_transactions.h"
#include "sim/cluster/member_connections.h"
#include "sim/kafka/groups/classic/classic_group.h"
#include "sim/kafka/groups/offset_records.h"
#include "sim/kafka/wire/messages/offsets.h"

namespace wt::cluster::commands {
namespace {

std::vector<std::string> disconnected_members(Cluster& cluster, const kafka::GroupShard& shard,
                                              const std::string& group) {
  std::vector<std::string> ids;
  const auto* const classic = shard.find_as<kafka::ClassicGroup>(group);
  // A rebalance also waits for the ids that were handed out and never used.
  if (classic != nullptr) ids.assign(classic->pending_members().begin(), classic->pending_members().end());
  for (const kafka::MemberView& member : shard.find(group)->member_views()) ids.push_back(member.member_id);
  std::erase_if(ids, [&](const std::string& id) { return is_member_connected(cluster, shard, group, id); });
  return ids;
}

std::vector<kafka::GroupRecord> commits_at_log_starts(const Cluster& cluster, const kafka::GroupShard& shard,
                                                      const std::string& group) {
  std::vector<kafka::GroupRecord> records;
  const kafka::OffsetStore::Topics* const topics = shard.offsets().find(group);
  if (topics == nullptr) return records;
  for (const auto& [topic, partitions] : *topics) {
    for (const auto& [index, committed] : partitions) {
      const std::optional<PartitionView> view = cluster.partition(topic, index);
      if (!view || committed.offset < 0 || committed.offset >= view->log_start) continue;
      kafka::OffsetCommitKey key;
      key.group = group;
      key.topic = topic;
      key.partition = index;
      // The leader epoch is left out, because a consumer would take the old one for a sign of truncation.
      kafka::OffsetCommitValue value;
      value.offset = view->log_start;
      value.metadata = committed.metadata;
      value.commit_timestamp = committed.commit_ms;
      value.expire_timestamp = committed.expire_ms.value_or(-1);
      value.topic_id = committed.topic_id;
      records.push_back(kafka::group_record(std::move(key), std::move(value)));
    }
  }
  return records;
}

// A classic member that waits for a rebalance has no session that could expire, so it leaves instead.
void dismiss_members(const GroupLeftovers::OfGroup& left, kafka::GroupShard& shard, kafka::Ticket ticket,
                     kafka::Outcome& outcome) {
  if (auto* const classic = shard.find_as<kafka::ClassicGroup>(left.group)) {
    kafka::LeaveGroupRequest request;
    for (const std::string& id : left.members) request.members.emplace_back().member_id = id;
    return classic->leave(ticket, request, outcome);
  }
  for (const std::string& id : left.members)
    shard.set_timer({left.group, kafka::GroupTimerKind::session, id}, 0, TimerKind::protocol, 0);
  outcome.answer(ticket, kafka::LeaveGroupResponse());
}

Task<void> remove_leftovers(const Cluster& cluster, std::shared_ptr<kafka::GroupShard> shard,
                            std::shared_ptr<GroupLeftovers::OfGroup> left) {
  kafka::GroupCall call;
  call.group = left->group;
  if (left->has_old_offsets) {
    call.records_of = kafka::RecordsOf::caller;
    const kafka::GroupOperation move = [&](kafka::GroupShard& own, kafka::Ticket ticket,
                                           kafka::Outcome& outcome) {
      outcome.records = commits_at_log_starts(cluster, own, left->group);
      outcome.answer(ticket, kafka::OffsetCommitResponse());
    };
    const kafka::GroupAnswer moved = co_await shard->run(call, move);
    left->has_old_offsets = !moved.ok();
  }
  if (!left->members.empty()) {
    call.records_of = kafka::RecordsOf::group;
    const kafka::GroupOperation dismiss = [&](kafka::GroupShard& own, kafka::Ticket ticket,
                                              kafka::Outcome& outcome) {
      dismiss_members(*left, own, ticket, outcome);
    };
    co_await shard->run(call, dismiss);
  }
  left->writer = 0;
}

}  // namespace

void renew_member_sessions(Cluster& cluster) {
  for (const std::string& id : cluster.groups()) {
    if (const std::shared_ptr<kafka::GroupShard> shard = shard_with_group(cluster, id))
      shard->renew_sessions(id);
  }
}

GroupLeftovers::GroupLeftovers(Cluster& cluster) : cluster_(cluster) {
  for (const std::string& id : cluster.groups()) {
    const std::shared_ptr<kafka::GroupShard> shard = shard_with_group(cluster, id);
    if (shard == nullptr) continue;
    left_.push_back(std::make_shared<OfGroup>(OfGroup{id, disconnected_members(cluster, *shard, id),
                                                      !commits_at_log_starts(cluster, *shard, id).empty()}));
  }
}

bool GroupLeftovers::remove() {
  // While a coordinator is loading, its groups look as if they were gone.
  if (!left_.empty() && !are_coordinators_ready(cluster_)) return false;
  std::erase_if(left_, [this](const std::shared_ptr<OfGroup>& left) { return remove_from(left); });
  return left_.empty();
}

bool GroupLeftovers::remove_from(const std::shared_ptr<OfGroup>& left) {
  if (cluster_.kernel().process(left->writer) != nullptr) return false;
  const std::shared_ptr<kafka::GroupShard> shard = shard_with_group(cluster_, left->group);
  if (shard == nullptr) return true;
  const std::vector<std::string> still = disconnected_members(cluster_, *shard, left->group);
  std::erase_if(left->members,
                [&still](const std::string& id) { return std::ranges::find(still, id) == still.end(); });
  if (left->members.empty() && !left->has_old_offsets) return true;
  Process& coordinator = shard->broker().process();
  left->writer = coordinator.id();
  coordinator.spawn(remove_leftovers(cluster_, shard, left));
  return false;
}

}  // namespace wt::cluster::commands
