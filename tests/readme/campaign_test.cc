// sample: campaign
// campaign_test.cc
#include <wavetank/campaign.h>
#include <wavetank/catch2.h>

namespace sim = wavetank::sim;

static void shipping(sim::Run& run) {
  run.cluster().create_topic("orders");
  sim::Producer shop(run);
  const bool accepted = shop.send("orders", "order 1").has_value();
  run.heal();  // End the cluster's faults, and wait until it has recovered.
  run.expect(!accepted || !run.records("orders").empty(), "order.lost");
}

TEST_CASE("No accepted order is lost") {
  const sim::Result result = sim::Campaign().run(shipping);
  INFO(result.report());
  REQUIRE(result.ok());
}
// end of sample
