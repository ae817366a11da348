// Most of these tests fail on purpose. test_frameworks.py runs each and reads its output.
#include <wavetank/gtest.h>
#include <wavetank/rapidcheck.h>

#include "shop.h"

WAVETANK_SCENARIOS("scenarios");
WAVETANK_SCENARIOS("missing");

namespace {

void expects(sim::Run& run) {
  EXPECT_EQ(stored_orders(run), 3);
}
void asserts(sim::Run& run) {
  ASSERT_EQ(stored_orders(run), 3);
}
void rapidly_asserts(sim::Run& run) {
  RC_ASSERT(stored_orders(run) == 3);
}

void check_property(void (*program)(sim::Run&)) {
  const sim::Campaign campaign;
  const auto lists = sim::fault_lists(campaign.faults(program));
  EXPECT_TRUE(rc::check([&] { RC_ASSERT(campaign.run_with(program, *lists).ok()); }));
}

TEST(Shop, reported) {
  const sim::Result result = sim::Campaign().run(expects);
  EXPECT_TRUE(result.ok()) << result.report();
}
TEST(Shop, unreported) {
  EXPECT_TRUE(sim::Campaign().run(asserts).ok());
}
TEST(Shop, ignored) {
  static_cast<void>(sim::Campaign().run(expects));
}
TEST(Shop, printed) {
  const sim::Result result = sim::Campaign().run(expects);
  if (!result.ok()) std::cout << result.report();
}
TEST(Shop, hidden) {
  const auto fails_twice = [](sim::Run& run) {
    try {
      run.expect(false, "earlier");
    } catch (...) {
      ADD_FAILURE() << "the later failure";
    }
  };
  EXPECT_FALSE(sim::Campaign().run_with(fails_twice, {}).ok());
}
TEST(Shop, in_job) {
  run_with_jobs([](bool is_in_test) { EXPECT_TRUE(is_in_test); });
}
TEST(Shop, shrunk) {
  check_property(expects);
}
TEST(Shop, rapid) {
  EXPECT_TRUE(sim::Campaign().run(rapidly_asserts).ok());
}
TEST(Shop, rapid_shrunk) {
  check_property(rapidly_asserts);
}

TEST(Shop, expected) {
  const sim::Result result = sim::Campaign().run(rapidly_asserts);
  ASSERT_FALSE(result.ok());
  EXPECT_GT(result.failures.at(0).times, 1U);
  EXPECT_EQ(sim::Campaign().run([](sim::Run&) { throw 1; }).failures.at(0).check, "exception");
  EXPECT_TRUE(rc::check([](bool is_wanted) {
    RC_ASSERT(sim::Campaign().run_with([is_wanted](sim::Run&) { RC_PRE(is_wanted); }, {}).ok());
  }));
}

TEST(Shop, passes) {
  EXPECT_THROW(wavetank::Cluster().crash(99), wavetank::Error);
  EXPECT_GT(leader_in_a_destroyed_cluster(), 0);
}
TEST(Shop, running) {
  wavetank::Cluster cluster;
  cluster.create_topic("orders");
  EXPECT_EQ(cluster.partition("orders").leo, 1);
  EXPECT_EQ(cluster.partition("orders").leo, 2);
}
TEST(Shop, thrown) {
  wavetank::Cluster().crash(99);
}
TEST(Shop, destroyed) {
  EXPECT_EQ(leader_in_a_destroyed_cluster(), 0);
}

}  // namespace
