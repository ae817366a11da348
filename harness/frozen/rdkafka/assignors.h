// The consumer protocol inside JoinGroup and SyncGroup, and the assignors that a group's leader runs.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/frozen/rdkafka/partition_list.h"
#include "sim/formats/slice.h"

namespace wt::rdkafka {

inline constexpr std::string_view kCooperativeAssignor = "cooperative-sticky";

using PartitionSet = std::set<PartitionId>;
using PartitionCounts = std::map<std::string, std::int32_t>;

struct Member {
  std::string id;
  std::optional<std::string> instance_id;
  std::set<std::string> topics;
  PartitionSet owned;
  PartitionSet assigned;
};

// These encode and decode the topics and the owned partitions of a member.
Slice encode_subscription(const Member& member);
void decode_subscription(const Slice& bytes, Member& member);
Slice encode_assignment(const PartitionSet& partitions);
PartitionSet decode_assignment(const Slice& bytes);

// Sorts the members and fills in what is assigned to them. The cooperative assignor leaves out the partitions
// that another member has to give up first.
void run_assignor(std::string_view name, const PartitionCounts& topics, std::vector<Member>& members);

}  // namespace wt::rdkafka
