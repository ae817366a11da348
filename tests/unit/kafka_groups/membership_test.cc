// The rules of membership hold alike in consumer, share and streams groups, also when writes fail.
#include <string>
#include <vector>

#include "sim/kafka/groups/membership/group.h"
#include "sim/kafka/wire/messages/consumer_groups.h"
#include "sim/kafka/wire/messages/share_groups.h"
#include "sim/kafka/wire/messages/streams_groups.h"
#include "tests/catch.h"
#include "tests/unit/kafka_groups/group_sim.h"

namespace wt::kafka::membership_test {
namespace {

using Ids = std::vector<std::string>;

struct Told {
  ErrorCode code = ErrorCode::kNone;
  std::string message;
  std::int32_t epoch = 0;
};

// The group "g" of one kind, whose members consume "orders". A session lasts for 45 s and a revocation for
// 20 s. No member ever reports what it owns, so none ever completes a revocation.
class GroupOfKind : public test::GroupSim {
 public:
  explicit GroupOfKind(GroupKind kind) : GroupSim(options()), kind_(kind) {}

  void send_heartbeat(const std::string& member, std::int32_t epoch) {
    Connection& to = connection_to(coordinator_of("g"));
    const bool joins = epoch == kJoinEpoch;
    if (kind_ == GroupKind::share) {
      ShareGroupHeartbeatRequest request{"g", member, epoch, std::nullopt, std::nullopt};
      if (joins) request.subscribed_topic_names = Ids{"orders"};
      send(to, 76, 1, request);
    } else if (kind_ == GroupKind::consumer) {
      auto request = request_of<ConsumerGroupHeartbeatRequest>(member, epoch);
      if (joins) request.subscribed_topic_names = Ids{"orders"};
      if (joins) request.topic_partitions.emplace();
      send(to, 68, 1, request);
    } else {
      auto request = request_of<StreamsGroupHeartbeatRequest>(member, epoch);
      if (joins) {
        request.process_id = member;
        request.active_tasks = request.standby_tasks = request.warmup_tasks.emplace();
        request.topology.emplace().subtopologies.push_back({"0", {"orders"}, {}, {}, {}, {}, {}});
      }
      send(to, 88, 1, request);
    }
  }
  Told told() {
    if (kind_ == GroupKind::share) return told_by<ShareGroupHeartbeatResponse>(76);
    if (kind_ == GroupKind::consumer) return told_by<ConsumerGroupHeartbeatResponse>(68);
    return told_by<StreamsGroupHeartbeatResponse>(88);
  }
  Told heartbeat(const std::string& member, std::int32_t epoch) {
    send_heartbeat(member, epoch);
    return told();
  }
  std::int32_t join(const std::string& member) {
    const Told joined = heartbeat(member, kJoinEpoch);
    REQUIRE(joined.code == ErrorCode::kNone);
    return joined.epoch;
  }
  Ids members() {
    Ids ids;
    const cluster::GroupView group = cluster.group("g").value();
    ids.reserve(group.members.size());
    for (const MemberView& member : group.members) ids.push_back(member.member_id);
    return ids;
  }
  RuleId add_rule(const std::string& point, FaultAction action) {
    FaultRule rule;
    rule.point = point;
    rule.action = action;
    return cluster.rules().add(rule).value();
  }
  // Returns a broker without which `__consumer_offsets` has too few replicas in sync.
  std::int32_t require_all_replicas() {
    do_command(
        R"({"do":"set_configs","type":"topic","name":"__consumer_offsets","configs":{"min.insync.replicas":"3"}})");
    return coordinator_of("g") % 3 + 1;
  }
  void wait_s(int seconds) { run(seconds * kSecond_ns); }

 private:
  static cluster::ClusterOptions options() {
    cluster::ClusterOptions made = test::group_cluster(3, 1);
    made.group_configs["group.consumer.assignment.interval.ms"] = 0;
    made.group_configs["group.streams.assignment.interval.ms"] = 0;
    made.group_configs["group.streams.initial.rebalance.delay.ms"] = 0;
    made.static_configs["share.coordinator.state.topic.num.partitions"] = "1";
    return made;
  }
  template <class Request>
  static Request request_of(const std::string& member, std::int32_t epoch) {
    Request request;
    request.group_id = "g";
    request.member_id = member;
    request.member_epoch = epoch;
    if (epoch == kJoinEpoch) request.rebalance_timeout_ms = 20'000;
    return request;
  }
  template <class Response>
  Told told_by(std::int16_t api_key) {
    const Response response = receive_as<Response>(connection_to(coordinator_of("g")), api_key, 1).value();
    return {response.error_code, response.error_message.value_or(""), response.member_epoch};
  }

  GroupKind kind_;
};

TEST_CASE("a member whose session ends while writes are rejected is removed once they succeed") {
  const GroupKind kind = GENERATE(GroupKind::consumer, GroupKind::share, GroupKind::streams);
  const bool lacks_replicas = GENERATE(false, true);
  CAPTURE(kind, lacks_replicas);
  GroupOfKind group(kind);
  group.join("dead");
  const std::int32_t follower = group.require_all_replicas();
  if (lacks_replicas) {
    group.cluster.crash(follower);
  } else {
    group.add_rule("objects.put", FaultAction::refuse);
  }
  group.wait_s(60);
  REQUIRE(group.members() == Ids{"dead"});
  group.cluster.rules().remove_all();
  if (lacks_replicas) group.cluster.restart(follower);
  group.wait_s(5);
  CHECK(group.members().empty());
  CHECK(group.finding().empty());
}

TEST_CASE("a member is removed whatever becomes of a removal with an unknown outcome") {
  const GroupKind kind = GENERATE(GroupKind::consumer, GroupKind::share, GroupKind::streams);
  CAPTURE(kind);
  bool has_recovered = false;
  for (std::uint64_t skip = 0; skip < 4; ++skip) {
    CAPTURE(skip);
    GroupOfKind group(kind);
    group.join("dead");
    group.wait_s(44);
    group.lose_outcome_after(skip);
    for (int second = 0; second < 10; ++second) {
      group.wait_s(1);
      has_recovered = has_recovered || group.shard_of("g")->state() == GroupShard::State::recovering;
    }
    group.cluster.rules().remove_all();
    group.wait_s(20);
    CHECK(group.members().empty());
    CHECK(group.finding().empty());
  }
  CHECK(has_recovered);
}

TEST_CASE("a member that is heard again before its removal is written stays") {
  const GroupKind kind = GENERATE(GroupKind::consumer, GroupKind::share, GroupKind::streams);
  CAPTURE(kind);
  GroupOfKind group(kind);
  const std::int32_t epoch = group.join("slow");
  group.cluster.crash(group.require_all_replicas());
  group.wait_s(50);
  REQUIRE(group.heartbeat("slow", epoch).code == ErrorCode::kNone);
  group.cluster.restart(group.require_all_replicas());
  group.wait_s(40);
  CHECK(group.members() == Ids{"slow"});
}

TEST_CASE("a member whose leave is rejected is removed at the end of its session") {
  const GroupKind kind = GENERATE(GroupKind::consumer, GroupKind::share, GroupKind::streams);
  CAPTURE(kind);
  GroupOfKind group(kind);
  group.join("gone");
  group.add_rule("objects.put", FaultAction::refuse);
  REQUIRE(group.heartbeat("gone", kLeaveEpoch).code == ErrorCode::kNotCoordinator);
  group.cluster.rules().remove_all();
  REQUIRE(group.members() == Ids{"gone"});
  group.wait_s(46);
  CHECK(group.members().empty());
}

TEST_CASE("a member whose time to revoke ends while writes are rejected is removed once they succeed") {
  const GroupKind kind = GENERATE(GroupKind::consumer, GroupKind::streams);
  CAPTURE(kind);
  GroupOfKind group(kind);
  const std::int32_t epoch = group.join("greedy");
  group.join("new");
  REQUIRE(group.heartbeat("greedy", epoch).epoch == epoch);
  group.add_rule("objects.put", FaultAction::refuse);
  group.wait_s(30);
  REQUIRE(group.members() == Ids{"greedy", "new"});
  group.cluster.rules().remove_all();
  group.wait_s(5);
  CHECK(group.members() == Ids{"new"});
}

TEST_CASE("a member is not removed for a revocation that it was never asked for") {
  const GroupKind kind = GENERATE(GroupKind::consumer, GroupKind::streams);
  CAPTURE(kind);
  GroupOfKind group(kind);
  const std::int32_t epoch = group.join("old");
  group.join("new");
  group.add_rule("objects.put", FaultAction::refuse);
  REQUIRE(group.heartbeat("old", epoch).code == ErrorCode::kNotCoordinator);
  group.cluster.rules().remove_all();
  group.wait_s(30);
  CHECK(group.members() == Ids{"new", "old"});
}

TEST_CASE("a member whose join was appended with too few replicas in sync gets a session") {
  const GroupKind kind = GENERATE(GroupKind::consumer, GroupKind::streams);
  CAPTURE(kind);
  GroupOfKind group(kind);
  // The new group replaces the one that stands for this offset, whose timers end with it.
  REQUIRE(group.commit("g", "orders", 1) == ErrorCode::kNone);
  const std::int32_t follower = group.require_all_replicas();
  const RuleId held = group.add_rule("objects.put", FaultAction::hold);
  group.send_heartbeat("dead", kJoinEpoch);
  group.run(kMillisecond_ns);
  REQUIRE(group.cluster.rules().state(held)->holding == 1);
  group.cluster.crash(follower);
  group.wait_s(1);
  group.cluster.rules().remove_all();
  CHECK(group.told().code == ErrorCode::kCoordinatorNotAvailable);
  group.cluster.restart(follower);
  group.wait_s(5);
  REQUIRE(group.members() == Ids{"dead"});
  group.wait_s(45);
  CHECK(group.members().empty());
}

TEST_CASE("skipped time counts against a member only if its connection is closed") {
  const GroupKind kind = GENERATE(GroupKind::consumer, GroupKind::share, GroupKind::streams);
  CAPTURE(kind);
  GroupOfKind group(kind);
  group.join("gone");
  test::KafkaSim::Connection& first = group.connection_to(group.coordinator_of("g"));
  group.cluster.streams().external_reset(first.id);
  first.closed = true;
  group.join("connected");
  Kernel& kernel = group.cluster.kernel();
  kernel.run_until(kernel.now() + kMinute_ns, SilenceClock::stands);
  CHECK(group.members() == Ids{"connected"});
}

TEST_CASE("a heartbeat from a stranger or with a wrong epoch is refused in Kafka's words") {
  const GroupKind kind = GENERATE(GroupKind::consumer, GroupKind::share, GroupKind::streams);
  const std::string name(group_kind_name(kind));
  GroupOfKind group(kind);
  const std::int32_t epoch = group.join("a");
  const Told stranger = group.heartbeat("b", epoch);
  CHECK(stranger.code == ErrorCode::kUnknownMemberId);
  CHECK(stranger.message == "Member b is not a member of group g.");
  const std::string known = "than the one known by the group coordinator (" + std::to_string(epoch) + ")";
  const std::string advice = ". The member must abandon all its partitions and rejoin.";
  const Told ahead = group.heartbeat("a", 9);
  CHECK(ahead.code == ErrorCode::kFencedMemberEpoch);
  CHECK(ahead.message == "The " + name + " group member has a greater member epoch (9) " + known + advice);
  const std::string previous =
      kind == GroupKind::share ? ", and it does not match the previous member epoch (0)" : "";
  const Told behind = group.heartbeat("a", 1);
  CHECK(behind.code == ErrorCode::kFencedMemberEpoch);
  CHECK(behind.message ==
        "The " + name + " group member has a smaller member epoch (1) " + known + previous + advice);
}

}  // namespace
}  // namespace wt::kafka::membership_test
