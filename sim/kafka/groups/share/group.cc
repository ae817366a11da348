#include "sim/kafka/groups/share/group.h"

#include <algorithm>
#include <set>

#include "sim/controller/names.h"
#include "sim/kafka/groups/membership/module.h"
#include "sim/kafka/groups/share/invariants.h"
#include "sim/kafka/groups/share/settings.h"

namespace wt::kafka {

const GroupModule& share_group_module() {
  static const GroupModule module{{group_record_type<ShareGroupKey, ShareGroupValue>(),
                                   group_record_type<ShareMemberKey, ShareMemberValue>(),
                                   group_record_type<ShareTopicKey, ShareTopicValue>()},
                                  &replay_group_record<ShareGroup, ShareGroupKey>,
                                  &start_loaded_groups<ShareGroup>};
  return module;
}

void ShareGroup::replay(const GroupRecord& record) {
  if (const auto* member = record.key.get<ShareMemberKey>()) {
    if (record.value) {
      members_[member->member_id] = *record.value.get<ShareMemberValue>();
    } else {
      members_.erase(member->member_id);
      end_timers(member->member_id);
    }
  } else if (const auto* topic = record.key.get<ShareTopicKey>()) {
    altered_.erase(topic->topic_id);
    if (record.value) {
      const ShareTopicValue& value = *record.value.get<ShareTopicValue>();
      topics_[topic->topic_id] = value.initialized;
      if (value.is_altered) altered_.insert(topic->topic_id);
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

std::int32_t ShareGroup::session_timeout_ms() const {
  const ShareSettings settings = share_settings(shard_.image(), shard_.broker().id(), shard_.options(), id_);
  return settings.session_timeout_ms;
}

std::vector<std::string> ShareGroup::member_ids() const {
  return ids_of_members(members_);
}

std::optional<Membership> ShareGroup::membership(const std::string& member_id) const {
  const auto found = members_.find(member_id);
  if (found == members_.end()) return std::nullopt;
  return Membership{found->second.epoch, found->second.previous_epoch};
}

controller::Error ShareGroup::check_sender(const ShareGroupHeartbeatRequest& request,
                                           std::int32_t max_size) const {
  if (request.member_epoch == kJoinEpoch) return check_capacity(request.member_id, max_size);
  controller::Error error = check_member(request.member_id, std::nullopt);
  if (!error.ok() || request.member_epoch == kLeaveEpoch) return error;
  // Members share their partitions, so a heartbeat claims none.
  return check_epoch(*membership(request.member_id), request.member_epoch, /*claims_only_assigned=*/true);
}

void ShareGroup::remove_member(const std::string& member, std::vector<GroupRecord>& records) const {
  records.push_back(group_tombstone(ShareMemberKey{id_, member}));
  ShareGroupValue next = value_;
  next.epoch = next_epoch(next.epoch);
  records.push_back(group_record(ShareGroupKey{id_}, next));
}

void ShareGroup::expel(const std::string& member_id, Outcome& outcome) {
  remove_member(member_id, outcome.records);
}

// Notes which subscribed topics need state, and returns a hash of these topics.
std::int64_t ShareGroup::review_topics(const Members& members, std::vector<GroupRecord>& records,
                                       InitializedTopics& wanted) const {
  std::set<std::string_view> names;
  for (const auto& [id, member] : members) names.insert(member.topics.begin(), member.topics.end());
  std::uint64_t hash = 0;
  for (const std::string_view name : names) {
    const controller::TopicState* topic = shard_.image().topic(name);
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
  InitializedTopics assignable;
  for (const auto& [name, all] : subscribers) {
    const controller::TopicState* topic = shard_.image().topic(name);
    const std::int32_t count = topic == nullptr ? 0 : initialized(topic->topic_id);
    if (count <= 0) continue;
    const std::int32_t end = assignable[topic->topic_id] = std::min(count, topic->partition_count());
    const auto step = static_cast<std::int32_t>(all.size());
    std::int32_t rank = 0;
    for (ShareMemberValue* const member : all) {
      member->target.push_back({topic->topic_id, {}});
      for (std::int32_t number = rank++ % count; number < end; number += step)
        member->target.back().partitions.push_back(number);
    }
  }
  check_share_targets(id_, members, assignable);
}

ShareGroupHeartbeatResponse ShareGroup::heartbeat(const Caller& caller,
                                                  const ShareGroupHeartbeatRequest& request,
                                                  std::vector<GroupRecord>& records,
                                                  InitializedTopics& wanted) const {
  const ShareSettings settings = share_settings(shard_.image(), shard_.broker().id(), shard_.options(), id_);
  ShareGroupHeartbeatResponse response;
  if (controller::Error error = check_sender(request, settings.max_size); !error.ok()) {
    response.error_code = error.code;
    response.error_message = std::move(error.message);
    return response;
  }
  response.member_id = request.member_id;
  if (request.member_epoch == kLeaveEpoch) {
    remove_member(request.member_id, records);
    response.member_epoch = kLeaveEpoch;
    return response;
  }
  const auto known = members_.find(request.member_id);
  const ShareMemberValue before = known == members_.end() ? ShareMemberValue() : known->second;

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
  if (next.assignment_epoch != next.epoch &&
      is_assignment_due(next.assigned_ms, settings.assignment_interval_ms)) {
    next.assignment_epoch = next.epoch;
    next.assigned_ms = to_ms(shard_.now());
    for (auto& [id, other] : members) other.target = std::move(assigned[id].target);
  }
  if (member.epoch != next.assignment_epoch) {
    member.previous_epoch = request.member_epoch;
    member.epoch = next.assignment_epoch;
  }
  member.assignment = member.target;
  std::erase_if(member.assignment, [this, &member](const ShareMemberValue::Topic& topic) {
    return std::ranges::none_of(member.topics, [this, &topic](const std::string& name) {
      const controller::TopicState* subscribed = shard_.image().topic(name);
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
