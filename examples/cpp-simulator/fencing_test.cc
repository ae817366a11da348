// Fencing: the cluster lists each fence as an incident.
#include "support.h"

// sample: incidents
TEST_CASE("The coordinator fences a zombie's commit", "[embed]") {
  wavetank::Cluster tank;
  tank.create_topic("orders");
  wavetank::sim::Producer zombie(tank, "shop");
  REQUIRE(zombie.begin());
  REQUIRE(zombie.send("orders", "tea"));
  const wavetank::sim::Producer successor(tank, "shop");

  CHECK_FALSE(zombie.commit());
  const auto fences = tank.incidents(wavetank::IncidentKind::producer_fence);
  REQUIRE(fences.size() == 1);
  CHECK(fences[0].client_id == zombie.name());
  CHECK(fences[0].epoch < fences[0].current_epoch);
}
// end of sample
