#include "sim/clients/group_member.h"

#include <algorithm>
#include <map>

#include "sim/formats/byte_reader.h"
#include "sim/formats/byte_writer.h"

namespace wt::clients {

namespace {

constexpr const char* kProtocolType = "consumer";
constexpr const char* kAssignor = "range";
constexpr std::int16_t kContentVersion = 0;
constexpr std::int32_t kNoUserData = -1;

void write_text(ByteWriter& writer, const std::string& text) {
  writer.i16(static_cast<std::int16_t>(text.size()));
  writer.text(text);
}

std::string read_text(ByteReader& reader) {
  const auto size = static_cast<std::size_t>(std::max<std::int16_t>(reader.i16(), 0));
  return std::string(reader.take_text(size));
}

Slice subscription_of(const std::vector<std::string>& topics) {
  ByteWriter writer;
  writer.i16(kContentVersion);
  writer.i32(static_cast<std::int32_t>(topics.size()));
  for (const std::string& topic : topics) write_text(writer, topic);
  writer.i32(kNoUserData);
  return writer.to_slice();
}

std::vector<std::string> topics_in(const Slice& subscription) {
  ByteReader reader(subscription.bytes());
  reader.i16();
  std::vector<std::string> topics;
  for (std::int32_t left = reader.i32(); left > 0 && reader.ok(); --left) topics.push_back(read_text(reader));
  return topics;
}

Slice assignment_of(const std::map<std::string, std::vector<std::int32_t>>& partitions) {
  ByteWriter writer;
  writer.i16(kContentVersion);
  writer.i32(static_cast<std::int32_t>(partitions.size()));
  for (const auto& [topic, numbers] : partitions) {
    write_text(writer, topic);
    writer.i32(static_cast<std::int32_t>(numbers.size()));
    for (const std::int32_t number : numbers) writer.i32(number);
  }
  writer.i32(kNoUserData);
  return writer.to_slice();
}

std::vector<TopicPartition> partitions_in(const Slice& assignment) {
  ByteReader reader(assignment.bytes());
  reader.i16();
  std::vector<TopicPartition> partitions;
  for (std::int32_t topics = reader.i32(); topics > 0 && reader.ok(); --topics) {
    const std::string topic = read_text(reader);
    for (std::int32_t left = reader.i32(); left > 0 && reader.ok(); --left)
      partitions.emplace_back(topic, reader.i32());
  }
  return partitions;
}

}  // namespace

GroupMember::GroupMember(Process& process, const Surroundings& surroundings, const MemberOptions& options)
    : process_(process),
      client_(process, surroundings, options.client_id),
      options_(options),
      changed_(process) {}

Task<void> GroupMember::run() {
  while (failure_ == ErrorCode::kNone && !left_) {
    bool member = co_await call_in(false);
    while (member && !left_) {
      co_await process_.sleep(interval_ns_);
      if (left_) break;
      member = co_await call_in(true);
    }
    placed_ = false;
    if (failure_ == ErrorCode::kNone) co_await process_.sleep(kRetryBackoff_ns);
  }
  changed_.notify_all();
}

Task<bool> GroupMember::call_in(bool is_member) {
  if (options_.protocol == GroupProtocol::consumer) return report();
  if (options_.protocol == GroupProtocol::streams) return report_tasks();
  return is_member ? beat() : join();
}

void GroupMember::choose_id() {
  if (!id_.empty()) return;
  RandomStream& random = process_.random("client.member"_label);
  const std::uint64_t high = random.next();
  const std::uint64_t low = random.next();
  id_ = Uuid::from_halves(high, low).text();
}

Task<bool> GroupMember::wait_for_partitions(TimeNs deadline_ns) {
  while (!placed_ && failure_ == ErrorCode::kNone) {
    const bool notified = co_await changed_.wait_until(deadline_ns);
    if (!notified) co_return false;
  }
  co_return placed_;
}

void GroupMember::take_partitions(std::vector<TopicPartition> partitions) {
  partitions_ = std::move(partitions);
  ++round_;
  placed_ = true;
  changed_.notify_all();
}

void GroupMember::take_refusal(ErrorCode error) {
  // A deposed coordinator does not know a group that began under its successor.
  if (error == ErrorCode::kGroupIdNotFound && generation_ > 0) {
    client_.forget_coordinators();
    error = ErrorCode::kUnknownMemberId;
  }
  switch (error) {
    case ErrorCode::kRebalanceInProgress:
    case ErrorCode::kIllegalGeneration:
      break;  // it joins again as who it is
    case ErrorCode::kUnknownMemberId:
    case ErrorCode::kFencedMemberEpoch:
      if (options_.protocol == GroupProtocol::classic) id_.clear();
      generation_ = 0;
      partitions_.clear();
      break;
    default:
      if (!worth_a_retry(error)) failure_ = error;
      client_.forget_coordinators();
  }
}

Task<void> GroupMember::leave(KafkaClient& client) {
  left_ = true;
  placed_ = false;
  if (id_.empty()) co_return;
  if (options_.protocol == GroupProtocol::streams) {
    co_await leave_streams_group(client);
    co_return;
  }
  if (options_.protocol == GroupProtocol::consumer) {
    kafka::ConsumerGroupHeartbeatRequest request;
    request.group_id = options_.group;
    request.member_id = id_;
    request.member_epoch = kLeavingEpoch;
    kafka::ConsumerGroupHeartbeatResponse answer;
    co_await client.ask_coordinator<kafka::ConsumerGroupHeartbeatResponse>(
        CoordinatorOf::group, options_.group, 68, 1, request,
        +[](const kafka::ConsumerGroupHeartbeatResponse& told) { return told.error_code; }, answer);
    co_return;
  }
  kafka::LeaveGroupRequest request;
  request.group_id = options_.group;
  request.members.emplace_back().member_id = id_;
  kafka::LeaveGroupResponse answer;
  co_await client.ask_coordinator<kafka::LeaveGroupResponse>(
      CoordinatorOf::group, options_.group, 13, 5, request,
      +[](const kafka::LeaveGroupResponse& told) { return told.error_code; }, answer);
}

// --- classic protocol ---

Task<bool> GroupMember::join() {
  kafka::JoinGroupRequest request;
  request.group_id = options_.group;
  request.session_timeout_ms = options_.session_timeout_ms;
  request.rebalance_timeout_ms = options_.rebalance_timeout_ms;
  if (!options_.instance_id.empty()) request.group_instance_id = options_.instance_id;
  request.protocol_type = kProtocolType;
  auto& protocol = request.protocols.emplace_back();
  protocol.name = kAssignor;
  protocol.metadata = subscription_of(options_.topics);
  // Twice, because the first answer to a new member is the id that it shall join with.
  for (int attempt = 0; attempt < 2; ++attempt) {
    request.member_id = id_;
    const std::int32_t coordinator = co_await client_.coordinator(CoordinatorOf::group, options_.group);
    if (client_.denial() != ErrorCode::kNone) {
      take_refusal(client_.denial());
      co_return false;
    }
    const StatusOr<kafka::JoinGroupResponse> joined = co_await client_.ask<kafka::JoinGroupResponse>(
        coordinator, 11, 9, request, options_.rebalance_timeout_ms * kMillisecond_ns);
    if (!joined.ok()) {
      client_.forget_coordinators();
      co_return false;
    }
    if (joined->error_code == ErrorCode::kMemberIdRequired) {
      id_ = joined->member_id;
      continue;
    }
    if (joined->error_code != ErrorCode::kNone) {
      take_refusal(joined->error_code);
      co_return false;
    }
    id_ = joined->member_id;
    generation_ = joined->generation_id;
    const bool synced = co_await sync(*joined);
    co_return synced;
  }
  co_return false;
}

Task<void> GroupMember::assign(const kafka::JoinGroupResponse& joined, kafka::SyncGroupRequest& request) {
  std::map<std::string, std::vector<std::string>> subscribers;
  for (const auto& member : joined.members) {
    for (const std::string& topic : topics_in(member.metadata))
      subscribers[topic].push_back(member.member_id);
  }
  std::map<std::string, std::map<std::string, std::vector<std::int32_t>>> shares;
  for (auto& [topic, members] : subscribers) {
    const KafkaClient::Topic* known = co_await client_.topic(topic);
    const std::size_t partitions = known == nullptr ? 0 : known->leaders.size();
    assigned_[topic] = partitions;
    std::stable_sort(members.begin(), members.end());
    for (std::size_t i = 0; i < members.size(); ++i) {
      const std::size_t begin = partitions / members.size() * i + std::min(i, partitions % members.size());
      const std::size_t end =
          begin + partitions / members.size() + (i < partitions % members.size() ? 1U : 0U);
      for (std::size_t number = begin; number < end; ++number)
        shares[members[i]][topic].push_back(static_cast<std::int32_t>(number));
    }
  }
  for (const auto& member : joined.members) {
    auto& assigned = request.assignments.emplace_back();
    assigned.member_id = member.member_id;
    assigned.assignment = assignment_of(shares[member.member_id]);
  }
}

Task<bool> GroupMember::sync(const kafka::JoinGroupResponse& joined) {
  kafka::SyncGroupRequest request;
  request.group_id = options_.group;
  request.generation_id = generation_;
  request.member_id = id_;
  if (!options_.instance_id.empty()) request.group_instance_id = options_.instance_id;
  request.protocol_type = kProtocolType;
  request.protocol_name = kAssignor;
  assigned_.clear();
  // A static leader that returns assigns nothing, but must watch the group's topics for new partitions
  // (KIP-814).
  if (joined.leader == id_) co_await assign(joined, request);
  has_skipped_assignment_ = joined.skip_assignment;
  if (joined.skip_assignment) request.assignments.clear();
  const std::int32_t coordinator = co_await client_.coordinator(CoordinatorOf::group, options_.group);
  const StatusOr<kafka::SyncGroupResponse> synced =
      co_await client_.ask<kafka::SyncGroupResponse>(coordinator, 14, 5, request);
  if (!synced.ok()) {
    client_.forget_coordinators();
    co_return false;
  }
  if (synced->error_code != ErrorCode::kNone) {
    take_refusal(synced->error_code);
    co_return false;
  }
  take_partitions(partitions_in(synced->assignment));
  co_return true;
}

Task<bool> GroupMember::beat() {
  kafka::HeartbeatRequest request;
  request.group_id = options_.group;
  request.generation_id = generation_;
  request.member_id = id_;
  if (!options_.instance_id.empty()) request.group_instance_id = options_.instance_id;
  const std::int32_t coordinator = co_await client_.coordinator(CoordinatorOf::group, options_.group);
  const StatusOr<kafka::HeartbeatResponse> answer =
      co_await client_.ask<kafka::HeartbeatResponse>(coordinator, 12, 4, request);
  // Who is not answered stays a member and asks again: its session may be longer than the trouble.
  if (!answer.ok() || worth_a_retry(answer->error_code)) {
    client_.forget_coordinators();
    co_return true;
  }
  if (answer->error_code == ErrorCode::kNone) {
    const bool found = co_await finds_change();
    co_return !found;
  }
  take_refusal(answer->error_code);
  co_return false;
}

// Whoever leads the group joins again when a topic has other partitions than he has assigned.
Task<bool> GroupMember::finds_change() {
  constexpr DurationNs kMetadataAge_ns = 5 * kMinute_ns;  // metadata.max.age.ms
  const bool is_old = process_.now() - looked_ns_ >= kMetadataAge_ns;
  if (is_old) {
    looked_ns_ = process_.now();
    for (const auto& [name, partitions] : assigned_) client_.forget(name);
  }
  for (const auto& [name, partitions] : assigned_) {
    const KafkaClient::Topic* known = co_await client_.topic(name);
    if (known != nullptr && known->leaders.size() != partitions) co_return true;
  }
  co_return false;
}

// --- consumer protocol ---

Task<bool> GroupMember::report() {
  choose_id();
  kafka::ConsumerGroupHeartbeatRequest request;
  request.group_id = options_.group;
  request.member_id = id_;
  request.member_epoch = generation_;
  if (!options_.instance_id.empty()) request.instance_id = options_.instance_id;
  // Who says everything again is told its partitions again: an answer with new ones may have been lost.
  if (generation_ == 0 || says_all_) {
    request.rebalance_timeout_ms = options_.rebalance_timeout_ms;
    request.subscribed_topic_names = options_.topics;
  }
  auto& owned = request.topic_partitions.emplace();
  for (const auto& [topic, partition] : partitions_) {
    const KafkaClient::Topic* known = co_await client_.topic(topic);
    if (known == nullptr) continue;
    auto& item = owned.emplace_back();
    item.topic_id = known->id;
    item.partitions.push_back(partition);
  }
  const std::int32_t coordinator = co_await client_.coordinator(CoordinatorOf::group, options_.group);
  if (client_.denial() != ErrorCode::kNone) {
    take_refusal(client_.denial());
    co_return false;
  }
  const StatusOr<kafka::ConsumerGroupHeartbeatResponse> answer =
      co_await client_.ask<kafka::ConsumerGroupHeartbeatResponse>(coordinator, 68, 1, request);
  // A member keeps its partitions meanwhile.
  says_all_ = !answer.ok() || worth_a_retry(answer->error_code);
  if (says_all_) {
    client_.forget_coordinators();
    co_return generation_ > 0;
  }
  if (answer->error_code != ErrorCode::kNone) {
    take_refusal(answer->error_code);
    co_return false;
  }
  generation_ = answer->member_epoch;
  interval_ns_ = answer->heartbeat_interval_ms * kMillisecond_ns;
  if (answer->assignment) co_await take_assignment(*answer->assignment);
  co_return true;
}

Task<void> GroupMember::take_assignment(const kafka::ConsumerGroupAssignment& assignment) {
  std::vector<TopicPartition> partitions;
  std::size_t found = 0;
  std::vector<std::string> others;
  for (const std::string& name : options_.topics) {
    const KafkaClient::Topic* known = co_await client_.topic(name);
    if (known == nullptr) continue;
    const std::size_t before = found;
    for (const auto& item : assignment.topic_partitions) {
      if (item.topic_id != known->id) continue;
      ++found;
      for (const std::int32_t partition : item.partitions) partitions.emplace_back(name, partition);
    }
    if (found == before) others.push_back(name);
  }
  // Topics that it could not find the names of are told again. One of them may be a new topic of a name that
  // it knows.
  says_all_ = found < assignment.topic_partitions.size();
  for (const std::string& name : others) {
    if (says_all_) client_.forget(name);
  }
  take_partitions(std::move(partitions));
  // What was taken away is free for others once the broker knows that it is not used any more.
  interval_ns_ = kRetryBackoff_ns;
}

}  // namespace wt::clients
