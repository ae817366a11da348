// The statistics show blocked consumers and delayed messages as a real broker does.
#include "tests/catch.h"

#include <string>

#include "tests/unit/subscriptions/shared_subscription_sim.h"

namespace wt::test::unacked_stats_test {
namespace {

using Catch::Contains;

std::string topic_stats(SharedSubscriptionSim& sim) {
  return sim.ask(std::string("GET ") + SharedSubscriptionSim::kPath + "/stats").body;
}

TEST_CASE("the statistics show a consumer at its limit of unacknowledged messages as blocked") {
  SharedSubscriptionSim sim;
  sim.post("/maxUnackedMessagesOnConsumer", "2");
  CHECK_THAT(topic_stats(sim), Contains(R"("blockedConsumerOnUnackedMsgs":false)"));
  sim.publish_messages(3);
  REQUIRE(sim.receive_all() == 2);
  CHECK_THAT(topic_stats(sim), Contains(R"("blockedConsumerOnUnackedMsgs":true)"));
}

TEST_CASE("the backlog without delayed messages leaves them out") {
  SharedSubscriptionSim sim;
  sim.publish_messages(1);
  sim.delay_ms = 3'600'000;
  sim.publish_messages(5);
  REQUIRE(sim.receive_all() == 1);
  CHECK_THAT(topic_stats(sim), Contains(R"("msgBacklog":6,"msgBacklogNoDelayed":1,)"));
}

}  // namespace
}  // namespace wt::test::unacked_stats_test
