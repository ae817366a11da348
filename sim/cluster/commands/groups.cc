// The commands for Kafka's consumer groups.
#include <map>

#include "sim/cluster/commands/share_groups.h"
#include "sim/cluster/commands/states.h"
#include "sim/cluster/descriptions.h"
#include "sim/cluster/whole_lists.h"

namespace wt::cluster::commands {
namespace {

// The client id of the first member that holds each partition.
using PartitionOwners = std::map<std::pair<std::string_view, std::int32_t>, std::string_view>;

PartitionOwners partition_owners(const GroupView& group) {
  PartitionOwners owners;
  for (const kafka::MemberView& member : group.members) {
    for (const kafka::MemberView::Partition& owned : member.partitions)
      owners.try_emplace({owned.topic, owned.partition}, member.client_id);
  }
  return owners;
}

std::optional<std::string> partition_owner(const PartitionOwners& owners,
                                           const GroupView::Offset& committed) {
  const auto found = owners.find({committed.topic, committed.partition});
  if (found == owners.end() || found->second.empty()) return std::nullopt;
  return std::string(found->second);
}

Failure no_group(const std::string& id) {
  return not_found("There is no group '" + id + "'.");
}

struct GroupRequest {
  std::string group;

  void describe(Table& table) {
    table.name("Group");
    table.field("group", group, "The id of the group.").required();
  }
};

Result<GroupState> get_group(const Context& context, const GroupRequest& request) {
  const std::optional<GroupView> group = context.cluster.group(request.group);
  if (!group) {
    const Status known = check_group_coordinator(context.cluster, request.group);
    return known.ok() ? no_group(request.group) : no_whole_list(known);
  }
  return group_state(context.cluster, *group);
}

struct GroupSummary {
  std::string group;
  std::string kind;
  std::string state;
  std::int32_t coordinator = -1;

  void describe(Table& table) {
    table.name("GroupSummary");
    table.field("group", group, "The id of the group.");
    table.field("kind", kind,
                "The rebalance protocol, which is `classic`, `consumer`, `share` or `streams`.");
    table.field("state", state, "The state as ListGroups names it, such as `Stable`.");
    table.field("coordinator", coordinator, "The id of the coordinator.");
  }
};

struct GroupList {
  std::vector<GroupSummary> groups;

  void describe(Table& table) {
    table.name("GroupList");
    table.field("groups", groups, "All groups whose coordinator is up, by id.");
  }
};

Result<GroupList> get_groups(const Context& context, const Nothing&) {
  if (const Status whole = check_group_list(context.cluster); !whole.ok()) return no_whole_list(whole);
  GroupList out;
  for (const std::string& id : context.cluster.groups()) {
    if (const std::optional<GroupView> group = context.cluster.group(id))
      out.groups.push_back({group->group, group->kind, group->state, group->coordinator});
  }
  return out;
}

struct MemberRequest : GroupRequest {
  std::string member;

  void describe(Table& table) {
    GroupRequest::describe(table);
    table.name("Member");
    table.field("member", member, "The member id, client id or group instance id of the member.").required();
  }
};

Result<Nothing> expire_member(const Context& context, const MemberRequest& request) {
  const std::optional<GroupView> group = context.cluster.group(request.group);
  if (!group) return no_group(request.group);
  kafka::GroupTimer session;
  session.group = request.group;
  std::size_t matches = 0;
  for (const kafka::MemberView& member : group->members) {
    if (member.member_id != request.member && member.client_id != request.member &&
        member.instance_id != request.member)
      continue;
    session.member = member.member_id;
    ++matches;
  }
  if (matches == 0) return not_found("The group has no member '" + request.member + "'.");
  if (matches > 1) {
    return invalid("The group has " + std::to_string(matches) + " members '" + request.member +
                   "': name one by its member id.");
  }
  kafka::ErrorCode error = kafka::ErrorCode::kNone;
  auto shard = context.cluster.group_coordinator(group->coordinator)->shard_of(session.group, error);
  if (shard == nullptr) return not_found("The group's coordinator is not available.");
  shard->set_timer(session, 0, TimerKind::protocol, 0);
  // The shard must not outlive its broker, which a fault rule may crash in what follows.
  shard.reset();
  return run_ready(context);
}

}  // namespace

void TopicPartition::describe(Table& table) {
  table.name("TopicPartition");
  table.field("topic", topic, "The name of the topic.");
  table.field("partition", partition, "The index of the partition.");
}

void GroupState::Member::describe(Table& table) {
  table.name("GroupMember");
  table.field("member_id", member_id, "The member id.");
  table.field("instance_id", instance_id, "The group instance id of a static member.");
  table.field("client_id", client_id, "The client id.");
  table.field("partitions", partitions, "The partitions that are assigned to the member.");
  table.field("active_tasks", active_tasks,
              "The active tasks of a member of a streams group, such as `0_3`.");
  table.field("standby_tasks", standby_tasks, "The standby tasks of a member of a streams group.");
}

void GroupState::Offset::describe(Table& table) {
  table.name("CommittedOffset");
  table.field("topic", topic, "The name of the topic.");
  table.field("partition", partition, "The index of the partition.");
  table.field("offset", offset, "The committed offset.");
  table.field("metadata", metadata, "The metadata of the commit.");
  table.field("lag", lag,
              "The distance to the high watermark. It is absent while the partition has no leader.");
  table.field("owner", owner, "The client id of the member to which the partition is assigned.");
}

void GroupState::describe(Table& table) {
  table.name("GroupState");
  table.field("group", group, "The id of the group.");
  table.field("kind", kind, "The rebalance protocol, which is `classic`, `consumer`, `share` or `streams`.");
  table.field("state", state, "The state as ListGroups names it, such as `Stable`.");
  table.field("protocol_type", protocol_type, "The protocol type, such as `consumer`.");
  table.field("coordinator", coordinator, "The id of the coordinator.");
  table.field("members", members, "The members.");
  table.field("lag", lag,
              "The total lag. It is absent while an assigned partition has records and no committed offset.");
  table.field("offsets", offsets, "The committed offsets.").in_scenarios("offset", "Offset");
}

GroupState group_state(const Cluster& cluster, const GroupView& group) {
  GroupState out{group.group, group.kind, group.state, group.protocol_type, group.coordinator};
  for (const kafka::MemberView& member : group.members) {
    out.members.push_back({member.member_id, member.instance_id, member.client_id});
    for (const kafka::MemberView::Partition& owned : member.partitions)
      out.members.back().partitions.push_back({owned.topic, owned.partition});
    if (group.kind != kafka::group_kind_name(kafka::GroupKind::streams)) continue;
    out.members.back().active_tasks = member.active_tasks;
    out.members.back().standby_tasks = member.standby_tasks;
  }
  const PartitionOwners owners = partition_owners(group);
  std::int64_t total_lag = 0;
  for (const GroupView::Offset& offset : group.offsets) {
    const std::int64_t lag = lag_of(cluster, offset);
    out.offsets.push_back({offset.topic, offset.partition, offset.offset, offset.metadata,
                           lag >= 0 ? std::optional(lag) : std::nullopt, partition_owner(owners, offset)});
    total_lag += std::max<std::int64_t>(lag, 0);
  }
  // The broker cannot know how far a member has read before the member commits.
  const bool has_committed = !group.offsets.empty() && uncommitted_of(cluster, group).empty();
  if (has_committed && is_lag_complete(cluster, group)) out.lag = total_lag;
  return out;
}

Subject group_commands() {
  return {
      "Consumer groups",
      {
          query<&get_groups>("groups", "Lists all groups.")
              .with(Trait::needs_leaders)
              .route("GET", "/v1/groups"),
          query<&get_group>("group", "Returns a group with its members and committed offsets.")
              .with(Trait::needs_leaders)
              .route("GET", "/v1/groups/{id:group}")
              .example(R"({"group":"totals"})"),
          share_group_query(),
          command<&expire_member>("expire_member",
                                  "Removes a member from its group as if its session had timed out.")
              .with(Trait::needs_leaders)
              .route("POST", "/v1/groups/{id:group}/members/{member}/expire")
              .example(R"({"group":"totals","member":"audit"})"),
      },
  };
}

}  // namespace wt::cluster::commands
