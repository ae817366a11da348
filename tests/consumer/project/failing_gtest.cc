// Three of these tests fail on purpose. run.cmake checks which timelines are printed below them.
#include <wavetank/gtest.h>

namespace {

wavetank::Options with_topic(const std::string& name) {
  wavetank::Options options;
  options.topics[name] = {};
  return options;
}

TEST(Timeline, IsNotShownBelowATestThatPasses) {
  const wavetank::Cluster sim(with_topic("passed"));
  EXPECT_TRUE(sim.records("passed").empty());
}

TEST(Timeline, IsShownOnceBelowTwoFailures) {
  const wavetank::Cluster sim(with_topic("asserted"));
  EXPECT_EQ(sim.records("asserted").size(), 1U);
  EXPECT_EQ(sim.records("asserted").size(), 2U);
}

TEST(Timeline, OutlivesAClusterThatAnExceptionDestroys) {
  wavetank::Cluster sim(with_topic("thrown"));
  sim.crash(99);
}

TEST(Timeline, IsKeptByATestThatExpectsAnException) {
  EXPECT_THROW(wavetank::Cluster(with_topic("expected")).crash(99), wavetank::Error);
}

TEST(Timeline, OfThatTestIsNotShownBelowTheNext) {
  ADD_FAILURE();
}

}  // namespace
