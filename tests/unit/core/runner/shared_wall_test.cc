// How a cluster follows a shared clock, and how it records the skipped time.

#include "harness/core/runner/wall_clock.h"
#include "harness/core/simulation/skipped_time.h"
#include "tests/catch.h"

namespace wt::harness {
namespace {

class ManualSharedWall final : public WallClock {
 public:
  std::int64_t monotonic_ns() override { return skipped_ns_; }
  TimeNs unix_ns() override { return kDefaultEpoch_ns + skipped_ns_; }
  bool is_shared() override { return true; }
  DurationNs skipped_ns() override { return skipped_ns_; }
  DurationNs move(DurationNs by_ns) override {
    skipped_ns_ += by_ns;
    return by_ns;
  }

 private:
  DurationNs skipped_ns_ = 0;
};

TEST_CASE("a flowing cluster follows a whole jump of a shared clock, and sleeps until its next event") {
  ManualSharedWall wall;
  Pacer pacer(ClockMode::flow, 2, wall, 0);
  wall.move(kMinute_ns);
  CHECK(pacer.target(0) == 2 * kMinute_ns);
  CHECK(to_ms(pacer.wall_until(3 * kMinute_ns)) == 30'000);
}

TEST_CASE("a cluster does not count its own move of a shared clock, but another cluster does") {
  ManualSharedWall wall;
  OwnWallClock own(wall);
  OwnWallClock other(wall);
  CHECK(own.move(kHour_ns) == kHour_ns);
  CHECK(own.monotonic_ns() == 0);
  CHECK(own.skipped_ns() == 0);
  CHECK(other.monotonic_ns() == kHour_ns);
  CHECK(other.skipped_ns() == kHour_ns);
}

TEST_CASE("only an exact note counts as skipped time") {
  CHECK(skipped_ms_in(R"({"skipped_ms":1500})") == 1500);
  CHECK(skipped_ms_in(skipped_time_note(7)) == 7);
  for (const char* const call :
       {R"({"skipped_ms":-1})", R"({"skipped_ms":5,"do":"reset"})", R"({"skipped_ms":)", "{}"})
    CHECK_FALSE(skipped_ms_in(call).has_value());
}

}  // namespace
}  // namespace wt::harness
