// Most of these cases fail on purpose. test_frameworks.py runs each and reads its output.
#include <wavetank/catch2.h>

#include "shop.h"

WAVETANK_SCENARIOS("scenarios");
WAVETANK_SCENARIOS("missing");

namespace {

void checks(sim::Run& run) {
  CHECK(stored_orders(run) == 3);
}
void demands(sim::Run& run) {
  REQUIRE(stored_orders(run) == 3);
}

}  // namespace

TEST_CASE("reported") {
  const sim::Result result = sim::Campaign().run(checks);
  INFO(result.report());
  CHECK(result.ok());
}
TEST_CASE("unreported") {
  REQUIRE(sim::Campaign().run(demands).ok());
}
TEST_CASE("ignored") {
  static_cast<void>(sim::Campaign().run(checks));
}
TEST_CASE("in_job") {
  run_with_jobs([](bool is_in_test) { CHECK(is_in_test); });
}

TEST_CASE("passes") {
  CHECK_THROWS_AS(wavetank::Cluster().crash(99), wavetank::Error);
  CHECK(leader_in_a_destroyed_cluster() > 0);
}
TEST_CASE("running") {
  wavetank::Cluster cluster;
  cluster.create_topic("orders");
  CHECK(cluster.partition("orders").leo == 1);
  REQUIRE(cluster.partition("orders").leo == 2);
}
TEST_CASE("thrown") {
  wavetank::Cluster().crash(99);
}
TEST_CASE("destroyed") {
  CHECK(leader_in_a_destroyed_cluster() == 0);
}
