#include <wavetank/catch2.h>
#include <wavetank/rapidcheck.h>

#include "shop.h"

namespace sim = wavetank::sim;

// The shop may fail under a fault, but it must never store an order without its payment.
static void sells(sim::Run& run) {
  run.cluster().create_topic("orders");
  run.cluster().create_topic("payments");
  std::size_t paid = 0;
  try {
    Shop shop(run.cluster().client_config());
    for (; paid < 2; ++paid) {
      shop.order("tea");
      shop.pay("tea");
    }
  } catch (
      const std::runtime_error&) {  // The last sale may have been committed all the same.
  }
  run.heal();
  const Shop successor(run.cluster().client_config());  // It ends an open transaction.
  run.expect(run.records("orders").size() >= paid, "sale.lost");
  run.expect(run.records("orders").size() == run.records("payments").size(), "sale.torn");
}

TEST_CASE("No fault tears a sale") {
  const sim::Campaign campaign;
  const auto faults = sim::fault_lists(campaign.faults(sells));
  CHECK(rc::check([&] {
    const sim::Result result = campaign.run_with(sells, *faults);
    if (!result.ok()) RC_FAIL(result.report());
  }));
}
