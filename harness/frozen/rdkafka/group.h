// A consumer's membership in a classic group: its subscription, its rebalances and its assignment.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/frozen/rdkafka/assignors.h"
#include "harness/frozen/rdkafka/commits.h"
#include "sim/kafka/wire/messages/classic_groups.h"

namespace wt::rdkafka {

class Group {
 public:
  enum class Protocol : std::uint8_t { none, eager, cooperative };
  enum class Change : std::uint8_t { replace, clear, add, remove };

  explicit Group(Client& client);

  // No topics end the subscription. A topic that begins with ^ is a regular expression.
  Code subscribe(std::vector<std::string> topics);
  Failure change_assignment(Change change, const PartitionOffsets& partitions);
  // Nobody handles a rebalance event, so all partitions are given up.
  void give_up_assignment();
  void close();
  void on_poll();
  // Reacts to an error that says that the member or its generation is outdated, and ignores any other.
  void on_membership_error(Code code);

  const std::vector<std::string>& subscription() const noexcept { return subscription_; }
  // The values are the offsets with which the partitions were assigned.
  const std::map<PartitionId, std::int64_t>& assignment() const noexcept { return assignment_; }
  bool is_assignment_lost() const noexcept { return is_lost_; }
  bool is_steady() const noexcept { return state_ == State::steady; }
  bool is_closed() const noexcept { return is_closed_; }
  Protocol protocol() const noexcept { return protocol_; }
  const std::string& member_id() const noexcept { return member_id_; }
  std::int32_t generation() const noexcept { return generation_; }
  Commits& commits() noexcept { return commits_; }
  Connection* coordinator();
  void forget_coordinator() { coordinator_.forget(); }
  std::string unfinished_work() const;
  void work();

 private:
  enum class State : std::uint8_t {
    outside,
    joining,
    assigning,  // The leader waits for the metadata of all subscribed topics.
    syncing,
    awaiting_assign,  // In these two the user's code has to react to a rebalance event.
    awaiting_unassign,
    revoking,  // The commits of the revoked partitions are under way.
    steady,
  };

  // group.cc
  bool awaits_user() const noexcept {
    return state_ == State::awaiting_assign || state_ == State::awaiting_unassign;
  }
  bool is_rebalancing() const;
  void apply_subscription(std::vector<std::string> topics);
  bool is_subscribed_to(const std::string& topic) const;
  bool match_topics();
  void follow_topics();
  void take_assignment(const PartitionSet& partitions);
  void announce(Code kind, const PartitionSet& partitions);
  void revoke_all(bool is_lost);
  Failure add_partitions(const PartitionOffsets& partitions);
  void remove_partitions(const PartitionSet& partitions);
  void continue_rebalance();
  void rejoin();
  void check_timeouts();

  // group_requests.cc
  void join();
  void on_joined(Code code, const kafka::JoinGroupResponse& response);
  void sync();
  void on_synced(Code code, const kafka::SyncGroupResponse& response);
  void heartbeat();
  void on_heartbeat(Code code);
  void leave();
  // Forgets the member id or the generation if the error says so, and returns whether it did.
  bool forget_membership(Code code);

  Client& client_;
  const ConsumerSettings& settings_;
  Coordinator coordinator_;
  Commits commits_;
  Code coordinator_error_ = kOk;

  std::vector<std::string> subscription_;
  std::optional<std::vector<std::string>> next_subscription_;  // It waits for the end of a rebalance.
  PartitionCounts topics_;                                     // These exist and match the subscription.
  std::map<std::string, Code> topic_errors_;
  std::uint64_t topology_version_ = 0;

  State state_ = State::outside;
  Protocol protocol_ = Protocol::none;
  std::string assignor_;
  std::string member_id_;
  std::int32_t generation_ = -1;
  std::vector<Member> members_;  // Only the leader has them, between JoinGroup and SyncGroup.
  std::uint64_t attempt_ = 0;    // The response to an earlier attempt to join is ignored.
  bool has_request_ = false;     // A JoinGroup or SyncGroup is in flight.
  bool has_heartbeat_ = false;
  TimeNs join_at_ns_ = 0;
  TimeNs joined_ns_ = 0;
  TimeNs heartbeat_at_ns_ = 0;
  TimeNs session_ends_ns_ = kNever_ns;

  std::optional<PartitionSet>
      granted_;  // The group has assigned these, whatever the user's code made of them.
  std::optional<PartitionSet> granted_next_;  // A cooperative rebalance assigns these after its revocation.
  std::map<PartitionId, std::int64_t> assignment_;
  bool rejoins_ = false;
  bool is_lost_ = false;
  bool watches_polls_ = false;
  bool has_missed_poll_ = false;
  bool wants_to_leave_ = false;
  int leaves_in_flight_ = 0;
  bool is_closing_ = false;
  bool is_closed_ = false;
};

// Returns whether a topic of a subscription is a name or a valid regular expression.
bool is_valid_subscription(const std::string& topic);

}  // namespace wt::rdkafka
