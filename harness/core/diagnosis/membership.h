// Who subscribes to what in a group of consumers, who holds what, and for whom a rebalance waits.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/cluster/cluster.h"
#include "sim/kafka/groups/model/group.h"

namespace wt::harness::diagnosis {

// A group is not found while a new coordinator replays its log.
const kafka::Group* find_group(const cluster::Cluster& cluster, const std::string& id);

struct Membership {
  using Partition = std::pair<std::string, std::int32_t>;
  struct Member {
    std::uint64_t id_hash = 0;
    std::string client;
    std::set<std::string> topics{};
    std::set<Partition> partitions{};
    std::uint64_t connection = 0;  // the latest to its coordinator
    bool is_connected = false;
    bool is_awaited = false;    // The rebalance cannot end without a request of this member.
    bool is_settled = true;     // It has all partitions that its group means to give it.
    DurationNs session_ns = 0;  // Only a classic member chooses its own.
  };

  // Returns nothing for a group of another kind than classic or consumer, and for one of over 200 members.
  static std::optional<Membership> of(cluster::Cluster& cluster, const std::string& group);

  // These return null if there is no such member.
  const Member* find(std::uint64_t id_hash) const;
  const Member* holder_of(const Partition& partition) const;
  const Member* awaited() const;

  std::vector<Member> members;
  bool is_classic = false;
};

// "the member billing, whose connection is gone, until its session of 45 s ends". The caller decides
// `is_gone`, because the end of a run closes every connection and explains nothing.
std::string awaited_member_text(const Membership::Member& member, bool is_gone);

}  // namespace wt::harness::diagnosis
