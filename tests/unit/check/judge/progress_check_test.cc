// The judge requires progress while a minority stays down. tests/defects has defects that only this finds.
#include <string>

#include "harness/check/judge/damage_watch.h"
#include "harness/replay/scenario/play.h"
#include "tests/catch.h"

namespace wt::harness::scenario::progress_check_test {
namespace {

Played played_without(const std::string& servers, const std::string& options, const std::string& steps = "") {
  const StatusOr<Scenario> parsed =
      parse_scenario("cluster { " + options + " } step { create_topic { name: 't' replicas: [1, 2, 3] } }" +
                     steps + "step { judge { keep_down { " + servers + " } } }");
  INFO(message_of(parsed.status()));
  REQUIRE(parsed.ok());
  return play(*parsed);
}

TEST_CASE("a cluster serves without one broker, one controller and one bookie") {
  const std::string how = GENERATE("", "silent: true");
  const Played played = played_without("broker: 1 controller: 3000 bookie: 1 " + how,
                                       "controllers: 3 bookies: 3 storage_profile: 'BOOKKEEPER_WAL_ONLY'");
  CHECK(played.problem == "");
  CHECK(played.not_judged.empty());
}

TEST_CASE("a failover that takes longer than the timeouts explain is a finding") {
  const std::string slow = "step { set_latency { from: 'broker-2' to: 'metadata-store' base_us: 4000000 } }";
  CHECK(played_without("broker: 1", "", slow).check == "liveness.leader");
}

TEST_CASE("a partition whose only replica stays down is named as not judged") {
  const Played played = played_without("broker: 1", GENERATE("", "log_kind: 'replicated'"),
                                       "step { create_topic { name: 'alone' replicas: [1] } }");
  CHECK(played.problem == "");
  REQUIRE(played.not_judged.size() == 1);
  CHECK(played.not_judged.front().find("for 'alone-0',") != std::string::npos);
}

TEST_CASE("a bookie that the quorums need does not stay down") {
  const Played played =
      played_without("bookie: 1", GENERATE("bookies: 3 write_quorum: 3", "bookies: 3 ack_quorum: 1"));
  CHECK(played.problem == "");
  CHECK(played.not_judged.size() == 1);
}

TEST_CASE("only a minority of existing servers can stay down") {
  CHECK(played_without("broker: [1, 2]", "").problem ==
        "Only a minority can stay down, and not 2 of 3 brokers.");
  CHECK(played_without("bookie: 1", "").problem == "The cluster has no bookie 1.");
}

TEST_CASE("a report of damage is a finding unless a step has caused it") {
  const Scenario steps = *parse_scenario(R"(
    step { create_topic { name: "t" partitions: 1 } }
    step { damage { topic: "t" what: "binding_lost" } }
    step { move_leader { topic: "t" } }
    step { judge {} })");
  clients::History history;
  SimulatedStage stage(steps.options, history);
  // This witness watches another cluster, and so misses the damage.
  clients::History other_history;
  SimulatedStage other(steps.options, other_history);
  const check::Witness elsewhere(other.cluster(), other_history);
  const DamageWatch unaware(stage.cluster(), elsewhere);
  CHECK(play(steps, stage, history).problem == "");
  CHECK(unaware.false_alarm().value() ==
        "A broker reports damage in t-0 that no step has caused: the binding of the partition is lost.");
}

}  // namespace
}  // namespace wt::harness::scenario::progress_check_test
