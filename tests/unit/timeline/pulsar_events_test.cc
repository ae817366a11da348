// What the timeline says about Pulsar's clients.
#include <string>

#include "harness/timeline/timeline.h"
#include "tests/catch.h"
#include "tests/unit/pulsar_admin/admin_sim.h"

namespace pulsar_events_test {

using namespace wt;
using Catch::Contains;

TEST_CASE("the timeline lists Pulsar's commands with their outcomes, deliveries and compactions") {
  test::AdminSim sim;
  harness::TimelineOptions options;
  options.requests = true;
  options.in_full = GENERATE(false, true);
  harness::Timeline timeline(sim.cluster, options);
  auto client = sim.client(1);
  REQUIRE(sim.produce_to(client, "t", 1, "shop"));
  for (std::uint64_t i = 0; i < 3; ++i) REQUIRE(sim.publish(client, "m" + std::to_string(i), i));
  pulsar::CommandSubscribe subscribe = sim.subscription("t", "s");
  subscribe.consumer_name = "billing";
  REQUIRE(sim.subscribe(client, subscribe));
  for (int i = 0; i < 3; ++i) sim.next_message(client);
  REQUIRE(sim.ack(client, "m1", pulsar::AckType::cumulative));
  REQUIRE_FALSE(sim.subscribe(client, sim.subscription("t", "s", pulsar::SubscriptionType::exclusive, 2)));
  REQUIRE(sim.ask("PUT persistent/public/default/t/compaction").status == 204);
  sim.run(kSecond_ns);
  FaultRule rule;
  rule.point = "pulsar.command.answered";
  rule.action = FaultAction::close_after;
  REQUIRE(sim.cluster.rules().add(rule).ok());
  REQUIRE_FALSE(sim.publish(client, "m3", 3));
  sim.cluster.streams().external_reset(client.id);
  sim.run(kSecond_ns);

  timeline.give_up_lost();
  std::string lines;
  std::string details;
  for (const harness::TimelineEvent& event : timeline.events().all()) {
    lines += event.who + "|" + event.what + "|" + event.result + "\n";
    details += event.request + event.response;
  }
  CHECK_THAT(lines, Contains("shop|PRODUCER t-0|ok\n"));
  CHECK_THAT(lines, Contains("shop|SEND t-0, 1 message|entry 2\n"));
  CHECK_THAT(lines, Contains("billing|gets MESSAGE t-0, subscription s|entries 0 to 2\n"));
  CHECK_THAT(lines, Contains("billing|ACK t-0, subscription s, up to entry 1|ok\n"));
  CHECK_THAT(lines, Contains("|SUBSCRIBE t-0, subscription s, Exclusive|ConsumerBusy\n"));
  CHECK_THAT(lines, Contains("public/default/t is compacted before entry 3"));
  CHECK_THAT(lines, Contains("shop|SEND t-0, 1 message|no response\n"));
  CHECK(Contains("FLOW").match(lines) == options.in_full);
  CHECK(Contains("Exclusive consumer is already connected").match(details) == options.in_full);
}

}  // namespace pulsar_events_test
