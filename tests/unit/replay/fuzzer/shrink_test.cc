// A failing story is made small, whatever it is wrapped in.

#include "harness/replay/fuzzer/campaign.h"
#include "tests/catch.h"

namespace wt::harness::fuzzer {

TEST_CASE("what a failure does not need is left out", "[merge]") {
  // The transaction is never ended, and keeps its time for longer than anybody waits.
  const StatusOr<scenario::Scenario> story = scenario::parse_scenario(R"(
    cluster { seed: 5 brokers: 3 real_delays: true }
    step { create_topic { name: "orders" partitions: 2 } }
    step { create_topic { name: "bills" partitions: 1 } }
    step { add_client { name: "watch" kafka_consumer { isolation: "read_committed" } } }
    step { name: "polls" background: true run_program { client: "watch" rounds: 5 every_ms: 20 operation { poll { topic: "bills" } } } }
    step { add_client { name: "billing" kafka_producer { transactional_id: "t" transaction_timeout_ms: 900000 } } }
    step {
      name: "bills" background: true
      run_program {
        client: "billing" rounds: 3
        operation { begin_transaction {} }
        operation { send { topic: "bills" value: "%" value: "%" } }
      }
    }
    step { advance { ms: 100 } }
    step { move_leaders {} }
    step { advance { ms: 100 } }
    step { judge {} })");
  REQUIRE(story.ok());
  const std::string check = scenario::play(*story).check;
  const Shrunk shrunk = shrink(*story, check, 500);
  INFO(check << "\n" << scenario::to_text(shrunk.scenario));
  CHECK(scenario::play(shrunk.scenario).check == check);
  std::size_t steps = 0;
  for (const scenario::Step& step : shrunk.scenario.steps) steps += size_of(step);
  CHECK(steps <= 5);
}

TEST_CASE("a story is made small within the runs that are allowed, and not into one that is only slow") {
  // The first transaction ends by itself, later than a shrinker likes to wait.
  const StatusOr<scenario::Scenario> story = scenario::parse_scenario(R"(
    step { create_topic { name: "bills" } }
    step { add_client { name: "slow" kafka_producer { transactional_id: "s" transaction_timeout_ms: 200000 } } }
    step { begin_transaction { client: "slow" } }
    step { send { client: "slow" topic: "bills" value: "a" } }
    step { add_client { name: "stuck" kafka_producer { transactional_id: "t" transaction_timeout_ms: 900000 } } }
    step { begin_transaction { client: "stuck" } }
    step { send { client: "stuck" topic: "bills" value: "b" } }
    step { judge {} })");
  REQUIRE(story.ok());
  const Shrunk shrunk = shrink(*story, "liveness.partition", 20);
  CHECK(shrunk.runs <= 20);
  CHECK(shrunk.scenario.steps.size() == 5);
  CHECK(scenario::play(shrunk.scenario).check == "liveness.partition");
}

}  // namespace wt::harness::fuzzer
