// ConsumerGroup: members that go, timers, and the resolution of regular expressions.
#include "sim/kafka/groups/consumer/consumer_group.h"
#include "sim/kafka/groups/consumer/regex.h"
#include "sim/kafka/wire/messages/classic_groups.h"

namespace wt::kafka {
namespace {

template <class Response>
bool put_error(schema::AnyMessage& message, ErrorCode code) {
  Response* response = message.get<Response>();
  if (response == nullptr) return false;
  *response = Response();
  response->error_code = code;
  return true;
}

}  // namespace

void ConsumerGroup::fence(const MemberList& members, Outcome& outcome) {
  if (members.empty()) return;
  if (downgrades_without(members)) {
    downgrade(members, nullptr, true, outcome);
    return;
  }
  Subscriptions next = subscriptions_;
  for (const ConsumerMember* member : members) {
    remove_member_records(id_, member->member_id, outcome.records);
    next.replace(member, nullptr);
  }
  for (const auto& [regex, count] : subscriptions_.regexes()) {
    if (next.regex_members(regex) > 0) continue;
    write_regex(regex, nullptr, outcome.records);
    next.resolve(regex, std::nullopt);
  }
  const std::int32_t epoch = next_epoch(epoch_);
  write_epoch(epoch, next.metadata_hash(host_.image()), outcome.records);
  // Without members there is nothing to assign, and the next member need not wait for the interval.
  if (members.size() == members_.size()) {
    outcome.records.push_back(assignment_epoch_record(id_, epoch, 0));
  }
}

void ConsumerGroup::expel(const std::string& member_id, Outcome& outcome) {
  const ConsumerMember& member = members_.at(member_id);
  host_.trace_change("group.consumer.fenced"_label,
                     {GroupChangeKind::timed_out, GroupKind::consumer, id_, member_id, member.epoch});
  fence({&member}, outcome);
}

std::vector<std::string> ConsumerGroup::member_ids() const {
  return ids_of_members(members_);
}

std::optional<Membership> ConsumerGroup::membership(const std::string& member_id) const {
  const auto found = members_.find(member_id);
  if (found == members_.end()) return std::nullopt;
  return found->second.membership();
}

const std::string* ConsumerGroup::instance_owner(const std::string& instance_id) const {
  const auto found = static_members_.find(instance_id);
  return found == static_members_.end() ? nullptr : &found->second;
}

// --- timers ---

// Runs on from the first time that the member was told to join again.
void ConsumerGroup::start_join_timer(const ConsumerMember& member) {
  if (!join_timers_.insert(member.member_id).second) return;
  start_timer(GroupTimerKind::join, member.member_id, member.rebalance_timeout_ms);
}

void ConsumerGroup::on_timer(const GroupTimer& timer, Outcome& outcome) {
  if (timer.kind == GroupTimerKind::regex) return on_regexes_due(outcome);
  HeartbeatGroup::on_timer(timer, outcome);
}

// --- regular expressions ---

void ConsumerGroup::see_topics() {
  const controller::MetadataImage& image = host_.image();
  if (topics_seen_at_ == image.end_offset()) return;
  bool created = topics_seen_at_ < 0;
  std::set<Uuid> seen;
  image.for_each_topic([&](const controller::TopicState& topic) {
    created = created || topics_seen_.count(topic.topic_id) == 0;
    seen.insert(topic.topic_id);
  });
  topics_seen_ = std::move(seen);
  topics_seen_at_ = image.end_offset();
  if (created) new_topics_at_ = image.end_offset();
}

void ConsumerGroup::on_regexes_due(Outcome& outcome) {
  resolving_ = false;
  const controller::MetadataImage& image = host_.image();
  Subscriptions next = subscriptions_;
  bool changed = false;
  for (const auto& [regex, members] : subscriptions_.regexes()) {
    ResolvedRegex resolved;
    resolved.topics = matching_topics(regex, image);
    if (regex_filter_)
      std::erase_if(resolved.topics, [&](const std::string& topic) { return !regex_filter_(image, topic); });
    resolved.version = image.end_offset();
    resolved.timestamp_ms = to_ms(host_.now());
    write_regex(regex, &resolved, outcome.records);
    const ResolvedRegex* old = subscriptions_.resolved(regex);
    if (old == nullptr ? !resolved.topics.empty() : old->topics != resolved.topics) changed = true;
    next.resolve(regex, std::move(resolved));
  }
  const std::int64_t hash = next.metadata_hash(image);
  if (!changed && hash == metadata_hash_) return;
  refreshed_epoch_ = next_epoch(epoch_);
  write_epoch(refreshed_epoch_, hash, outcome.records);
  refreshed_at_ = image.end_offset();
}

// --- the rest of Group ---

void ConsumerGroup::on_append_failed(ErrorCode code, Outcome& failed) {
  for (Outcome::Answer& answer : failed.answers) {
    schema::AnyMessage& response = answer.response;
    const bool done = put_error<ConsumerGroupHeartbeatResponse>(response, code) ||
                      put_error<JoinGroupResponse>(response, code) ||
                      put_error<LeaveGroupResponse>(response, code);
    if (!done) put_error<SyncGroupResponse>(response, code);
  }
}

std::string_view ConsumerGroup::state_name() const {
  if (members_.empty()) return "Empty";
  if (epoch_ > assignment_epoch_) return "Assigning";
  for (const auto& [member_id, member] : members_) {
    if (!member.reconciled_to(assignment_epoch_)) return "Reconciling";
  }
  return "Stable";
}

ErrorCode ConsumerGroup::check_commit_partition(const Committer& committer, const Uuid& topic_id,
                                                std::int32_t partition) const {
  const auto found = members_.find(committer.member_id);
  if (found == members_.end() || committer.generation >= found->second.epoch) return ErrorCode::kNone;
  const ConsumerMember& member = found->second;
  for (const EpochPartitions* partitions : {&member.assigned, &member.pending_revocation}) {
    const auto topic = partitions->find(topic_id);
    if (topic == partitions->end()) continue;
    const auto since = topic->second.find(partition);
    if (since != topic->second.end() && committer.generation >= since->second) return ErrorCode::kNone;
  }
  return member.uses_classic_protocol() ? ErrorCode::kIllegalGeneration : ErrorCode::kStaleMemberEpoch;
}

void ConsumerGroup::delete_records(std::vector<GroupRecord>& records) const {
  for (const auto& [member_id, member] : members_) remove_member_records(id_, member_id, records);
  ConsumerGroupTargetAssignmentMetadataKey target;
  target.group_id = id_;
  records.push_back(group_tombstone(std::move(target)));
  for (const auto& [regex, resolved] : subscriptions_.resolved()) write_regex(regex, nullptr, records);
  ConsumerGroupPartitionMetadataKey metadata;
  metadata.group_id = id_;
  records.push_back(group_tombstone(std::move(metadata)));
  ConsumerGroupMetadataKey epoch;
  epoch.group_id = id_;
  records.push_back(group_tombstone(std::move(epoch)));
}

}  // namespace wt::kafka
