#include "sim/kafka/share/group.h"

#include <algorithm>
#include <memory>

#include "sim/controller/names.h"
#include "sim/kafka/share/settings.h"

namespace wt::kafka {
namespace {

constexpr std::int32_t kLeavingEpoch = -1;

ShareGroupHeartbeatResponse refused_heartbeat(ErrorCode code, std::string message) {
  ShareGroupHeartbeatResponse response;
  response.error_code = code;
  response.error_message = std::move(message);
  return response;
}

void replay_share_record(GroupShard& shard, const GroupRecord& record) {
  // Every key begins with the group's id.
  const auto& id =
      schema::as<std::string>(schema::value_of(record.key.table().fields[0], record.key.object()));
  auto* group = shard.find_as<ShareGroup>(id);
  if (group == nullptr && (!record.value || shard.find(id) != nullptr)) return;
  if (group == nullptr) group = &static_cast<ShareGroup&>(shard.put(std::make_unique<ShareGroup>(id, shard)));
  if (!record.value && record.key.get<ShareGroupKey>() != nullptr) return shard.remove(id);
  group->replay(record);
}

void restart_share_sessions(GroupShard& shard, Outcome&) {
  for (const auto& [id, group] : shard.groups()) {
    if (auto* share = dynamic_cast<ShareGroup*>(group.get())) share->restart_sessions();
  }
}

}  // namespace

const GroupModule& share_group_module() {
  const auto type = [](const schema::Table& key, const schema::Table& value) {
    return RecordType{key.versions.first, &key, &value};
  };
  static const GroupModule module{{type(ShareGroupKey::kTable, ShareGroupValue::kTable),
                                   type(ShareMemberKey::kTable, ShareMemberValue::kTable),
                                   type(ShareStateKey::kTable, ShareStateValue::kTable)},
                                  &replay_share_record,
                                  &restart_share_sessions};
  return module;
}

void ShareGroup::replay(const GroupRecord& record) {
  if (const auto* member = record.key.get<ShareMemberKey>()) {
    if (record.value) {
      members_[member->member_id] = *record.value.get<ShareMemberValue>();
    } else {
      members_.erase(member->member_id);
      shard_.cancel_timer({id_, GroupTimerKind::session, member->member_id});
    }
  } else if (const auto* state = record.key.get<ShareStateKey>()) {
    const SharePartitionId partition(state->topic_id, state->partition);
    if (record.value) {
      states_[partition] = *record.value.get<ShareStateValue>();
    } else {
      states_.erase(partition);
    }
  } else {
    epoch_ = record.value.get<ShareGroupValue>()->epoch;
  }
}

void ShareGroup::delete_records(std::vector<GroupRecord>& records) const {
  for (const auto& [partition, state] : states_)
    records.push_back(group_tombstone(ShareStateKey{id_, partition.first, partition.second}));
  records.push_back(group_tombstone(ShareGroupKey{id_}));
}

ShareStateValue ShareGroup::new_state(std::int64_t start_offset) const {
  ShareStateValue state;
  state.state_epoch = shard_.partition().log_end_offset();
  state.end_offset = start_offset;
  return state;
}

void ShareGroup::restart_session(const std::string& member) const {
  const ShareSettings settings = share_settings(shard_.image(), shard_.options(), id_);
  shard_.set_timer({id_, GroupTimerKind::session, member}, from_ms(settings.session_timeout_ms),
                   TimerKind::silence, 0);
}

void ShareGroup::restart_sessions() {
  for (const auto& [id, member] : members_) restart_session(id);
}

void ShareGroup::remove_member(const std::string& member, std::vector<GroupRecord>& records) const {
  records.push_back(group_tombstone(ShareMemberKey{id_, member}));
  records.push_back(group_record(ShareGroupKey{id_}, ShareGroupValue{next_epoch(epoch_)}));
}

void ShareGroup::on_timer(const GroupTimer& timer, Outcome& outcome) {
  if (members_.contains(timer.member)) remove_member(timer.member, outcome.records);
}

// Only the removal of an expired member gets here, and its next expiry tries again.
void ShareGroup::on_append_failed(ErrorCode, Outcome&) {
  restart_sessions();
}

// Every partition gets a member and every member a partition, so members share partitions only if they
// outnumber them.
std::vector<ShareMemberValue::Topic> ShareGroup::assign(const std::string& member,
                                                        const std::vector<std::string>& topics) const {
  std::vector<ShareMemberValue::Topic> assignment;
  for (const std::string& name : topics) {
    const controller::TopicState* topic = shard_.image().topic(controller::kafka_topic_name(name));
    if (topic == nullptr || topic->partition_count() == 0) continue;
    std::int32_t subscribers = 1;
    std::int32_t rank = 0;
    for (const auto& [id, other] : members_) {
      if (id == member || !std::ranges::binary_search(other.topics, name)) continue;
      ++subscribers;
      if (id < member) ++rank;
    }
    ShareMemberValue::Topic& assigned = assignment.emplace_back();
    assigned.topic_id = topic->topic_id;
    for (std::int32_t number = rank % topic->partition_count(); number < topic->partition_count();
         number += subscribers)
      assigned.partitions.push_back(number);
  }
  return assignment;
}

ShareGroupHeartbeatResponse ShareGroup::heartbeat(const Caller& caller,
                                                  const ShareGroupHeartbeatRequest& request,
                                                  std::vector<GroupRecord>& records) const {
  const ShareSettings settings = share_settings(shard_.image(), shard_.options(), id_);
  const auto known = members_.find(request.member_id);
  const bool is_new = known == members_.end();
  if (is_new && request.member_epoch != 0)
    return refused_heartbeat(ErrorCode::kUnknownMemberId,
                             "Member " + request.member_id + " is not a member of group " + id_ + ".");
  if (is_new && std::ssize(members_) >= settings.max_size) {
    return refused_heartbeat(ErrorCode::kGroupMaxSizeReached,
                             "The share group has reached its maximum capacity of " +
                                 std::to_string(settings.max_size) + " members.");
  }
  ShareGroupHeartbeatResponse response;
  response.member_id = request.member_id;
  if (request.member_epoch == kLeavingEpoch) {
    remove_member(request.member_id, records);
    response.member_epoch = kLeavingEpoch;
    return response;
  }
  const ShareMemberValue before = is_new ? ShareMemberValue() : known->second;
  // A member that has missed a response still has the previous epoch.
  if (request.member_epoch != 0 && request.member_epoch != before.epoch &&
      request.member_epoch != before.previous_epoch)
    return refused_heartbeat(ErrorCode::kFencedMemberEpoch,
                             "The member's epoch is not the one that the group coordinator knows.");

  ShareMemberValue member = before;
  member.client_id = caller.client_id;
  member.client_host = caller.client_host;
  if (request.rack_id) member.rack_id = request.rack_id;
  if (request.subscribed_topic_names) {
    member.topics = *request.subscribed_topic_names;
    std::ranges::stable_sort(member.topics);
    member.topics.erase(std::unique(member.topics.begin(), member.topics.end()), member.topics.end());
  }
  member.assignment = assign(request.member_id, member.topics);
  const bool reassigned = member.assignment != before.assignment;
  std::int32_t group_epoch = epoch_;
  if (is_new || member.topics != before.topics || (reassigned && before.epoch == epoch_)) {
    group_epoch = next_epoch(epoch_);
    records.push_back(group_record(ShareGroupKey{id_}, ShareGroupValue{group_epoch}));
  }
  if (member.epoch != group_epoch) {
    member.previous_epoch = request.member_epoch;
    member.epoch = group_epoch;
  }
  if (member != before) records.push_back(group_record(ShareMemberKey{id_, request.member_id}, member));
  restart_session(request.member_id);

  response.member_epoch = member.epoch;
  response.heartbeat_interval_ms = settings.heartbeat_interval_ms;
  if (reassigned || request.member_epoch != before.epoch || request.subscribed_topic_names) {
    response.assignment.emplace();
    for (const ShareMemberValue::Topic& topic : member.assignment)
      response.assignment->topic_partitions.push_back({topic.topic_id, topic.partitions});
  }
  return response;
}

ShareGroupDescribeResponse::DescribedGroup ShareGroup::describe() const {
  ShareGroupDescribeResponse::DescribedGroup group;
  group.group_id = id_;
  group.group_state = state_name();
  group.group_epoch = group.assignment_epoch = epoch_;
  group.assignor_name = "simple";
  for (const auto& [id, member] : members_) {
    group.members.push_back(
        {id, member.rack_id, member.epoch, member.client_id, member.client_host, member.topics, {}});
    for (const ShareMemberValue::Topic& topic : member.assignment) {
      std::string name = shard_.broker().topic_name(topic.topic_id);
      if (!name.empty())
        group.members.back().assignment.topic_partitions.push_back(
            {topic.topic_id, std::move(name), topic.partitions});
    }
  }
  return group;
}

std::vector<MemberView> ShareGroup::member_views() const {
  std::vector<MemberView> views;
  const ShareGroupDescribeResponse::DescribedGroup group = describe();
  for (const auto& member : group.members) {
    MemberView& view = views.emplace_back();
    view.member_id = member.member_id;
    view.client_id = member.client_id;
    for (const auto& topic : member.assignment.topic_partitions) {
      for (const std::int32_t number : topic.partitions)
        view.partitions.push_back({topic.topic_name, number});
    }
  }
  return views;
}

}  // namespace wt::kafka
