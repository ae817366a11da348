// Follows the members of Kafka groups: those that never get a partition, and those that keep rejoining.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "harness/core/diagnosis/membership.h"
#include "harness/core/diagnosis/trouble_history.h"
#include "sim/kafka/events.h"

namespace wt::harness::diagnosis {

class IdleMembers : Context {
 public:
  using Key = std::pair<std::string, std::uint64_t>;  // the group and the hash of the member id

  explicit IdleMembers(const Context& context) : Context(context) {}

  void follow(const events::GroupChange& change);
  // A member has been told how many partitions it has.
  void assign(const Key& key, const std::string& client, std::uint64_t connection, std::uint64_t partitions,
              const std::optional<Membership>& membership);
  void note_received(const std::string& group) { remembered(groups_, group).has_received = true; }
  void examine(const Patience& patience, Findings& found) const;
  void forget() { groups_.clear(); }

 private:
  // A member without a partition, which cannot have received anything.
  struct Idle {
    std::string client;
    TimeNs since_ns = 0;
    TimeNs left_ns = kNever_ns;
    std::optional<std::set<std::string>> topics{};  // They are unknown without a Membership.
    TroubledPartition held{};                       // A partition of those topics that another member has.
    std::string holder{};
  };
  struct Group {
    std::map<std::uint64_t, Idle> idle;  // by connection, because a member's id changes when it rejoins
    bool has_received = false;
    bool has_partitions = false;
  };
  struct Connection {
    bool has_left = false;
    bool has_partition = false;
    bool was_served = false;  // It has had a partition since its group first received records.
  };

  void find_holders(const std::string& id, const Membership& membership, Group& group);
  std::string cause_of(const Group& group, const Idle& idle) const;

  std::map<std::string, Group> groups_;
  std::map<Key, std::uint64_t> members_;   // their connections
  std::map<Key, Connection> connections_;  // by group and connection
};

}  // namespace wt::harness::diagnosis
