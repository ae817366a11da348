// The rules of membership that consumer, share and streams groups have in common: finding a member, fencing
// its epoch, the timers that remove it, and the checks of its offset requests.
//
// These groups change only when a record is replayed. A member's timers therefore end when its removal is
// replayed and never earlier, and the shard repeats a timer whose records it could not write.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/controller/errors.h"
#include "sim/kafka/groups/model/group.h"

namespace wt::kafka {

// These member epochs of a heartbeat have a meaning of their own.
inline constexpr std::int32_t kJoinEpoch = 0;
inline constexpr std::int32_t kLeaveEpoch = -1;
inline constexpr std::int32_t kStaticLeaveEpoch = -2;

// The part of a member that the common rules need.
struct Membership {
  std::int32_t epoch = 0;
  std::int32_t previous_epoch = 0;
  bool has_unrevoked = false;  // The member must give up partitions or tasks before it gets the next epoch.
  std::int32_t rebalance_timeout_ms = 0;
  bool uses_classic_protocol = false;

  // A static member that has left owns nothing, so only its session limits its stay.
  bool must_revoke() const noexcept { return has_unrevoked && epoch != kStaticLeaveEpoch; }
};

class HeartbeatGroup : public Group {
 public:
  const std::string& id() const final { return id_; }
  bool is_empty() const override { return member_count() == 0; }
  std::int32_t epoch_of(const std::string& member_id) const final {
    return membership(member_id).value_or(Membership{.epoch = -1}).epoch;
  }
  ErrorCode check_commit(const Committer& committer) override;
  ErrorCode check_fetch(std::string_view member_id, std::int32_t member_epoch) const override;
  ErrorCode check_delete() const final {
    return member_count() == 0 ? ErrorCode::kNone : ErrorCode::kNonEmptyGroup;
  }
  // Removes the member whose timer has expired. A group with timers of its own handles those first.
  void on_timer(const GroupTimer& timer, Outcome& outcome) override;
  void on_append_failed(ErrorCode, Outcome&) override {}
  void close(ErrorCode, Outcome&) final {}

  // Starts the timers of all members, in a group that was loaded or has just been created.
  void on_loaded();
  virtual std::int32_t session_timeout_ms() const = 0;

 protected:
  HeartbeatGroup(std::string id, GroupHost& host) : id_(std::move(id)), host_(host) {}

  virtual std::size_t member_count() const = 0;
  virtual std::vector<std::string> member_ids() const = 0;
  virtual std::optional<Membership> membership(const std::string& member_id) const = 0;
  // Returns the id of the static member with this instance id, or null.
  virtual const std::string* instance_owner(const std::string& /*instance_id*/) const { return nullptr; }
  // If an older epoch may commit, check_commit_partition decides for which partitions.
  virtual bool accepts_older_commits() const { return true; }
  // Adds the records that remove a member which has timed out.
  virtual void expel(const std::string& member_id, Outcome& outcome) = 0;

  // Checks that the sender of a request has joined before and, if it is static, has not been replaced.
  controller::Error check_member(const std::string& member_id,
                                 const std::optional<std::string>& instance_id) const;
  // Checks that the member is in the group already or has room in it.
  controller::Error check_capacity(const std::string& member_id, std::int32_t max_size) const;
  // Checks that the static member `owner_id` has left, so that `member_id` may take its place.
  controller::Error check_released(const std::string& owner_id, const std::string& member_id,
                                   const std::string& instance_id) const;
  // A member that has missed a response sends the previous epoch, which passes if it claims nothing that it
  // has lost since.
  controller::Error check_epoch(const Membership& member, std::int32_t received,
                                bool claims_only_assigned) const;
  // `assigned_ms` is the time of the last target assignment, and 0 or less if the next one need not wait.
  bool is_assignment_due(std::int64_t assigned_ms, std::int32_t interval_ms) const;

  void start_timer(GroupTimerKind timer_kind, const std::string& member_id, std::int32_t after_ms) const;
  void cancel_timer(GroupTimerKind timer_kind, const std::string& member_id) const;
  void restart_session(const std::string& member_id) const;
  // Starts or ends the rebalance timer of a member whose assignment changes to `next`.
  void time_revocation(const std::string& member_id, const Membership& next) const;
  // Call this when the member's removal is replayed.
  void end_timers(const std::string& member_id) const;

  const std::string id_;
  GroupHost& host_;
};

template <class Members>
std::vector<std::string> ids_of_members(const Members& members) {
  std::vector<std::string> ids;
  ids.reserve(members.size());
  for (const auto& [member_id, member] : members) ids.push_back(member_id);
  return ids;
}

}  // namespace wt::kafka
