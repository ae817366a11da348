// Replication throttles, as kafka-reassign-partitions sets them.

#include "sim/kafka/wire/messages/replica_moves.h"
#include "tests/catch.h"
#include "tests/unit/kafka_handlers/kafka_sim.h"

namespace wt::kafka {
namespace {

// Broker 1 has 100 KB in each partition of "t", which move to broker 2.
struct ThrottledMove : test::KafkaSim {
  static cluster::ClusterOptions options() {
    cluster::ClusterOptions made;
    made.replicated = true;
    return made;
  }
  explicit ThrottledMove(int count = 1, const std::string& replicas = "[1]") : KafkaSim(options()) {
    for (int i = 0; i < count; ++i) {
      const std::string& topic = topics.emplace_back(i == 0 ? "t" : "t" + std::to_string(i));
      do_command(R"({"do":"create_topic","name":")" + topic + R"(","replicas":)" + replicas + "}");
      for (int record = 0; record < 20; ++record) write(topic);
    }
  }
  void write(const std::string& topic) {
    auto connection = connect(1);
    const auto response =
        call<ProduceResponse>(connection, 0, 9, produce_request(topic, batch(std::string(4930, 'x'))));
    REQUIRE(response.value().responses.at(0).partition_responses.at(0).error_code == ErrorCode::kNone);
  }
  void set_rate(const std::string& side, const std::string& rate) {
    do_command(R"({"do":"set_configs","type":"broker","configs":{")" + side +
               R"(.replication.throttled.rate":)" + rate + "}}");
  }
  void list(const std::string& side, const std::string& replicas) {
    for (const std::string& topic : topics) {
      do_command(R"({"do":"set_configs","type":"topic","name":")" + topic + R"(","configs":{")" + side +
                 R"(.replication.throttled.replicas":")" + replicas + R"("}})");
    }
  }
  void throttle(const std::string& side, const std::string& rate) {
    set_rate(side, rate);
    list(side, "*");
  }
  void reassign() {
    AlterPartitionReassignmentsRequest request;
    for (const std::string& topic : topics) {
      request.topics.emplace_back().name = topic;
      request.topics.back().partitions.emplace_back().replicas = {2};
    }
    auto connection = connect(1);
    REQUIRE(call<AlterPartitionReassignmentsResponse>(connection, 45, 0, request));
  }
  bool has_moved() {
    return std::ranges::all_of(topics, [this](const std::string& topic) { return leader(topic) == 2; });
  }
  // Returns the seconds until the move is complete, to the nearest one.
  std::int64_t seconds_to_finish() {
    const TimeNs start_ns = cluster.kernel().now();
    cluster.kernel().run_until_condition([this] { return has_moved(); }, start_ns + 5 * kMinute_ns);
    REQUIRE(finding() == "");
    return (cluster.kernel().now() - start_ns + kSecond_ns / 2) / kSecond_ns;
  }

  std::vector<std::string> topics;
};

TEST_CASE("a throttled reassignment takes its size divided by the lower rate", "[throttles]") {
  const auto [leader, follower, topics, seconds] =
      GENERATE(table<std::string, std::string, int, int>({{"null", "null", 1, 0},
                                                          {"10000", "null", 1, 10},
                                                          {"null", "10000", 1, 10},
                                                          {"10000", "10000", 1, 10},
                                                          {"50000", "1000", 1, 100},
                                                          {"1000", "50000", 1, 100},
                                                          {"10000", "null", 3, 30},
                                                          {"null", "10000", 3, 30}}));
  ThrottledMove sim(topics);
  sim.throttle("leader", leader);
  sim.throttle("follower", follower);
  sim.reassign();
  CHECK(sim.seconds_to_finish() == seconds);
  CHECK(sim.cluster.partition("t", 0)->hw == 20);
  CHECK_THAT(sim.commands.query(R"({"get":"warnings"})"), !Catch::Contains("throttled"));
}

TEST_CASE("a throttle applies only to the listed replicas", "[throttles]") {
  const auto [side, replicas, seconds] = GENERATE(table<std::string, std::string, int>(
      {{"leader", "0:1", 10}, {"leader", "0:2,1:1", 0}, {"follower", "0:2", 10}, {"follower", "0:1", 0}}));
  ThrottledMove sim;
  sim.set_rate(side, "10000");
  sim.list(side, replicas);
  sim.reassign();
  CHECK(sim.seconds_to_finish() == seconds);
}

TEST_CASE("a reassignment follows a change of its throttle, and a reset ends the wait", "[throttles]") {
  const std::string side = GENERATE("leader", "follower");
  ThrottledMove sim;
  sim.throttle(side, "1");
  sim.reassign();
  sim.run(kMinute_ns);
  REQUIRE_FALSE(sim.has_moved());
  std::int64_t seconds = 0;
  SECTION("a higher rate") {
    sim.set_rate(side, "20000");
    seconds = 5;
  }
  SECTION("no rate") {
    sim.set_rate(side, "null");
  }
  SECTION("no replicas") {
    sim.list(side, "");
  }
  SECTION("a reset") {
    sim.do_command(R"({"do":"reset"})");
  }
  CHECK(sim.seconds_to_finish() == seconds);
}

TEST_CASE("no throttle slows a member of the ISR", "[throttles]") {
  ThrottledMove sim(1, "[1,2,3]");
  sim.throttle("leader", "1");
  sim.throttle("follower", "1");
  // An armed rule makes the followers fetch, instead of being written to.
  sim.do_command(R"({"do":"add_rule","point":"replica.fetch","topic":"other","action":"hold"})");
  const TimeNs start_ns = sim.cluster.kernel().now();
  sim.write("t");
  sim.write("t");
  CHECK(sim.cluster.kernel().now() == start_ns);
}

}  // namespace
}  // namespace wt::kafka
