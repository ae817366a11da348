// Groups whose log somebody else has written to, and clients that say odd things. Whatever it makes of a
// group, nobody waits for ever and no invariant breaks.
#include "tests/catch.h"

#include <limits>

#include "sim/kafka/groups/consumer/member.h"
#include "sim/kafka/wire/messages/consumer_groups.h"
#include "tests/unit/kafka_groups/group_sim.h"
#include "tests/unit/kafka_groups_classic/world.h"

namespace wt::foreign_records_test {
namespace {

using namespace kafka;
using test::GroupSim;

constexpr Version kJoin = 3;  // without a first round for the member's id

class World {
 public:
  World() : connection_(sim.connect(sim.coordinator_of("g"))) {}

  ErrorCode heartbeat(const std::string& member, std::int32_t epoch) {
    ConsumerGroupHeartbeatRequest request;
    request.group_id = "g";
    request.member_id = member;
    request.member_epoch = epoch;
    if (epoch == 0) {
      request.rebalance_timeout_ms = 60'000;
      request.subscribed_topic_names = {"orders"};
      request.topic_partitions.emplace();
    }
    return sim.call<ConsumerGroupHeartbeatResponse>(connection_, 68, 1, request).value().error_code;
  }
  static JoinGroupRequest join_request(const std::vector<std::string>& protocols) {
    JoinGroupRequest request = classic_join();
    request.protocols.clear();
    for (const std::string& name : protocols) request.protocols.push_back(protocol(name));
    return request;
  }
  JoinGroupResponse join(const std::vector<std::string>& protocols) {
    return sim.call<JoinGroupResponse>(connection_, 11, kJoin, join_request(protocols)).value();
  }
  ErrorCode sync(const std::string& member, std::int32_t generation) {
    SyncGroupRequest request;
    request.group_id = "g";
    request.member_id = member;
    request.generation_id = generation;
    return sim.call<SyncGroupResponse>(connection_, 14, 3, request).value().error_code;
  }
  std::string state() {
    const ListGroupsResponse listed = sim.list(sim.coordinator_of("g")).value();
    for (const auto& group : listed.groups) {
      if (group.group_id == "g") return group.group_type + " " + group.group_state;
    }
    return "";
  }

  // As one of Kafka's own tools may do it.
  template <class... Records>
  void write(const Records&... records) {
    const RecordCodec& codec = sim.cluster.group_coordinator(sim.coordinator_of("g"))->codec();
    formats::BatchBuilder builder{formats::BatchOptions()};
    for (const GroupRecord* one : {&records...}) {
      const GroupRecord& record = *one;
      const RecordBytes bytes = codec.encode(record).value();
      formats::NewRecord entry;
      entry.timestamp_ms = to_ms(sim.cluster.kernel().now());
      entry.key = bytes.key.text();
      if (bytes.value) entry.value = bytes.value->text();
      builder.add(entry);
    }
    ProduceRequest request = sim.produce_request("__consumer_offsets", builder.build());
    request.topic_data[0].partition_data[0].index = sim.partition_of("g");
    sim.client_id = "__admin_client";
    const auto answer = sim.call<ProduceResponse>(connection_, 0, 9, request);
    sim.client_id = "test";
    REQUIRE(answer);
    REQUIRE(answer->responses.at(0).partition_responses.at(0).error_code == ErrorCode::kNone);
  }

  GroupSim sim;

 private:
  test::KafkaSim::Connection connection_;
};

GroupRecord classic_record(const GroupMetadataValue& value) {
  GroupMetadataKey key;
  key.group = "g";
  return group_record(std::move(key), value);
}

// A member of a consumer group that speaks the classic protocol, and knows these assignors.
GroupRecord old_member(const std::string& id, const std::vector<std::string>& protocols) {
  ConsumerMember member;
  member.member_id = id;
  member.classic.emplace();
  member.classic->session_timeout_ms = 45'000;
  for (const std::string& name : protocols) {
    auto& known = member.classic->supported_protocols.emplace_back();
    known.name = name;
    known.metadata = Slice::copy_of(subscription({"orders"}));
  }
  return member_record("g", member);
}

TEST_CASE("a protocol that a member names twice counts once") {
  World world;
  REQUIRE(world.heartbeat("new", 0) == ErrorCode::kNone);
  CHECK(world.join({"x", "x", "y"}).error_code == ErrorCode::kNone);
  CHECK(world.join({"y"}).error_code == ErrorCode::kNone);
  CHECK(world.join({"x"}).error_code == ErrorCode::kInconsistentGroupProtocol);
  CHECK(world.heartbeat("new", kLeaveEpoch) == ErrorCode::kNone);
  CHECK(world.state() == "classic PreparingRebalance");
  CHECK(world.sim.finding() == "");
}

TEST_CASE("a group that is loaded without members has no leader, whatever its record says") {
  World world;
  GroupMetadataValue value;
  value.protocol_type = "consumer";
  value.leader = "nobody";
  value.generation = std::numeric_limits<std::int32_t>::max();
  world.write(classic_record(value));
  const JoinGroupResponse joined = world.join({"range"});
  CHECK(joined.error_code == ErrorCode::kNone);
  CHECK(joined.leader == joined.member_id);
  CHECK(world.sim.finding() == "");
}

TEST_CASE("members without a protocol in common stay in a consumer group") {
  World world;
  REQUIRE(world.heartbeat("new", 0) == ErrorCode::kNone);
  world.write(old_member("a", {"x"}), old_member("b", {"y"}));
  CHECK(world.heartbeat("new", kLeaveEpoch) == ErrorCode::kNone);
  CHECK(world.state().starts_with("consumer "));
  CHECK(world.sim.finding() == "");
}

TEST_CASE("a record of a classic member without protocols is that of another member") {
  World world;
  REQUIRE(world.heartbeat("new", 0) == ErrorCode::kNone);
  world.write(old_member("a", {}));
  CHECK(world.sync("a", 0) == ErrorCode::kUnknownMemberId);
  CHECK(world.sim.finding() == "");
}

TEST_CASE("who waits in a group that somebody else deletes looks for it again") {
  World world;
  const JoinGroupResponse first = world.join({"range"});
  auto other = world.sim.connect(world.sim.coordinator_of("g"));
  world.sim.send(other, 11, kJoin, World::join_request({"range"}));
  world.sim.run(kSecond_ns);
  REQUIRE(world.state() == "classic PreparingRebalance");
  GroupMetadataKey key;
  key.group = "g";
  world.write(group_tombstone(std::move(key)));
  CHECK(world.sync(first.member_id, first.generation_id) == ErrorCode::kUnknownMemberId);
  const auto answer = world.sim.receive_as<JoinGroupResponse>(other, 11, kJoin, kSecond_ns);
  REQUIRE(answer);
  CHECK(answer->error_code == ErrorCode::kNotCoordinator);
  CHECK(world.sim.finding() == "");
}

TEST_CASE("a record of another kind of group does not take the place of a group with members") {
  World world;
  const JoinGroupResponse joined = world.join({"range"});
  world.write(old_member("a", {"range"}));
  CHECK(world.sync(joined.member_id, joined.generation_id) == ErrorCode::kNone);
  CHECK(world.state() == "classic Stable");
  CHECK(world.sim.finding() == "");
}

}  // namespace
}  // namespace wt::foreign_records_test
