// A streams group (KIP-1071): the coordinator knows the application's topology and assigns its tasks.
//
// The epochs work as in a consumer group. The group's grows when members, topics or configs change, the
// assignment's follows when a new target is computed, and a member's follows when it has revoked what it is
// to lose. A request only adds records, and the durable state changes when those are replayed.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/kafka/groups/membership/group.h"
#include "sim/kafka/groups/module.h"
#include "sim/kafka/groups/streams/member.h"
#include "sim/kafka/groups/streams/topology.h"

namespace wt::kafka {

// Kafka 4.4 added static members and task offsets, and ends an assignment with the group's last member.
inline constexpr int kReleaseWithStaticStreamsMembers = 4;

struct StreamsHeartbeatResult {
  StreamsGroupHeartbeatResponse response;
  std::vector<StreamsInternalTopic> topics_to_create;
  std::string creation_failures;  // It says why topics could not be created a moment ago.
};

class StreamsGroup final : public HeartbeatGroup {
 public:
  StreamsGroup(std::string id, GroupHost& host) : HeartbeatGroup(std::move(id), host) {}

  GroupKind kind() const override { return GroupKind::streams; }
  std::string_view state_name() const override;
  std::string_view protocol_type() const override { return "streams"; }
  std::vector<MemberView> member_views() const override;
  ErrorCode check_commit_partition(const Committer& committer, const Uuid& topic_id,
                                   std::int32_t partition) const override;
  bool subscribes_to(std::string_view topic) const override {
    return !members_.empty() && readers_.contains(topic);
  }
  void delete_records(std::vector<GroupRecord>& records) const override;
  void on_timer(const GroupTimer& timer, Outcome& outcome) override;
  std::int32_t session_timeout_ms() const override { return host_.settings(id_).streams_session_timeout_ms; }

  void replay(const GroupRecord& record);
  void start_initial_delay();

  // The request must have passed check_streams_heartbeat. `release` is the minor number of Kafka 4.
  StreamsHeartbeatResult heartbeat(const Caller& caller, const StreamsGroupHeartbeatRequest& request,
                                   int release, std::vector<GroupRecord>& records);
  // The topic is not asked for again for two heartbeat intervals, and members are told the reason meanwhile.
  void note_creation_failure(const std::string& topic, std::string reason);
  StreamsGroupDescribeResponse::DescribedGroup describe() const;
  const StreamsMembers& members() const noexcept { return members_; }

 private:
  class Heartbeat;
  using Targets = std::map<std::string, StreamsTasks>;
  struct TaskOffsets {
    std::vector<StreamsGroupDescribeParts::TaskOffset> positions;
    std::vector<StreamsGroupDescribeParts::TaskOffset> ends;
  };
  struct CreationFailure {
    std::string reason;
    TimeNs until_ns = 0;
  };

  std::size_t member_count() const override { return members_.size(); }
  std::vector<std::string> member_ids() const override;
  std::optional<Membership> membership(const std::string& member_id) const override;
  const std::string* instance_owner(const std::string& instance_id) const override;
  void expel(const std::string& member_id, Outcome& outcome) override;

  StreamsTasks target_of(const std::string& member_id) const;
  // Returns the partitions of the topics that these tasks consume.
  std::vector<StreamsGroupHeartbeatResponse::TopicPartition> partitions_of(const StreamsTopology& topology,
                                                                           const StreamsTaskSet& tasks) const;
  bool may_assign_now() const;
  void write_target(const std::string& member_id, const StreamsTasks& tasks,
                    std::vector<GroupRecord>& records) const;
  void write_targets(const Targets& targets, std::int32_t epoch, std::vector<GroupRecord>& records) const;
  void write_tombstones(const std::string& member_id, std::vector<GroupRecord>& records) const;
  void remove_member(const std::string& member_id, std::vector<GroupRecord>& records) const;
  void replay_member(const std::string& member_id, const StreamsGroupMemberMetadataValue* value);
  void replay_topology(const StreamsTopology* value);
  void assign_after_delay(std::vector<GroupRecord>& records);

  // These members come from records.
  StreamsGroupMetadataValue metadata_{1, 0, -1, std::nullopt};
  StreamsGroupTargetAssignmentMetadataValue assignment_{1, 0};
  std::optional<StreamsTopology> topology_;
  std::map<std::string, std::string, std::less<>>
      readers_;  // It has the subtopology that consumes each topic.
  StreamsMembers members_;
  Targets targets_;

  // A new coordinator starts without these, as in Kafka.
  std::optional<ConfiguredTopology> configured_;
  std::int64_t configured_at_ = -1;  // It is the end offset of the metadata that `configured_` is based on.
  int release_ = kReleaseWithStaticStreamsMembers;
  bool delayed_ = false;
  std::optional<std::string> shutdown_requester_;
  std::int32_t endpoint_epoch_ = 0;
  std::map<std::string, TaskOffsets> task_offsets_;
  std::map<std::string, CreationFailure> creation_failures_;
};

// Returns what is wrong with a heartbeat regardless of its group.
controller::Error check_streams_heartbeat(const StreamsGroupHeartbeatRequest& request, int release);

// Handles a heartbeat for `group`, which is null if there is none of that name and may be of another kind.
StreamsHeartbeatResult streams_group_heartbeat(GroupHost& host, Group* group, const Caller& caller,
                                               const StreamsGroupHeartbeatRequest& request, int release,
                                               Outcome& outcome);

const GroupModule& streams_group_module();

}  // namespace wt::kafka
