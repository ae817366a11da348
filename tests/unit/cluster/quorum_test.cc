// A quorum of controllers in a whole cluster. scenarios/quorum_*.textproto show what clients see.
#include <string>

#include "sim/cluster/controllers.h"
#include "tests/catch.h"
#include "tests/unit/kafka_handlers/kafka_sim.h"

namespace quorum_test {

using namespace wt;
using Catch::Contains;
using test::KafkaSim;

namespace {

cluster::ClusterOptions with_controllers(std::int32_t controllers) {
  cluster::ClusterOptions options;
  options.controllers = controllers;
  return options;
}

std::int32_t active_controller(KafkaSim& sim) {
  const cluster::Controllers::Slot* const slot = sim.cluster.controllers().current_slot();
  return slot == nullptr ? -1 : slot->id;
}

}  // namespace

TEST_CASE("a quorum starts and fails over without any time passing") {
  cluster::ClusterOptions options = with_controllers(GENERATE(3, 4, 7));
  options.replicated = GENERATE(false, true);
  KafkaSim sim(options);
  for (int round = 0; round < 4; ++round) {
    const std::int32_t before = active_controller(sim);
    sim.do_command(R"({"do":"crash_controller"})");
    CHECK(active_controller(sim) >= 3000);
    CHECK(active_controller(sim) != before);
    const std::string topic = "topic-" + std::to_string(round);
    sim.create_topic(topic);
    REQUIRE(sim.cluster.partition(topic, 0));
    CHECK(sim.cluster.settled());
    sim.do_command(R"({"do":"restart_controller"})");
  }
  CHECK(sim.cluster.kernel().now() == options.epoch_ns);
  CHECK(sim.finding() == "");
}

TEST_CASE("a broker that dies while the quorum has no leader is fenced by the next one at once") {
  KafkaSim sim(with_controllers(2));
  sim.create_topic("orders");
  const std::int32_t leader = sim.leader("orders");
  sim.do_command(R"({"do":"crash_controller"})");
  sim.do_command(R"({"do":"crash_broker","broker":)" + std::to_string(leader) + "}");
  CHECK(sim.leader("orders") == leader);
  sim.do_command(R"({"do":"restart_controller"})");
  CHECK(sim.leader("orders") != leader);
  CHECK(sim.cluster.settled());
}

TEST_CASE("a follower that returns from a partition does not depose the leader") {
  KafkaSim sim(with_controllers(3));
  sim.do_command(R"({"do":"block","from":"controller-3002","to":"controllers"})");
  sim.run(kMinute_ns);
  sim.do_command(R"({"do":"heal"})");
  sim.run(5 * kSecond_ns);
  CHECK(active_controller(sim) == 3000);
  CHECK(sim.cluster.controllers().epoch() == 1);
  CHECK(sim.cluster.controllers().all().back().member->voter().known_leader() == 3000);
}

TEST_CASE("a paused single controller resumes with the requests that waited") {
  KafkaSim sim;
  sim.do_command(R"({"do":"pause_controller"})");
  sim.create_topic("orders");
  CHECK_FALSE(sim.cluster.partition("orders", 0));
  sim.do_command(R"({"do":"resume_controller"})");
  CHECK(sim.cluster.partition("orders", 0));
}

TEST_CASE("an idle quorum of three less than triples the events of a cluster") {
  const auto events_in_ten_minutes = [](std::int32_t controllers) {
    KafkaSim sim(with_controllers(controllers));
    const std::uint64_t before = sim.cluster.kernel().steps();
    sim.run(10 * kMinute_ns);
    CHECK(sim.cluster.controllers().epoch() == 1);
    return sim.cluster.kernel().steps() - before;
  };
  const std::uint64_t single = events_in_ten_minutes(1);
  CHECK(events_in_ten_minutes(3) < 3 * single);
}

TEST_CASE("a number or an id of controllers that cannot be is refused with the reason") {
  const auto problem_of = [](const cluster::ClusterOptions& options) {
    return std::string(message_of(cluster::validate(options)));
  };
  CHECK(problem_of(with_controllers(0)) == "A cluster has 1 to 7 controllers, not 0.");
  CHECK(problem_of(with_controllers(8)) == "A cluster has 1 to 7 controllers, not 8.");
  cluster::ClusterOptions overlapping = with_controllers(3);
  overlapping.first_broker_id = 2998;
  CHECK_THAT(problem_of(overlapping), Contains("A broker cannot have the id of a controller"));
  overlapping.first_broker_id = 2997;
  CHECK(problem_of(overlapping) == "");

  KafkaSim sim(with_controllers(3));
  for (const std::string command : {"crash", "restart", "pause", "resume"}) {
    CHECK_THAT(sim.try_command(R"({"do":")" + command + R"(_controller","controller":3003})"),
               Contains("There is no controller 3003. The controllers have the ids 3000 to 3002."));
  }
  CHECK_THAT(
      sim.try_command(R"({"do":"add_rule","point":"controller.quorum.voted","action":"crash","broker":1})"),
      Contains("There is no controller 1."));
  CHECK_THAT(sim.try_command(R"({"do":"block","from":"controller-3003","to":"controllers"})"),
             Contains("There is no node 'controller-3003'."));
  CHECK_THAT(sim.try_command(R"({"do":"add_rule","point":"controller.log.claim","action":"crash"})"),
             Contains("needs a single controller"));
  sim.do_command(R"({"do":"crash_controller"})");
  sim.do_command(R"({"do":"crash_controller"})");
  CHECK_THAT(sim.try_command(R"({"do":"crash_controller"})"),
             Contains("The quorum has no active controller."));

  KafkaSim single;
  CHECK_THAT(single.try_command(R"({"do":"add_rule","point":"controller.quorum.*","action":"crash"})"),
             Contains("needs a quorum"));
}

TEST_CASE("a rule at one of Pulsar's points is refused on the replicated log") {
  cluster::ClusterOptions options;
  options.replicated = GENERATE(false, true);
  KafkaSim sim(options);
  const std::string added =
      sim.try_command(R"({"do":"add_rule","point":"pulsar.publish.*","action":"crash"})");
  CHECK((added.find("needs --log-kind shared") != std::string::npos) == options.replicated);
}

TEST_CASE("a reset brings back every controller") {
  KafkaSim sim(with_controllers(3));
  sim.do_command(R"({"do":"crash_controller","controller":3001})");
  sim.do_command(R"({"do":"pause_controller","controller":3002})");
  REQUIRE(sim.cluster.controllers().any(cluster::BrokerStatus::down));
  REQUIRE(sim.cluster.controllers().any(cluster::BrokerStatus::paused));
  sim.do_command(R"({"do":"reset"})");
  CHECK_FALSE(sim.cluster.controllers().any(cluster::BrokerStatus::down));
  CHECK_FALSE(sim.cluster.controllers().any(cluster::BrokerStatus::paused));
}

}  // namespace quorum_test
