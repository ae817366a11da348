// sample: fencing_campaign
// fencing_test.cc
#include <wavetank/campaign.h>
#include <wavetank/catch2.h>

namespace sim = wavetank::sim;

TEST_CASE("Under any fault, a zombie is fenced and its record is never read") {
  const sim::Result result = sim::Campaign().run([](sim::Run& run) {
    run.cluster().create_topic("orders");
    sim::Producer zombie(run, "shop");  // Both Kafka producers have this transactional id.
    const bool wrote = zombie.begin() && zombie.send("orders", "stale");
    sim::Producer successor(run, "shop");
    if (wrote && successor.begin()) run.expect(!zombie.commit(), "zombie.committed");

    run.heal();
    sim::Consumer audit(run, "audit", {"orders"});  // It reads only committed records.
    run.expect(audit.poll().empty(), "zombie.visible");
  });
  INFO(result.report());
  REQUIRE(result.ok());
}
// end of sample
