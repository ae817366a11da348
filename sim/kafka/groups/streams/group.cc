// StreamsGroup: its records, its members, its timers and its offsets.
#include "sim/kafka/groups/streams/group.h"

#include <utility>

#include "sim/kafka/groups/membership/module.h"
#include "sim/kafka/groups/streams/assignor.h"
#include "sim/kafka/groups/streams/invariants.h"

namespace wt::kafka {

const GroupModule& streams_group_module() {
  static const GroupModule module{
      {group_record_type<StreamsGroupMetadataKey, StreamsGroupMetadataValue>(),
       group_record_type<StreamsGroupMemberMetadataKey, StreamsGroupMemberMetadataValue>(),
       group_record_type<StreamsGroupTargetAssignmentMetadataKey,
                         StreamsGroupTargetAssignmentMetadataValue>(),
       group_record_type<StreamsGroupTargetAssignmentMemberKey, StreamsGroupTargetAssignmentMemberValue>(),
       group_record_type<StreamsGroupCurrentMemberAssignmentKey, StreamsGroupCurrentMemberAssignmentValue>(),
       group_record_type<StreamsGroupTopologyKey, StreamsGroupTopologyValue>()},
      &replay_group_record<StreamsGroup, StreamsGroupMetadataKey>,
      &start_loaded_groups<StreamsGroup>};
  return module;
}

// --- replaying records ---

// After compaction a member's assignment can come before its metadata, so either record adds the member.
void StreamsGroup::replay(const GroupRecord& record) {
  const schema::AnyMessage& value = record.value;
  if (const auto* member = record.key.get<StreamsGroupMemberMetadataKey>()) {
    replay_member(member->member_id, value ? value.get<StreamsGroupMemberMetadataValue>() : nullptr);
  } else if (const auto* current = record.key.get<StreamsGroupCurrentMemberAssignmentKey>()) {
    if (!value && !members_.contains(current->member_id)) return;
    members_[current->member_id].current =
        value ? from_record(*value.get<StreamsGroupCurrentMemberAssignmentValue>()) : CurrentTasks();
  } else if (const auto* target = record.key.get<StreamsGroupTargetAssignmentMemberKey>()) {
    targets_.erase(target->member_id);
    if (!value) return;
    const auto& tasks = *value.get<StreamsGroupTargetAssignmentMemberValue>();
    targets_[target->member_id] = {read_tasks(tasks.active_tasks), read_tasks(tasks.standby_tasks)};
  } else if (record.key.get<StreamsGroupTopologyKey>() != nullptr) {
    replay_topology(value ? value.get<StreamsTopology>() : nullptr);
  } else if (value && record.key.get<StreamsGroupMetadataKey>() != nullptr) {
    metadata_ = *value.get<StreamsGroupMetadataValue>();
    if (!members_.empty())
      host_.trace_change("group.streams.epoch"_label,
                         {GroupChangeKind::new_epoch, GroupKind::streams, id_, {}, metadata_.epoch});
  } else if (value) {
    assignment_ = *value.get<StreamsGroupTargetAssignmentMetadataValue>();
  }
}

void StreamsGroup::replay_member(const std::string& member_id, const StreamsGroupMemberMetadataValue* value) {
  if (value != nullptr) {
    const bool is_new = !members_.contains(member_id);
    members_[member_id].metadata = *value;
    if (is_new)
      host_.trace_change("group.streams.joined"_label,
                         {GroupChangeKind::joined, GroupKind::streams, id_, member_id, metadata_.epoch});
    return;
  }
  members_.erase(member_id);
  task_offsets_.erase(member_id);
  end_timers(member_id);
  if (members_.empty()) shutdown_requester_.reset();
}

void StreamsGroup::replay_topology(const StreamsTopology* value) {
  topology_.reset();
  configured_.reset();
  readers_.clear();
  if (value == nullptr) return;
  topology_ = *value;
  for (const StreamsSubtopology& subtopology : value->subtopologies) {
    for (const std::string& topic : input_topics(subtopology)) readers_[topic] = subtopology.subtopology_id;
  }
}

// --- writing records ---

StreamsTasks StreamsGroup::target_of(const std::string& member_id) const {
  const auto found = targets_.find(member_id);
  return found == targets_.end() ? StreamsTasks() : found->second;
}

void StreamsGroup::write_target(const std::string& member_id, const StreamsTasks& tasks,
                                std::vector<GroupRecord>& records) const {
  using Value = StreamsGroupTargetAssignmentMemberValue;
  records.push_back(group_record(
      StreamsGroupTargetAssignmentMemberKey{id_, member_id},
      Value{list_tasks<Value::TaskIds>(tasks.active), list_tasks<Value::TaskIds>(tasks.standby), {}}));
}

void StreamsGroup::write_targets(const Targets& targets, std::int32_t epoch,
                                 std::vector<GroupRecord>& records) const {
  for (const auto& [member_id, tasks] : targets) {
    const auto old = targets_.find(member_id);
    if (old == targets_.end() || old->second != tasks) write_target(member_id, tasks, records);
  }
  records.push_back(group_record(StreamsGroupTargetAssignmentMetadataKey{id_},
                                 StreamsGroupTargetAssignmentMetadataValue{epoch, to_ms(host_.now())}));
}

void StreamsGroup::write_tombstones(const std::string& member_id, std::vector<GroupRecord>& records) const {
  records.push_back(group_tombstone(StreamsGroupCurrentMemberAssignmentKey{id_, member_id}));
  records.push_back(group_tombstone(StreamsGroupTargetAssignmentMemberKey{id_, member_id}));
  records.push_back(group_tombstone(StreamsGroupMemberMetadataKey{id_, member_id}));
}

void StreamsGroup::remove_member(const std::string& member_id, std::vector<GroupRecord>& records) const {
  write_tombstones(member_id, records);
  StreamsGroupMetadataValue next = metadata_;
  next.epoch = next_epoch(next.epoch);
  records.push_back(group_record(StreamsGroupMetadataKey{id_}, next));
  // Without members there is nothing to assign, and the next member need not wait for the interval.
  if (members_.size() == 1 && release_ >= kReleaseWithStaticStreamsMembers) {
    records.push_back(group_record(StreamsGroupTargetAssignmentMetadataKey{id_},
                                   StreamsGroupTargetAssignmentMetadataValue{next.epoch, 0}));
  }
}

void StreamsGroup::delete_records(std::vector<GroupRecord>& records) const {
  for (const auto& [member_id, member] : members_) write_tombstones(member_id, records);
  records.push_back(group_tombstone(StreamsGroupTargetAssignmentMetadataKey{id_}));
  records.push_back(group_tombstone(StreamsGroupMetadataKey{id_}));
  records.push_back(group_tombstone(StreamsGroupTopologyKey{id_}));
}

// --- members ---

std::vector<std::string> StreamsGroup::member_ids() const {
  return ids_of_members(members_);
}

std::optional<Membership> StreamsGroup::membership(const std::string& member_id) const {
  const auto found = members_.find(member_id);
  if (found == members_.end()) return std::nullopt;
  return found->second.membership();
}

const std::string* StreamsGroup::instance_owner(const std::string& instance_id) const {
  for (const auto& [member_id, member] : members_) {
    if (member.metadata.instance_id == instance_id) return &member_id;
  }
  return nullptr;
}

void StreamsGroup::expel(const std::string& member_id, Outcome& outcome) {
  host_.trace_change("group.streams.fenced"_label, {GroupChangeKind::timed_out, GroupKind::streams, id_,
                                                    member_id, members_.at(member_id).current.epoch});
  remove_member(member_id, outcome.records);
}

// --- timers ---

void StreamsGroup::start_initial_delay() {
  const std::int32_t delay_ms = host_.settings(id_).streams_initial_rebalance_delay_ms;
  if (delayed_ || delay_ms <= 0) return;
  delayed_ = true;
  host_.set_timer({id_, GroupTimerKind::initial_delay, {}}, from_ms(delay_ms), TimerKind::park);
}

bool StreamsGroup::may_assign_now() const {
  return is_assignment_due(assignment_.assignment_timestamp,
                           host_.settings(id_).streams_assignment_interval_ms);
}

void StreamsGroup::assign_after_delay(std::vector<GroupRecord>& records) {
  delayed_ = false;
  const bool is_current = configured_ && configured_->metadata_hash == metadata_.metadata_hash;
  if (members_.empty() || !is_current || assignment_.assignment_epoch >= metadata_.epoch || !may_assign_now())
    return;
  std::map<std::string, StreamsCandidate> candidates;
  for (const auto& [member_id, member] : members_)
    candidates[member_id] = {member.metadata.process_id, target_of(member_id)};
  const Targets targets =
      assign_tasks(candidates, configured_->tasks, host_.settings(id_).streams_standby_replicas);
  check_task_assignment(id_, candidates, configured_->tasks, targets);
  write_targets(targets, metadata_.epoch, records);
}

void StreamsGroup::on_timer(const GroupTimer& timer, Outcome& outcome) {
  if (timer.kind == GroupTimerKind::initial_delay) return assign_after_delay(outcome.records);
  HeartbeatGroup::on_timer(timer, outcome);
}

void StreamsGroup::note_creation_failure(const std::string& topic, std::string reason) {
  const DurationNs pause_ns = 2 * from_ms(host_.settings(id_).streams_heartbeat_interval_ms);
  creation_failures_[topic] = {std::move(reason), saturating_add(host_.now(), pause_ns)};
}

// --- offsets ---

// A commit with an older epoch holds for the tasks that the member has had without a break since that epoch.
ErrorCode StreamsGroup::check_commit_partition(const Committer& committer, const Uuid& topic_id,
                                               std::int32_t partition) const {
  const auto member = members_.find(committer.member_id);
  if (member == members_.end() || committer.generation >= member->second.current.epoch)
    return ErrorCode::kNone;
  const controller::TopicState* topic = host_.image().topic(topic_id);
  const auto reader = topic == nullptr ? readers_.end() : readers_.find(topic->name);
  if (reader == readers_.end()) return ErrorCode::kStaleMemberEpoch;
  const auto& assigned_at = member->second.current.assigned_at;
  const auto since = assigned_at.find({reader->second, partition});
  return since != assigned_at.end() && committer.generation >= since->second ? ErrorCode::kNone
                                                                             : ErrorCode::kStaleMemberEpoch;
}

}  // namespace wt::kafka
