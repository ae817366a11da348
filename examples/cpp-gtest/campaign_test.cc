#include <wavetank/campaign.h>
#include <wavetank/gtest.h>

#include "shop.h"

namespace sim = wavetank::sim;

static void bills_a_paid_order(sim::Run& run) {
  run.cluster().create_topic("orders");
  run.cluster().create_topic("payments");
  try {
    Shop shop(run.cluster().client_config());
    shop.order("tea");
    shop.pay("tea");
  } catch (const std::runtime_error&) {
    return;  // The customer has seen the failure.
  }
  run.heal();
  EXPECT_EQ(Billing(run.cluster().client_config()).next_order(), "tea");
}

TEST(Campaign, APaidOrderIsBilledUnderEachFault) {
  const sim::Result result = sim::Campaign().run(bills_a_paid_order);
  EXPECT_TRUE(result.ok()) << result.report();
}
