// Four of these cases fail on purpose. run.cmake checks which timelines are printed below them.
#include <wavetank/catch2.h>

namespace {

wavetank::Options with_topic(const std::string& name) {
  wavetank::Options options;
  options.topics[name] = {};
  return options;
}

}  // namespace

TEST_CASE("no timeline is shown below a case that passes") {
  const wavetank::Cluster sim(with_topic("passed"));
  CHECK(sim.records("passed").empty());
}

TEST_CASE("one timeline is shown below two failures") {
  const wavetank::Cluster sim(with_topic("asserted"));
  CHECK(sim.records("asserted").size() == 1);
  REQUIRE(sim.records("asserted").size() == 2);
}

TEST_CASE("the timeline outlives a cluster that an exception destroys") {
  wavetank::Cluster sim(with_topic("thrown"));
  sim.crash(99);
}

TEST_CASE("a test that expects an exception keeps a timeline") {
  CHECK_THROWS_AS(wavetank::Cluster(with_topic("expected")).crash(99), wavetank::Error);
}

TEST_CASE("the timeline of that test is not shown below the next") {
  FAIL();
}

TEST_CASE("nor is it shown below the next section") {
  SECTION("expects an exception") {
    CHECK_THROWS_AS(wavetank::Cluster(with_topic("section")).crash(99), wavetank::Error);
  }
  SECTION("fails") {
    FAIL();
  }
}
