// This property fails on purpose: a producer without idempotence stores a record twice when
// it retries. The test passes if RapidCheck finds that, and shrinks it to a case that
// replays.
#include "support.h"

static Program careless_shop(const std::vector<int>& orders) {
  return [=](sim::Run& run) {
    run.cluster().create_topic("orders");
    sim::Producer shop(run.named("shop"), {.idempotent = false});
    for (const int order : orders) shop.send("orders", std::to_string(order));
    run.heal();
    run.expect(run.records("orders").size() <= orders.size(), "order.duplicated");
  };
}

TEST_CASE("A duplicate shrinks to one order and one fault, and replays", "[campaign]") {
  const sim::Campaign campaign;
  const auto faults = sim::fault_lists(campaign.faults(careless_shop({1, 2, 3})));
  std::vector<int> smallest;
  sim::Failure failure;

  const bool holds = rc::check("No order is stored twice (this fails on purpose)", [&] {
    // In a pair, the input and the faults shrink in turns until neither can.
    const auto [chosen, orders] = *rc::gen::pair(faults, few(rc::gen::arbitrary<int>()));
    const sim::Result result = campaign.run_with(careless_shop(orders), chosen);
    if (result.ok()) return;
    smallest = orders;
    failure = result.failures.front();
    RC_FAIL(result.report());
  });

  REQUIRE_FALSE(holds);
  CHECK(failure.check == "order.duplicated");
  CHECK(smallest == std::vector{0});
  CHECK(failure.injected.size() == 1);
  CHECK(wavetank::replay_file(failure.recording).ok());
  CHECK_FALSE(campaign.run_with(careless_shop(smallest), failure.injected).ok());
}
