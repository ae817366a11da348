#include "sim/kafka/groups/membership/group.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace wt::kafka {
namespace {

using controller::Error;

constexpr std::int16_t kFirstCommitVersionWithEpochs = 9;

ErrorCode stale_epoch_error(const Membership& member) {
  return member.uses_classic_protocol ? ErrorCode::kIllegalGeneration : ErrorCode::kStaleMemberEpoch;
}

}  // namespace

// --- heartbeats ---

Error HeartbeatGroup::check_member(const std::string& member_id,
                                   const std::optional<std::string>& instance_id) const {
  if (instance_id) {
    const std::string* const owner = instance_owner(*instance_id);
    if (owner == nullptr)
      return Error(ErrorCode::kUnknownMemberId, absl::StrCat("Instance id ", *instance_id, " is unknown."));
    if (*owner != member_id) {
      return Error(ErrorCode::kFencedInstanceId,
                   absl::StrCat("Static member ", member_id, " with instance id ", *instance_id,
                                " was fenced by member ", *owner, "."));
    }
  }
  if (membership(member_id)) return {};
  return Error(ErrorCode::kUnknownMemberId,
               absl::StrCat("Member ", member_id, " is not a member of group ", id_, "."));
}

Error HeartbeatGroup::check_capacity(const std::string& member_id, std::int32_t max_size) const {
  if (std::cmp_less(member_count(), max_size) || membership(member_id)) return {};
  return Error(ErrorCode::kGroupMaxSizeReached,
               absl::StrCat("The ", std::string(group_kind_name(kind())),
                            " group has reached its maximum capacity of ", max_size, " members."));
}

Error HeartbeatGroup::check_released(const std::string& owner_id, const std::string& member_id,
                                     const std::string& instance_id) const {
  const std::optional<Membership> owner = membership(owner_id);
  // The classic protocol has no way to leave for a while, so its static members are replaced at any time.
  if (!owner || owner->uses_classic_protocol || owner->epoch == kStaticLeaveEpoch) return {};
  return Error(
      ErrorCode::kUnreleasedInstanceId,
      absl::StrCat("Static member ", member_id, " with instance id ", instance_id,
                   " cannot join the group because the instance id is owned by ", owner_id, " member."));
}

Error HeartbeatGroup::check_epoch(const Membership& member, std::int32_t received,
                                  bool claims_only_assigned) const {
  const bool is_ahead = received > member.epoch;
  if (received == member.epoch || (!is_ahead && received == member.previous_epoch && claims_only_assigned))
    return {};
  std::string message = absl::StrCat("The ", std::string(group_kind_name(kind())), " group member has a ",
                                     is_ahead ? "greater" : "smaller", " member epoch (", received,
                                     ") than the one known by the group coordinator (", member.epoch, ")");
  if (!is_ahead && kind() == GroupKind::share)
    absl::StrAppend(&message, ", and it does not match the previous member epoch (", member.previous_epoch,
                    ")");
  absl::StrAppend(&message, ". The member must abandon all its partitions and rejoin.");
  return Error(ErrorCode::kFencedMemberEpoch, std::move(message));
}

bool HeartbeatGroup::is_assignment_due(std::int64_t assigned_ms, std::int32_t interval_ms) const {
  return assigned_ms <= 0 || interval_ms == 0 ||
         to_ms(host_.now()) >= saturating_add(assigned_ms, std::int64_t{interval_ms});
}

// --- offsets ---

ErrorCode HeartbeatGroup::check_commit(const Committer& committer) {
  if (committer.generation < 0 && member_count() == 0) return ErrorCode::kNone;
  const bool anonymous = committer.generation == -1 && committer.member_id.empty() && !committer.instance_id;
  if (committer.transactional && anonymous) return ErrorCode::kNone;
  const std::optional<Membership> member = membership(committer.member_id);
  if (!member) return ErrorCode::kUnknownMemberId;
  if (!committer.transactional && !member->uses_classic_protocol &&
      committer.api_version < kFirstCommitVersionWithEpochs)
    return ErrorCode::kUnsupportedVersion;
  const bool fits = committer.generation == member->epoch ||
                    (committer.generation < member->epoch && accepts_older_commits());
  return fits ? ErrorCode::kNone : stale_epoch_error(*member);
}

ErrorCode HeartbeatGroup::check_fetch(std::string_view member_id, std::int32_t member_epoch) const {
  if (member_id.empty() && member_epoch < 0) return ErrorCode::kNone;
  const std::optional<Membership> member = membership(std::string(member_id));
  if (!member) return ErrorCode::kUnknownMemberId;
  return member->epoch == member_epoch ? ErrorCode::kNone : stale_epoch_error(*member);
}

// --- timers ---

void HeartbeatGroup::start_timer(GroupTimerKind timer_kind, const std::string& member_id,
                                 std::int32_t after_ms) const {
  // The pending timer runs for a member whose connection has closed, and this one is back.
  if (timer_kind == GroupTimerKind::session) cancel_timer(GroupTimerKind::pending, member_id);
  host_.set_timer({id_, timer_kind, member_id}, from_ms(std::max(after_ms, 0)), TimerKind::silence);
}

void HeartbeatGroup::cancel_timer(GroupTimerKind timer_kind, const std::string& member_id) const {
  host_.cancel_timer({id_, timer_kind, member_id});
}

void HeartbeatGroup::restart_session(const std::string& member_id) const {
  start_timer(GroupTimerKind::session, member_id, session_timeout_ms());
}

void HeartbeatGroup::time_revocation(const std::string& member_id, const Membership& next) const {
  if (!next.must_revoke()) {
    cancel_timer(GroupTimerKind::rebalance, member_id);
  } else if (!next.uses_classic_protocol) {
    // A member of the classic protocol revokes by joining again, which has a timer of its own.
    start_timer(GroupTimerKind::rebalance, member_id, next.rebalance_timeout_ms);
  }
}

void HeartbeatGroup::end_timers(const std::string& member_id) const {
  for (const GroupTimerKind timer_kind :
       {GroupTimerKind::session, GroupTimerKind::rebalance, GroupTimerKind::join, GroupTimerKind::sync,
        GroupTimerKind::pending})
    cancel_timer(timer_kind, member_id);
}

void HeartbeatGroup::on_loaded() {
  const std::int32_t session_ms = session_timeout_ms();
  for (const std::string& member_id : member_ids()) {
    start_timer(GroupTimerKind::session, member_id, session_ms);
    const std::optional<Membership> member = membership(member_id);
    if (member->must_revoke())
      start_timer(GroupTimerKind::rebalance, member_id, member->rebalance_timeout_ms);
  }
}

void HeartbeatGroup::on_timer(const GroupTimer& timer, Outcome& outcome) {
  const std::optional<Membership> member = membership(timer.member);
  if (!member) return;
  // The record that would have demanded the revocation may have been rejected.
  if (timer.kind == GroupTimerKind::rebalance && !member->must_revoke()) return;
  expel(timer.member, outcome);
}

}  // namespace wt::kafka
