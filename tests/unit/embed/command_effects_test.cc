// A command returns when its effect is there, or the effect has a wait.

#include "harness/core/control/routes.h"
#include "harness/core/control/state_waits.h"
#include "tests/catch.h"
#include "wavetank/cluster.h"

namespace wt::command_effects_test {

namespace {

bool broker_wait_ends(wavetank::Cluster& sim, const char* conditions) {
  const wt::harness::StateWait wait =
      wt::harness::plan_state_wait(wt::cluster::parse_answer(conditions)).state;
  return wt::harness::looks_like(wt::cluster::parse_answer(sim.query(wait.query)),
                                 wt::cluster::parse_answer(wait.expected));
}

}  // namespace

TEST_CASE("with real delays, stop and restart return when the broker is down or serves") {
  wavetank::Options options;
  options.real_delays = true;
  options.rate = 0.2;
  wavetank::Cluster sim(options);
  sim.stop(2);
  CHECK(broker_wait_ends(sim, R"({"broker":2,"status":"down"})"));
  sim.restart(2);
  CHECK(broker_wait_ends(sim, R"({"broker":2,"serving":true})"));

  sim.crash_controller();
  sim.restart(2);
  CHECK_FALSE(broker_wait_ends(sim, R"({"broker":2,"serving":true})"));
  CHECK(broker_wait_ends(sim, R"({"broker":1,"serving":true})"));
}

}  // namespace wt::command_effects_test
