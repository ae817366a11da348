// The RapidCheck generator of fault lists, as a user's property uses it.
#include <chrono>
#include <string>
#include <vector>

#include "tests/catch.h"
#include "wavetank/rapidcheck.h"

namespace sim = wavetank::sim;

namespace {

// It loses an order only when two faults come together, which no search of single faults finds.
void shipping(sim::Run& run) {
  bool has_original = true;
  bool has_copy = true;
  for (int order = 0; order < 5; ++order) {
    if (run.fault("loses the original")) has_original = false;
    if (run.fault("loses the copy")) has_copy = false;
    (void)run.fault("harmless");
  }
  run.expect(has_original || has_copy, "order.lost");
}

void sending(sim::Run& run) {
  run.cluster().create_topic("orders");
  sim::Producer shop(run);
  const wavetank::TimePoint before = run.cluster().now();
  run.expect(shop.send("orders", "order 1").has_value(), "order.refused");
  run.expect(run.cluster().now() - before < std::chrono::seconds(1), "order.late");
}

}  // namespace

TEST_CASE("A failing list of faults shrinks to the earliest faults that matter") {
  sim::Campaign campaign;
  campaign.cluster.brokers = 1;
  campaign.explain = false;
  std::vector<sim::Fault> candidates = campaign.faults(shipping);
  REQUIRE(candidates.size() == 6);
  std::erase_if(candidates, [](const sim::Fault& fault) { return fault.nth == 1; });
  const rc::Gen<std::vector<sim::Fault>> lists = sim::fault_lists(candidates, 6);
  const auto fails = [&](const std::vector<sim::Fault>& faults) {
    CHECK(faults.size() <= 6);
    return !campaign.run_with(shipping, faults).ok();
  };
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    const rc::Shrinkable<std::vector<sim::Fault>> drawn = lists(rc::Random(seed), rc::kNominalSize);
    if (drawn.value().size() < 3 || !fails(drawn.value())) continue;
    const std::vector<sim::Fault> smallest = rc::shrinkable::findLocalMin(drawn, fails).first;
    CHECK(smallest.size() == 2);
    CHECK_THAT(rc::toString(smallest), Catch::Contains(R"({"loses the original #1"})") &&
                                           Catch::Contains(R"({"loses the copy #1"})"));
    return;
  }
  FAIL("No list had both faults.");
}

TEST_CASE("A chosen fault of the cluster strikes, and one that does not exist is rejected") {
  sim::Campaign campaign;
  campaign.explain = false;
  CHECK(campaign.run_with(sending, {}).ok());
  const sim::Result delayed = campaign.run_with(sending, {{"kafka.produce.appended", "delay", 1}});
  REQUIRE(delayed.failures.size() == 1);
  CHECK(delayed.failures[0].check == "order.late");
  CHECK_THROWS_AS(campaign.run_with(sending, {{"no.such.point", "delay", 1}}), wavetank::Error);
  CHECK_THROWS_AS(campaign.run_with(sending, {{"kafka.produce.appended", "delay", 0}}), wavetank::Error);
  CHECK_THROWS_WITH(campaign.faults([](sim::Run& run) { run.expect(false, "broken"); }),
                    Catch::Contains("fails without faults"));
}
