// A property over drawn faults finds the bug of each faulty twin, and none in the corrected one.
#include "tests/search/process/twins.h"

#include <iostream>

#include "tests/catch.h"
#include "tests/search/process/billing_check.h"
#include "wavetank/rapidcheck.h"

namespace {

using wavetank::sim::Fault;

class Property {
 public:
  Property(const twins::Twin& twin, bool faulty)
      : program_(twins::program(twin, faulty)),
        lists_(wavetank::sim::fault_lists(campaign_.faults(program_))) {}

  // Returns the shrunk failure, if RapidCheck finds one.
  std::optional<wavetank::sim::Failure> check(std::uint64_t seed, int cases) const {
    std::optional<wavetank::sim::Failure> found;
    const auto fails = [&](const std::vector<Fault>& faults) {
      const wavetank::sim::Result result = campaign_.run_with(program_, faults);
      if (!result.ok()) found = result.failures.front();
      return !result.ok();
    };
    // rc::check takes its seed only from the environment.
    rc::Random random(seed);
    for (int i = 0; i < cases && !found; ++i) {
      const rc::Shrinkable<std::vector<Fault>> drawn = lists_(random.split());
      if (fails(drawn.value())) rc::shrinkable::findLocalMin(drawn, fails);
    }
    return found;
  }

 private:
  const wavetank::sim::Campaign campaign_ = billing_check::small_campaign();
  const std::function<void(wavetank::sim::Run&)> program_;
  const rc::Gen<std::vector<Fault>> lists_;
};

int count_finds(const twins::Twin& twin, int seeds) {
  const Property property(twin, true);
  int finds = 0;
  for (int seed = 1; seed <= seeds; ++seed) {
    const std::optional<wavetank::sim::Failure> failure =
        property.check(static_cast<std::uint64_t>(seed), 100);
    if (!failure) continue;
    INFO(*failure);
    CHECK(failure->check == twin.broken_check);
    CHECK(failure->injected.size() <= 2);
    ++finds;
  }
  return finds;
}

void check_corrected(const twins::Twin& twin, int cases) {
  const std::optional<wavetank::sim::Failure> failure = Property(twin, false).check(1, cases);
  const std::string report = failure ? to_string(*failure) : "";
  INFO(report);
  CHECK(report.empty());
}

}  // namespace

TEST_CASE("the property tells each faulty twin from its correction", "[twins]") {
  for (const twins::Twin& twin : twins::kTwins) DYNAMIC_SECTION(twin.name) {
      CHECK(count_finds(twin, 1) == 1);
      check_corrected(twin, 30);
    }
}

TEST_CASE("at least 19 of 20 seeds find each bug", "[.][seeds]") {
  for (const twins::Twin& twin : twins::kTwins) DYNAMIC_SECTION(twin.name) {
      const int finds = count_finds(twin, 20);
      std::cout << twin.name << ": " << finds << " of 20 seeds" << std::endl;
      CHECK(finds >= 19);
    }
}

TEST_CASE("no corrected twin fails in a long search", "[.][corrected]") {
  for (const twins::Twin& twin : twins::kTwins) DYNAMIC_SECTION(twin.name) {
      check_corrected(twin, 300);
    }
}
