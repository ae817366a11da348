#include "sim/kafka/groups/share/group.h"

#include <algorithm>
#include <memory>
#include <set>

#include "sim/controller/names.h"
#include "sim/kafka/groups/share/settings.h"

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
                                   type(ShareTopicKey::kTable, ShareTopicValue::kTable)},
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
  } else if (const auto* topic = record.key.get<ShareTopicKey>()) {
    if (record.value) {
      topics_[topic->topic_id] = record.value.get<ShareTopicValue>()->initialized;
    } else {
      topics_.erase(topic->topic_id);
    }
  } else {
    value_ = *record.value.get<ShareGroupValue>();
  }
}

void ShareGroup::delete_records(std::vector<GroupRecord>& records) const {
  for (const auto& [topic_id, count] : topics_)
    records.push_back(group_tombstone(ShareTopicKey{id_, topic_id}));
  records.push_back(group_tombstone(ShareGroupKey{id_}));
}

std::int32_t ShareGroup::initialized(const Uuid& topic_id) const {
  const auto found = topics_.find(topic_id);
  return found == topics_.end() ? 0 : found->second;
}

void ShareGroup::restart_session(const std::string& member) const {
  const ShareSettings settings = share_settings(shard_.image(), shard_.broker().id(), shard_.options(), id_);
  shard_.set_timer({id_, GroupTimerKind::session, member}, from_ms(settings.session_timeout_ms),
                   TimerKind::silence, 0);
}

void ShareGroup::restart_sessions() {
  for (const auto& [id, member] : members_) restart_session(id);
}

void ShareGroup::remove_member(const std::string& member, std::vector<GroupRecord>& records) const {
  records.push_back(group_tombstone(ShareMemberKey{id_, member}));
  ShareGroupValue next = value_;
  next.epoch = next_epoch(next.epoch);
  records.push_back(group_record(ShareGroupKey{id_}, next));
}

void ShareGroup::on_timer(const GroupTimer& timer, Outcome& outcome) {
  if (members_.contains(timer.member)) remove_member(timer.member, outcome.records);
}

// Only the removal of an expired member gets here, and its next expiry tries again.
void ShareGroup::on_append_failed(ErrorCode, Outcome&) {
  restart_sessions();
}

// Notes which subscribed topics need state, and returns a hash of these topics.
std::int64_t ShareGroup::review_topics(const Members& members, std::vector<GroupRecord>& records,
                                       InitializedTopics& wanted) const {
  std::set<std::string_view> names;
  for (const auto& [id, member] : members) names.insert(member.topics.begin(), member.topics.end());
  std::uint64_t hash = 0;
  for (const std::string_view name : names) {
    const controller::TopicState* topic = shard_.image().topic(controller::kafka_topic_name(name));
    if (topic == nullptr) continue;
    hash = fold64(fold64(hash, topic->topic_id.low()), static_cast<std::uint64_t>(topic->partition_count()));
    if (initialized(topic->topic_id) < topic->partition_count())
      wanted[topic->topic_id] = topic->partition_count();
    if (!topics_.contains(topic->topic_id))
      records.push_back(group_record(ShareTopicKey{id_, topic->topic_id}, ShareTopicValue()));
  }
  // The share coordinator deletes the state of a deleted topic by itself.
  for (const auto& [topic_id, count] : topics_) {
    if (shard_.image().topic(topic_id) == nullptr)
      records.push_back(group_tombstone(ShareTopicKey{id_, topic_id}));
  }
  return static_cast<std::int64_t>(hash);
}

// Every partition gets a member and every member a partition, so members share partitions only if they
// outnumber them.
void ShareGroup::assign(Members& members) const {
  std::map<std::string, std::vector<ShareMemberValue*>> subscribers;
  for (auto& [id, member] : members) {
    member.target.clear();
    for (const std::string& name : member.topics) subscribers[name].push_back(&member);
  }
  for (const auto& [name, all] : subscribers) {
    const controller::TopicState* topic = shard_.image().topic(controller::kafka_topic_name(name));
    const std::int32_t count = topic == nullptr ? 0 : initialized(topic->topic_id);
    if (count <= 0) continue;
    const auto step = static_cast<std::int32_t>(all.size());
    std::int32_t rank = 0;
    for (ShareMemberValue* const member : all) {
      member->target.push_back({topic->topic_id, {}});
      for (std::int32_t number = rank++ % count; number < std::min(count, topic->partition_count());
           number += step)
        member->target.back().partitions.push_back(number);
    }
  }
}

ShareGroupHeartbeatResponse ShareGroup::heartbeat(const Caller& caller,
                                                  const ShareGroupHeartbeatRequest& request,
                                                  std::vector<GroupRecord>& records,
                                                  InitializedTopics& wanted) const {
  const ShareSettings settings = share_settings(shard_.image(), shard_.broker().id(), shard_.options(), id_);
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

  Members members = members_;
  ShareMemberValue& member = members[request.member_id];
  member.client_id = caller.client_id;
  member.client_host = caller.client_host;
  if (request.rack_id) member.rack_id = request.rack_id;
  if (request.subscribed_topic_names) {
    member.topics = *request.subscribed_topic_names;
    std::ranges::stable_sort(member.topics);
    member.topics.erase(std::unique(member.topics.begin(), member.topics.end()), member.topics.end());
  }
  ShareGroupValue next = value_;
  next.inputs_hash = review_topics(members, records, wanted);
  Members assigned = members;
  assign(assigned);
  // The targets also differ when partitions have been initialized since they were computed.
  const bool is_outdated = value_.assignment_epoch == value_.epoch && assigned != members;
  if (member.topics != before.topics || next.inputs_hash != value_.inputs_hash || is_outdated)
    next.epoch = next_epoch(next.epoch);
  const std::int64_t now_ms = to_ms(shard_.now());
  if (next.assignment_epoch != next.epoch &&
      (next.assigned_ms < 0 || now_ms - next.assigned_ms >= settings.assignment_interval_ms)) {
    next.assignment_epoch = next.epoch;
    next.assigned_ms = now_ms;
    for (auto& [id, other] : members) other.target = std::move(assigned[id].target);
  }
  if (member.epoch != next.assignment_epoch) {
    member.previous_epoch = request.member_epoch;
    member.epoch = next.assignment_epoch;
  }
  member.assignment = member.target;
  std::erase_if(member.assignment, [this, &member](const ShareMemberValue::Topic& topic) {
    return std::ranges::none_of(member.topics, [this, &topic](const std::string& name) {
      const controller::TopicState* subscribed = shard_.image().topic(controller::kafka_topic_name(name));
      return subscribed != nullptr && subscribed->topic_id == topic.topic_id;
    });
  });
  const bool reassigned = member.assignment != before.assignment;
  if (next != value_) records.push_back(group_record(ShareGroupKey{id_}, next));
  for (const auto& [id, other] : members) {
    if (!members_.contains(id) || members_.at(id) != other)
      records.push_back(group_record(ShareMemberKey{id_, id}, other));
  }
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
  group.group_epoch = value_.epoch;
  group.assignment_epoch = value_.assignment_epoch;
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
