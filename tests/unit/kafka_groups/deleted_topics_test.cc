// Committed offsets of topics that are deleted, and of those that take their names.

#include "tests/catch.h"
#include "tests/unit/kafka_groups/group_sim.h"

namespace deleted_topics_test {

using namespace wt;
using namespace wt::kafka;
using test::group_cluster;
using test::GroupSim;

namespace {

void tell(GroupSim& sim, const std::string& what, std::int32_t broker) {
  sim.do_command(R"({"do":")" + what + R"(","broker":)" + std::to_string(broker) + "}");
}

void delete_topic(GroupSim& sim, const std::string& name) {
  sim.do_command(R"({"do":"delete_topic","name":")" + name + "\"}");
}

}  // namespace

TEST_CASE("a restart does not take offsets that were committed since their topic was created again") {
  cluster::ClusterOptions options = group_cluster(1);
  options.crash_by_session = GENERATE(false, true);
  GroupSim sim(options);
  CHECK(sim.commit("g", "orders", 3) == ErrorCode::kNone);
  delete_topic(sim, "orders");
  sim.create_topic("orders", 2);
  sim.settle();
  CHECK(sim.offsets_of("g")->empty());
  CHECK(sim.commit("g", "orders", 7) == ErrorCode::kNone);
  tell(sim, "restart_broker", 1);
  sim.run(15 * kSecond_ns);
  sim.settle();
  CHECK(sim.offsets_of("g") == GroupSim::Offsets{{{"orders", 0}, 7}});
  CHECK(sim.finding() == "");
}

// Seen with Kafka 4.4: only a coordinator that serves the group when the topic goes forgets its offsets.
TEST_CASE(
    "offsets of a topic that goes while nobody serves their group stay, also for the next topic of that "
    "name") {
  cluster::ClusterOptions options = group_cluster();
  options.single_replica = true;
  GroupSim sim(options);
  const std::int32_t coordinator = sim.coordinator_of("g");
  CHECK(sim.commit("g", "orders", 100) == ErrorCode::kNone);
  tell(sim, "crash_broker", coordinator);
  delete_topic(sim, "orders");
  tell(sim, "restart_broker", coordinator);
  sim.settle();
  CHECK(sim.offsets_of("g") == GroupSim::Offsets{{{"orders", 0}, 100}});
  sim.create_topic("orders", 2);
  sim.settle();
  CHECK(sim.offsets_of("g") == GroupSim::Offsets{{{"orders", 0}, 100}});
}

TEST_CASE("topics that come and go while groups are in use cost a restart nothing") {
  cluster::ClusterOptions options = group_cluster(1, 50);
  options.max_events_at_once = 5000;
  GroupSim sim(options);
  CHECK(sim.commit("g", "orders", 3) == ErrorCode::kNone);
  for (int i = 0; i < 300; ++i) {
    sim.create_topic("goes");
    delete_topic(sim, "goes");
  }
  tell(sim, "restart_broker", 1);
  sim.settle();
  CHECK(sim.offsets_of("g") == GroupSim::Offsets{{{"orders", 0}, 3}});
  CHECK(sim.finding() == "");
}

}  // namespace deleted_topics_test
