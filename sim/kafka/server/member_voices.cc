#include "sim/kafka/server/member_voices.h"

#include "sim/kafka/groups/coordinator.h"
#include "sim/kafka/groups/membership/group.h"
#include "sim/kafka/server/controls.h"
#include "sim/kafka/wire/frame.h"
#include "sim/kafka/wire/messages/classic_groups.h"
#include "sim/kafka/wire/messages/consumer_groups.h"
#include "sim/kafka/wire/messages/offsets.h"
#include "sim/kafka/wire/messages/producers.h"
#include "sim/kafka/wire/messages/share_groups.h"
#include "sim/kafka/wire/messages/streams_groups.h"

namespace wt::kafka {
namespace {

// OffsetCommit, JoinGroup, Heartbeat, SyncGroup, ConsumerGroupHeartbeat, ShareGroupHeartbeat,
// StreamsGroupHeartbeat.
bool is_of_member(std::int16_t api_key) {
  return api_key == 8 || api_key == 11 || api_key == 12 || api_key == 14 || api_key == 68 || api_key == 76 ||
         api_key == 88;
}

constexpr std::int16_t kInitProducerIdKey = 22;

template <class Key>
void remember(std::map<Key, std::uint64_t>& speakers, const Key& key, std::uint64_t connection) {
  if (speakers.size() >= Speakers::kMostEntries) speakers.clear();
  speakers[key] = connection;
}

}  // namespace

void MemberVoices::add(const std::string& group, const std::string& member) {
  if (member.empty() || members_.size() == kMostMembers) return;
  members_[{group, member}] = groups_[group];
  if (controls_ != nullptr) remember(controls_->speakers.members, std::pair(group, member), connection_);
}

void MemberVoices::add_transaction(const std::string& id) {
  if (controls_ != nullptr && !id.empty()) remember(controls_->speakers.transactions, id, connection_);
}

void MemberVoices::heard(const Slice& frame) {
  const std::optional<RequestPrefix> prefix = read_request_prefix(frame.bytes());
  if (!prefix || !(is_of_member(prefix->api_key) || prefix->api_key == kInitProducerIdKey)) return;
  const absl::StatusOr<Request> request = decode_request(frame);
  if (!request.ok()) return;
  if (const auto* join = request->body.get<JoinGroupRequest>()) {
    if (groups_.size() < kMostMembers) groups_[join->group_id] = join->session_timeout_ms;
    add(join->group_id, join->member_id);
  } else if (const auto* beat = request->body.get<HeartbeatRequest>()) {
    add(beat->group_id, beat->member_id);
  } else if (const auto* sync = request->body.get<SyncGroupRequest>()) {
    add(sync->group_id, sync->member_id);
  } else if (const auto* consumer = request->body.get<ConsumerGroupHeartbeatRequest>()) {
    add(consumer->group_id, consumer->member_id);
  } else if (const auto* share = request->body.get<ShareGroupHeartbeatRequest>()) {
    add(share->group_id, share->member_id);
  } else if (const auto* streams = request->body.get<StreamsGroupHeartbeatRequest>()) {
    add(streams->group_id, streams->member_id);
  } else if (const auto* commit = request->body.get<OffsetCommitRequest>()) {
    add(commit->group_id, commit->member_id);
  } else if (const auto* init = request->body.get<InitProducerIdRequest>()) {
    add_transaction(init->transactional_id.value_or(""));
  }
}

// The timer is that of an id which was given to somebody and is not used: whatever the member says ends it.
void MemberVoices::client_left(GroupCoordinator& groups) const {
  for (const auto& [member, session_ms] : members_) {
    ErrorCode code = ErrorCode::kNone;
    const std::shared_ptr<GroupShard> shard = groups.shard_of(member.first, code);
    if (shard == nullptr || shard->find(member.first) == nullptr) continue;
    const auto* group = shard->find_as<HeartbeatGroup>(member.first);
    const std::int32_t after_ms =
        session_ms.value_or(group != nullptr ? group->session_timeout_ms()
                                             : shard->settings(member.first).consumer_session_timeout_ms);
    GroupTimer unused;
    unused.group = member.first;
    unused.kind = GroupTimerKind::pending;
    unused.member = member.second;
    shard->set_timer(unused, from_ms(std::max(after_ms, 0)), TimerKind::protocol, 0);
  }
}

}  // namespace wt::kafka
