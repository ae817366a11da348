// Share groups as their members and administrators see them.
#include <catch2/catch.hpp>
#include <set>

#include "sim/kafka/share/window.h"
#include "sim/kafka/wire/messages/coordinator.h"
#include "sim/kafka/wire/messages/group_admin.h"
#include "sim/kafka/wire/messages/share_fetch.h"
#include "sim/kafka/wire/messages/share_groups.h"
#include "sim/kafka/wire/messages/share_offsets.h"
#include "sim/kernel/random.h"
#include "tests/unit/kafka_handlers/kafka_sim.h"

using namespace wt;
using namespace wt::kafka;
using test::KafkaSim;

namespace {

// Each entry is an offset and its delivery count.
using Deliveries = std::vector<std::pair<std::int64_t, int>>;

struct ShareRig {
  static cluster::ClusterOptions options() {
    cluster::ClusterOptions made;
    made.group_configs["offsets.topic.num.partitions"] = 1;
    return made;
  }
  explicit ShareRig(int partitions = 1) {
    sim.create_topic("jobs", partitions);
    topic_id = sim.cluster.image()->topic("jobs")->topic_id;
    auto first = sim.connect(1);
    sim.call<FindCoordinatorResponse>(first, 10, 4, FindCoordinatorRequest{"", 0, {"g"}});
    sim.run(kSecond_ns);
  }
  template <class Response, class Body>
  Response at_coordinator(std::int16_t key, Version version, const Body& request) {
    auto connection = sim.connect(sim.leader("__consumer_offsets"));
    return sim.call<Response>(connection, key, version, request).value();
  }
  ShareGroupHeartbeatResponse heartbeat(const std::string& member, std::int32_t epoch) {
    ShareGroupHeartbeatRequest request{"g", member, epoch, std::nullopt, std::nullopt};
    if (epoch == 0) request.subscribed_topic_names = std::vector<std::string>{"jobs"};
    return at_coordinator<ShareGroupHeartbeatResponse>(76, 1, request);
  }
  void produce(int count) {
    auto connection = sim.connect(sim.leader("jobs"));
    for (int i = 0; i < count; ++i)
      sim.call<ProduceResponse>(connection, 0, 9, sim.produce_request("jobs", sim.batch("job")));
  }
  std::int64_t start_offset() { return sim.cluster.group("g").value().offsets.at(0).offset; }

  KafkaSim sim{options()};
  Uuid topic_id;
};

// It joins the group and opens a session at the leader of partition 0.
struct Worker {
  Worker(ShareRig& its_rig, std::string its_id)
      : rig(its_rig), id(std::move(its_id)), connection(rig.sim.connect(rig.sim.leader("jobs"))) {
    REQUIRE(rig.heartbeat(id, 0).error_code == ErrorCode::kNone);
  }
  ShareFetchResponse send_fetch(std::int32_t max_records, std::int32_t max_wait_ms) {
    ShareFetchRequest request;
    request.group_id = "g";
    request.member_id = id;
    request.share_session_epoch = epoch++;
    request.max_records = max_records;
    request.max_wait_ms = max_wait_ms;
    request.topics.push_back({rig.topic_id, {{0, {}}}});
    return rig.sim.call<ShareFetchResponse>(connection, 78, 2, request).value();
  }
  Deliveries fetch(std::int32_t max_records = 100, std::int32_t max_wait_ms = 0) {
    const ShareFetchResponse response = send_fetch(max_records, max_wait_ms);
    REQUIRE(response.error_code == ErrorCode::kNone);
    Deliveries got;
    for (const auto& topic : response.responses) {
      REQUIRE(topic.partitions.at(0).error_code == ErrorCode::kNone);
      for (const auto& range : topic.partitions.at(0).acquired_records) {
        for (std::int64_t offset = range.first_offset; offset <= range.last_offset; ++offset)
          got.emplace_back(offset, range.delivery_count);
      }
    }
    return got;
  }
  ErrorCode acknowledge(std::int64_t offset, AcknowledgeType type) {
    ShareAcknowledgeRequest request;
    request.group_id = "g";
    request.member_id = id;
    request.share_session_epoch = epoch++;
    request.is_renew_ack = type == AcknowledgeType::renew;
    request.topics.push_back({rig.topic_id, {{0, {{offset, offset, {static_cast<std::int8_t>(type)}}}}}});
    return rig.sim.call<ShareAcknowledgeResponse>(connection, 79, 2, request)
        .value()
        .responses.at(0)
        .partitions.at(0)
        .error_code;
  }

  ShareRig& rig;
  std::string id;
  KafkaSim::Connection connection;
  std::int32_t epoch = 0;
};

}  // namespace

TEST_CASE("members of a share group divide the partitions and are fenced by their epochs",
          "[kafka_handlers/share]") {
  ShareRig rig(2);
  const auto partitions = [](const ShareGroupHeartbeatResponse& response) {
    return response.assignment.value().topic_partitions.at(0).partitions;
  };
  CHECK(rig.heartbeat("a", 1).error_code == ErrorCode::kGroupIdNotFound);
  CHECK(partitions(rig.heartbeat("a", 0)) == std::vector{0, 1});
  CHECK(partitions(rig.heartbeat("b", 0)) == std::vector{1});
  CHECK(partitions(rig.heartbeat("c", 0)) == std::vector{0});
  CHECK(partitions(rig.heartbeat("a", 1)) == std::vector{0});
  CHECK(partitions(rig.heartbeat("a", 1)) == std::vector{0});
  CHECK_FALSE(rig.heartbeat("a", 3).assignment);
  CHECK(rig.heartbeat("a", 9).error_code == ErrorCode::kFencedMemberEpoch);
  CHECK(rig.heartbeat("d", 3).error_code == ErrorCode::kUnknownMemberId);
  CHECK(rig.at_coordinator<ListGroupsResponse>(16, 5, ListGroupsRequest()).groups.at(0).group_type ==
        "share");
  const auto remove = [&rig] {
    return rig.at_coordinator<DeleteGroupsResponse>(42, 2, DeleteGroupsRequest{{"g"}})
        .results.at(0)
        .error_code;
  };
  CHECK(remove() == ErrorCode::kNonEmptyGroup);
  rig.sim.run(46 * kSecond_ns);
  CHECK(rig.at_coordinator<ShareGroupDescribeResponse>(77, 1, ShareGroupDescribeRequest{{"g"}, false})
            .groups.at(0)
            .group_state == "Empty");
  CHECK(remove() == ErrorCode::kNone);
  CHECK_FALSE(rig.sim.cluster.group("g"));
}

TEST_CASE("a record is locked by one member until it is acknowledged or the lock expires",
          "[kafka_handlers/share]") {
  ShareRig rig;
  rig.produce(1);
  Worker a(rig, "a");
  Worker b(rig, "b");
  CHECK(a.fetch().empty());
  rig.produce(4);
  CHECK(a.fetch(3) == Deliveries{{1, 1}, {2, 1}, {3, 1}});
  CHECK(b.fetch() == Deliveries{{4, 1}});
  CHECK(b.acknowledge(1, AcknowledgeType::accept) == ErrorCode::kInvalidRecordState);
  CHECK(a.acknowledge(1, AcknowledgeType::reject) == ErrorCode::kNone);
  CHECK(a.acknowledge(2, AcknowledgeType::release) == ErrorCode::kNone);
  CHECK(b.fetch() == Deliveries{{2, 2}});
  CHECK(b.acknowledge(2, AcknowledgeType::accept) == ErrorCode::kNone);
  CHECK(rig.start_offset() == 3);
  const TimeNs start_ns = rig.sim.cluster.kernel().now();
  rig.sim.run(10 * kSecond_ns);
  CHECK(b.acknowledge(4, AcknowledgeType::renew) == ErrorCode::kNone);
  CHECK(b.fetch(100, 25'000) == Deliveries{{3, 2}});
  CHECK(rig.sim.cluster.kernel().now() - start_ns == 30 * kSecond_ns);
  CHECK(a.acknowledge(3, AcknowledgeType::accept) == ErrorCode::kInvalidRecordState);

  rig.sim.cluster.streams().external_reset(b.connection.id);
  rig.sim.run(kMillisecond_ns);
  CHECK(a.fetch() == Deliveries{{3, 3}, {4, 2}});
  for (int count = 4; count <= 6; ++count) {
    a.acknowledge(3, AcknowledgeType::release);
    CHECK(a.fetch() == (count <= 5 ? Deliveries{{3, count}} : Deliveries()));
  }
  ++a.epoch;
  CHECK(a.send_fetch(1, 0).error_code == ErrorCode::kInvalidShareSessionEpoch);
}

TEST_CASE("acknowledgements outlive the leader and the coordinator, and locks do not",
          "[kafka_handlers/share]") {
  const std::string victim = GENERATE("jobs", "__consumer_offsets");
  ShareRig rig;
  Worker a(rig, "a");
  a.fetch();
  rig.produce(3);
  a.fetch();
  a.acknowledge(1, AcknowledgeType::accept);
  a.acknowledge(2, AcknowledgeType::release);
  for (const std::string& topic : {victim, std::string("jobs")}) {
    const std::int32_t broker = rig.sim.leader(topic);
    rig.sim.cluster.crash(broker);
    rig.sim.run(kSecond_ns);
    rig.sim.cluster.restart(broker);
    rig.sim.run(5 * kSecond_ns);
  }
  CHECK(rig.heartbeat("a", 1).error_code == ErrorCode::kNone);
  Worker b(rig, "b");
  CHECK(b.fetch() == Deliveries{{0, 1}, {2, 2}});
  CHECK(rig.sim.finding().empty());
}

TEST_CASE("a lost response of the coordinator does not fail an acknowledgement", "[kafka_handlers/share]") {
  ShareRig rig;
  Worker a(rig, "a");
  a.fetch();
  rig.produce(1);
  a.fetch();
  rig.sim.do_command(
      R"({"do":"add_rule","point":"share.state.call","group":"g","action":"lose_answer","count":1})");
  CHECK(a.acknowledge(0, AcknowledgeType::accept) == ErrorCode::kNone);
  CHECK(rig.sim.cluster.rules().all().at(0).hits == 1);
  CHECK(rig.start_offset() == 1);
}

TEST_CASE("an administrator resets the offsets of a share group without members", "[kafka_handlers/share]") {
  ShareRig rig;
  rig.produce(3);
  Worker a(rig, "a");
  a.fetch();
  const AlterShareGroupOffsetsRequest reset{"g", {{"jobs", {{0, 1}}}}};
  CHECK(rig.at_coordinator<AlterShareGroupOffsetsResponse>(91, 0, reset).error_code ==
        ErrorCode::kNonEmptyGroup);
  rig.heartbeat("a", -1);
  CHECK(rig.at_coordinator<AlterShareGroupOffsetsResponse>(91, 0, reset).error_code == ErrorCode::kNone);
  const DescribeShareGroupOffsetsRequest all{{{"g", std::nullopt}}};
  const auto described = rig.at_coordinator<DescribeShareGroupOffsetsResponse>(90, 1, all)
                             .groups.at(0)
                             .topics.at(0)
                             .partitions.at(0);
  CHECK(described.start_offset == 1);
  CHECK(described.lag == 2);
  Worker b(rig, "b");
  CHECK(b.fetch() == Deliveries{{1, 1}, {2, 1}});
  rig.heartbeat("b", -1);
  rig.at_coordinator<DeleteShareGroupOffsetsResponse>(92, 0, DeleteShareGroupOffsetsRequest{"g", {{"jobs"}}});
  CHECK(rig.sim.cluster.group("g").value().offsets.empty());
}

TEST_CASE("a share window neither loses a record nor delivers a finished one", "[kafka_handlers/share]") {
  constexpr std::int64_t kRecords = 30;
  constexpr std::int32_t kNoLimit = 1000;
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    INFO("seed " << seed);
    RandomStream random(seed);
    ShareStateValue stored;
    stored.end_offset = 0;
    ShareWindow window(stored);
    std::set<std::int64_t> finished;
    std::map<std::int64_t, std::string> holders;
    const auto acquire = [&](const std::string& member, std::int64_t most) {
      std::vector<ShareWindow::Range> ranges;
      window.acquire(0, kRecords - 1, most, {member, kNever_ns}, ranges);
      for (const auto& range : ranges) {
        for (std::int64_t offset = range.first_offset; offset <= range.last_offset; ++offset)
          REQUIRE((!finished.contains(offset) && holders.emplace(offset, member).second));
      }
    };
    for (int step = 0; step < 200; ++step) {
      const std::string member = random.below(2) == 0 ? "a" : "b";
      const auto offset = static_cast<std::int64_t>(random.below(kRecords));
      const std::uint64_t choice = random.below(20);
      if (choice == 0) {
        window.store(stored);
        window = ShareWindow(stored);
        holders.clear();
      } else if (choice == 1) {
        window.release(0, member, kNoLimit);
        std::erase_if(holders, [&member](const auto& held) { return held.second == member; });
      } else if (choice < 6) {
        acquire(member, 3);
      } else if (offset >= window.start_offset()) {
        const auto type =
            static_cast<std::int8_t>(choice < 10 ? AcknowledgeType::release : AcknowledgeType::accept);
        const bool holds = holders.contains(offset) && holders[offset] == member;
        REQUIRE((window.acknowledge({{offset, offset, {type}}}, {member, 0}, kNoLimit) == ErrorCode::kNone) ==
                holds);
        if (holds) holders.erase(offset);
        if (holds && choice >= 10) finished.insert(offset);
      }
    }
    acquire("a", kRecords);
    CHECK(std::ssize(finished) + std::ssize(holders) == kRecords);
  }
}
