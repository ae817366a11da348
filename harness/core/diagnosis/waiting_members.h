// Says why a member of a group does not get the unread records of a partition to which it subscribes: nobody
// holds the partition, its holder's connection is gone, or the member is still joining or has never fetched.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "harness/core/diagnosis/defect_traces.h"
#include "harness/core/diagnosis/membership.h"
#include "harness/core/diagnosis/trouble_history.h"

namespace wt::harness::diagnosis {

class WaitingMembers {
 public:
  // Returns the offset up to which a group has fetched a partition, or -1.
  using Fetched = std::function<std::int64_t(const std::string& group, const broker::Partition& log)>;

  WaitingMembers(cluster::Cluster& cluster, const DefectTraces& defects, Fetched fetched)
      : cluster_(cluster), defects_(defects), fetched_(std::move(fetched)) {}

  void follow(const events::GroupChange& change);
  // A member has been told its partitions.
  void assign(const std::string& id, const Membership& membership, std::uint64_t member);
  void examine(const Patience& patience, Findings& found) const;
  void forget();

 private:
  // A classic member is gone when its departure is reported, so this has its latest state.
  struct Past {
    Membership::Member member;
    TimeNs since_ns = 0;
    bool was_assigned = false;
    std::set<std::uint64_t> met_gone{};  // These members had lost their connections when it joined.
    std::map<std::string, std::int32_t> partition_counts{};  // Those of its topics, at its latest assignment.
  };
  struct Wait {
    std::string client;
    std::string cause;
    TimeNs since_ns = 0;
    bool is_passing = false;  // Every healthy consumer begins in this state.
    std::int64_t offset = 0;  // where the unread records begin
  };
  struct Unread {
    std::int64_t offset = 0;
    TimeNs since_ns = 0;
  };
  using Waits = std::map<Membership::Partition, Wait>;
  struct Group {
    std::map<std::uint64_t, Past> members;
    Waits of_departed;  // A test closes its consumers before it fails.
  };

  Past* remember(const std::string& id, const Membership& membership, std::uint64_t member);
  void depart(const std::string& id, std::uint64_t member);
  // Returns the partitions of the topic with records that the group has not read.
  std::map<std::int32_t, Unread> unread_in(const std::string& id, const std::string& topic) const;
  bool has_fetched(const std::string& id, const Membership::Member& member) const;
  Wait wait_for(const std::string& id, const Membership& membership, const Past& past,
                const Membership::Partition& partition) const;
  void add_waits(const std::string& id, const Membership& membership, const std::vector<const Past*>& members,
                 Waits& waits) const;

  cluster::Cluster& cluster_;
  const DefectTraces& defects_;
  Fetched fetched_;
  std::map<std::string, Group> groups_;
};

}  // namespace wt::harness::diagnosis
