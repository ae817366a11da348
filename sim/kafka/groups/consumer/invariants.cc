#include "sim/kafka/groups/consumer/invariants.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "sim/kafka/groups/model/group.h"
#include "sim/kernel/finding.h"

namespace wt::kafka {
namespace {

template <class Partitions>
bool has_partition(const Partitions& partitions, const Uuid& topic_id, std::int32_t number) {
  const auto topic = partitions.find(topic_id);
  return topic != partitions.end() && topic->second.contains(number);
}

bool member_holds(const ConsumerMember& member, const Uuid& topic_id, std::int32_t number) {
  return has_partition(member.assigned, topic_id, number) ||
         has_partition(member.pending_revocation, topic_id, number);
}

// A heartbeat without a list of partitions claims all that the member had.
bool heartbeat_claims(const OwnedTopics& owned, const Uuid& topic_id, std::int32_t number) {
  return !owned || std::any_of(owned->begin(), owned->end(), [&](const auto& topic) {
    return topic.topic_id == topic_id &&
           std::count(topic.partitions.begin(), topic.partitions.end(), number) > 0;
  });
}

// Returns false if one of the partitions was in `seen` already.
bool add_disjoint(TopicPartitions& seen, const TopicPartitions& partitions) {
  for (const auto& [topic_id, numbers] : partitions) {
    std::set<std::int32_t>& known = seen[topic_id];
    for (const std::int32_t number : numbers) {
      if (!known.insert(number).second) return false;
    }
  }
  return true;
}

bool previous_targets_overlap(const AssignorInput& input) {
  TopicPartitions seen;
  return !std::all_of(input.members.begin(), input.members.end(),
                      [&seen](const AssignorMember& member) { return add_disjoint(seen, member.target); });
}

}  // namespace

void check_group_epoch(const std::string& group, std::int32_t now, std::int32_t next) {
  WT_INVARIANT(next == next_epoch(now), "group.consumer.epoch",
               absl::StrCat("group '", group, "' goes from epoch ", now, " to ", next));
}

void check_target_assignment(const std::string& group, const AssignorInput& input,
                             const TargetAssignment& result) {
  TopicPartitions seen;
  for (const auto& [member_id, target] : result) {
    if (add_disjoint(seen, target)) continue;
    WT_INVARIANT(
        previous_targets_overlap(input), "group.consumer.target",
        absl::StrCat("group '", group, "' assigns a partition to '", member_id, "' and to another member"));
    return;
  }
}

void check_reconciliation(const std::string& group, const ConsumerMember& now, const ConsumerMember& next,
                          const ReconcileInput& input) {
  const auto member = [&] { return absl::StrCat("member '", next.member_id, "' of group '", group, "'"); };
  WT_INVARIANT(
      next.epoch == now.epoch || (next.epoch == input.target_epoch && next.pending_revocation.empty()),
      "group.consumer.member_epoch",
      absl::StrCat(member(), " goes from epoch ", now.epoch, " to ", next.epoch, " with target epoch ",
                   input.target_epoch, " and ", next.pending_revocation.size(), " topics to revoke"));
  for (const auto& [topic_id, epochs] : next.assigned) {
    for (const auto& [number, epoch] : epochs) {
      if (member_holds(now, topic_id, number)) continue;
      WT_INVARIANT(has_partition(input.target, topic_id, number) && !input.is_held(topic_id, number),
                   "group.consumer.single_owner",
                   absl::StrCat(member(), " gets partition ", number, " of topic ", topic_id.text(),
                                ", which has an owner or is not in its target"));
    }
  }
  for (const auto& [topic_id, epochs] : now.assigned) {
    for (const auto& [number, epoch] : epochs) {
      WT_INVARIANT(member_holds(next, topic_id, number) || !heartbeat_claims(input.owned, topic_id, number),
                   "group.consumer.revocation",
                   absl::StrCat(member(), " loses partition ", number, " of topic ", topic_id.text(),
                                " before it has revoked it"));
    }
  }
}

}  // namespace wt::kafka
