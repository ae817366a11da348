// A share group (KIP-932) as its coordinator keeps it: the members with their assignments, and the topics
// for which the share coordinator has state. All of it changes only when a record is replayed.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/kafka/groups/membership/group.h"
#include "sim/kafka/groups/shard.h"
#include "sim/kafka/groups/share/records.h"
#include "sim/kafka/wire/messages/share_groups.h"

namespace wt::kafka {

// How many partitions of each topic have state at the share coordinator.
using InitializedTopics = std::map<Uuid, std::int32_t>;

class ShareGroup final : public HeartbeatGroup {
 public:
  ShareGroup(std::string id, GroupShard& shard) : HeartbeatGroup(std::move(id), shard), shard_(shard) {}

  GroupKind kind() const override { return GroupKind::share; }
  std::string_view state_name() const override { return members_.empty() ? "Empty" : "Stable"; }
  std::string_view protocol_type() const override { return "share"; }
  // Even without members it neither expires nor gives its name to a group of another kind.
  bool is_empty() const override { return false; }
  std::vector<MemberView> member_views() const override;
  ErrorCode check_commit(const Committer&) override { return ErrorCode::kGroupIdNotFound; }
  ErrorCode check_fetch(std::string_view, std::int32_t) const override { return ErrorCode::kGroupIdNotFound; }
  bool subscribes_to(std::string_view) const override { return false; }
  ErrorCode check_offset_delete() const override { return ErrorCode::kGroupIdNotFound; }
  std::optional<OffsetExpiry> offset_expiry() const override { return std::nullopt; }
  void delete_records(std::vector<GroupRecord>& records) const override;
  std::int32_t session_timeout_ms() const override;

  void replay(const GroupRecord& record);
  // It may be called on a group that is not in the shard yet, which the records then create. `wanted`
  // receives the subscribed topics that have partitions without state, with their numbers of partitions.
  ShareGroupHeartbeatResponse heartbeat(const Caller& caller, const ShareGroupHeartbeatRequest& request,
                                        std::vector<GroupRecord>& records, InitializedTopics& wanted) const;
  ShareGroupDescribeResponse::DescribedGroup describe() const;

  const InitializedTopics& topics() const noexcept { return topics_; }
  // Whether some partition of the topic has been initialized, by a heartbeat or by an administrator.
  bool has_started(const Uuid& topic_id) const {
    return initialized(topic_id) > 0 || altered_.contains(topic_id);
  }

 private:
  using Members = std::map<std::string, ShareMemberValue>;

  std::size_t member_count() const override { return members_.size(); }
  std::vector<std::string> member_ids() const override;
  std::optional<Membership> membership(const std::string& member_id) const override;
  void expel(const std::string& member_id, Outcome& outcome) override;

  controller::Error check_sender(const ShareGroupHeartbeatRequest& request, std::int32_t max_size) const;
  void remove_member(const std::string& member, std::vector<GroupRecord>& records) const;
  std::int64_t review_topics(const Members& members, std::vector<GroupRecord>& records,
                             InitializedTopics& wanted) const;
  void assign(Members& members) const;
  std::int32_t initialized(const Uuid& topic_id) const;

  GroupShard& shard_;
  ShareGroupValue value_;
  Members members_;
  InitializedTopics topics_;
  std::set<Uuid> altered_;
};

const GroupModule& share_group_module();

}  // namespace wt::kafka
