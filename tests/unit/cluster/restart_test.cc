// A broker that comes back serves when it has caught up with the metadata and the controller knows it, not
// before.

#include "sim/kafka/wire/messages/metadata.h"
#include "tests/catch.h"
#include "tests/unit/kafka_handlers/kafka_sim.h"

namespace restart_test {

using namespace wt;
using test::KafkaSim;

namespace {

void tell(KafkaSim& sim, const std::string& what, std::int32_t broker) {
  sim.do_command(R"({"do":")" + what + R"(","broker":)" + std::to_string(broker) + "}");
}

std::size_t topics_known_to(KafkaSim& sim, std::int32_t broker) {
  auto connection = sim.connect(broker);
  kafka::MetadataRequest all;
  all.topics.reset();
  const auto answer = sim.call<kafka::MetadataResponse>(connection, 3, 12, all);
  REQUIRE(answer);
  return answer->topics.size();
}

}  // namespace

TEST_CASE("without a controller a broker that has just started serves nobody") {
  KafkaSim sim;
  sim.create_topic("orders");
  sim.do_command(R"({"do":"crash_controller"})");
  tell(sim, "restart_broker", 1);
  sim.run(kMinute_ns);
  CHECK(sim.cluster.status(1) == cluster::BrokerStatus::running);
  CHECK_FALSE(sim.cluster.accepts(1));
  CHECK(sim.connect(1).closed);
  CHECK(topics_known_to(sim, 2) == 1);  // one that knew them goes on
  sim.do_command(R"({"do":"restart_controller"})");
  sim.run(kSecond_ns);
  CHECK(sim.cluster.accepts(1));
  CHECK(topics_known_to(sim, 1) == 1);
  CHECK(sim.finding() == "");
}

TEST_CASE("a broker that is back before its old session is over does not lead under the old epoch") {
  cluster::ClusterOptions options;
  options.crash_by_session = true;
  KafkaSim sim(options);
  sim.create_topic("orders");
  const std::int32_t leader = sim.leader("orders");
  tell(sim, "crash_broker", leader);
  tell(sim, "restart_broker", leader);
  sim.run(5 * kSecond_ns);
  CHECK(sim.leader("orders") == leader);  // nobody has noticed yet
  CHECK_FALSE(sim.cluster.partition("orders", 0)->writable);
  CHECK(sim.connect(leader).closed);
  sim.run(10 * kSecond_ns);
  CHECK(sim.leader("orders") != leader);
  CHECK(sim.cluster.partition("orders", 0)->leader_epoch == 1);
  CHECK(sim.cluster.settled());
  CHECK(sim.finding() == "");
}

TEST_CASE("over slow links a broker that comes back never says that there are no topics") {
  cluster::ClusterOptions options;
  options.link_latency.base_ns = 5 * kMillisecond_ns;
  KafkaSim sim(options);
  sim.do_command(R"({"do":"create_topic","name":"orders"})");
  sim.run(kSecond_ns);
  tell(sim, "restart_broker", 1);
  while (!sim.cluster.accepts(1)) {
    CHECK(sim.connect(1).closed);
    sim.run(kMillisecond_ns);
  }
  CHECK(topics_known_to(sim, 1) == 1);
}

TEST_CASE("a restart costs what the metadata is, not what it has been") {
  cluster::ClusterOptions options;
  options.brokers = 1;
  options.max_events_at_once = 2000;
  KafkaSim sim(options);
  sim.create_topic("stays", 2);
  for (int i = 0; i < 1000; ++i) {
    sim.create_topic("goes", 3);
    sim.do_command(R"({"do":"delete_topic","name":"goes"})");
  }
  const std::uint64_t steps = sim.cluster.kernel().steps();
  tell(sim, "restart_broker", 1);
  CHECK(sim.cluster.settled());
  CHECK(sim.cluster.kernel().steps() - steps < 200);
  CHECK(sim.cluster.partition("stays", 1)->writable);
  CHECK(sim.finding() == "");
}

}  // namespace restart_test
