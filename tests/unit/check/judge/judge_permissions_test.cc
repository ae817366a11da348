// The judge excuses only the losses that a step or a config permits. Here the stage itself plays the defect.
#include <string>
#include <utility>

#include "harness/replay/scenario/play.h"
#include "tests/catch.h"
#include "tests/unit/check/judge/saboteur_stage.h"

namespace wt::harness::scenario {
namespace {

const std::string kSecretClearing = "clearing";
const std::string kSecretDeletion = "deletion";
const std::string kSecretElection = "election";

Task<void> clear_unasked(std::shared_ptr<broker::Partition> partition) {
  co_await partition->delete_before(-1);
}

Played play_sabotaged(const std::string& text, const std::string& command) {
  const StatusOr<Scenario> parsed = parse_scenario(text + " step { judge {} }");
  INFO(message_of(parsed.status()));
  REQUIRE(parsed.ok());
  clients::History history;
  SaboteurStage stage(*parsed, history, [&command](Stage& inner) {
    cluster::Cluster& cluster = inner.cluster();
    if (command == kSecretClearing) {
      broker::Broker& leader = *cluster.broker(cluster.partition("t", 0).value().leader);
      leader.process().spawn(clear_unasked(leader.find("t", 0).partition));
    }
    if (command == kSecretDeletion) cluster.delete_topic({{{"t", Uuid()}}}, [](const auto&) {});
    if (command != kSecretElection) return;
    controller::ElectLeaders election;
    election.type = controller::ElectionType::unclean;
    cluster.elect_leaders(election, [](const auto&) {});
  });
  return play(*parsed, stage, history);
}

void require_found_only_with(const std::string& command, const std::string& text, const std::string& phrase) {
  const Played honest = play_sabotaged(text, "");
  INFO(honest.problem);
  REQUIRE(honest.end == Played::End::good);
  const Played sabotaged = play_sabotaged(text, command);
  CHECK(sabotaged.check == "history.lost");
  CHECK_THAT(sabotaged.problem, Catch::Contains(phrase));
}

const std::string kSendsThree = R"(
  step { add_client { name: "p" kafka_producer {} } }
  step { send { client: "p" topic: "t" value: ["a", "b", "c"] } })";

TEST_CASE("the judge accepts a log start only as far as a step has deleted") {
  const std::string kind = GENERATE("shared", "replicated");
  const std::string begin = R"(cluster { log_kind: ")" + kind +
                            R"(" } step { create_topic { name: "t" partitions: 1 } })" + kSendsThree;
  const std::string end = R"(step { advance { ms: 7 } })";
  require_found_only_with(kSecretClearing, begin + end, "permits 'a'");
  require_found_only_with(kSecretClearing,
                          begin + R"(
    step { add_client { name: "admin" kafka_admin {} } }
    step { delete_records { client: "admin" topic: "t" offset: 2 } })" +
                              end,
                          "permits 'c'");
  for (const char* const clearing : {"reset {}", R"(clear_topic { topic: "t" })"}) {
    require_found_only_with(kSecretClearing,
                            begin + "step { " + clearing + R"( }
      step { send { client: "p" topic: "t" value: "d" } })" +
                                end,
                            "permits 'd'");
  }
}

TEST_CASE("the judge accepts the deletion of a record only once it is older than its retention") {
  const std::string begin = R"(
    step { create_topic { name: "t" partitions: 1 configs { key: "retention.ms" value: "60000" } } })" +
                            kSendsThree;
  // By the end of this run, retention has rightly taken everything.
  require_found_only_with(
      kSecretClearing, begin + "step { advance { ms: 7 } } step { advance { ms: 600000 } }", "permits 'a'");
  CHECK(play_sabotaged(begin + "step { advance { ms: 60001 } } step { advance { ms: 7 } }", kSecretClearing)
            .end == Played::End::good);
}

TEST_CASE("the judge accepts retention by size only for a log of that size") {
  const auto with_limit = [](const std::string& bytes) {
    return R"(step { create_topic { name: "t" partitions: 1 configs { key: "retention.bytes" value: ")" +
           bytes + R"(" } } })" + kSendsThree + "step { advance { ms: 7 } }";
  };
  require_found_only_with(kSecretClearing, with_limit("100000"), "permits 'a'");
  CHECK(play_sabotaged(with_limit("1"), kSecretClearing).end == Played::End::good);
}

TEST_CASE("the judge requires the records of a topic that was deleted and created again") {
  const std::string text = R"(step { create_topic { name: "t" partitions: 1 } })" + kSendsThree + R"(
    step { delete_topic { name: "t" } }
    step { create_topic { name: "t" partitions: 1 } }
    step { send { client: "p" topic: "t" value: "d" } }
    step { advance { ms: 7 } })";
  require_found_only_with(kSecretClearing, text, "permits 'd'");
  CHECK(play_sabotaged(text, "").gaps == std::set{Gap::changed_topic});
}

TEST_CASE("a refused request permits no later removal") {
  const std::string begin = R"(step { add_client { name: "admin" kafka_admin {} } })";
  const std::string creates = R"(step { create_topic { name: "t" partitions: 1 } })" + kSendsThree;
  const std::string end = "step { advance { ms: 7 } }";
  require_found_only_with(kSecretClearing,
                          begin + creates + R"(
    step { delete_records { client: "admin" topic: "t" offset: 9 } expect { error: "OFFSET_OUT_OF_RANGE" } })" +
                              end,
                          "permits 'a'");
  require_found_only_with(kSecretDeletion,
                          begin + R"(
    step { delete_topic { client: "admin" name: "t" } expect { error: "UNKNOWN_TOPIC_OR_PARTITION" } })" +
                              creates + end,
                          "no request and no policy");
}

TEST_CASE("a later request explains no earlier removal") {
  const std::string begin =
      R"(step { create_topic { name: "t" partitions: 1 } })" + kSendsThree + "step { advance { ms: 7 } }";
  require_found_only_with(kSecretDeletion, begin + "step { may_fail: true delete_topic { name: 't' } }",
                          "no request and no policy");
  for (const char* const later :
       {"clear_topic { topic: 't' }", "reset {}", "delete_topic { name: 't' }",
        "set_configs { type: 'topic' name: 't' configs { key: 'retention.ms' value: '0' } }"})
    require_found_only_with(kSecretClearing, begin + "step { " + later + " }", "permits 'a'");
}

TEST_CASE("the judge accepts the loss of an unclean election only if something permits that election") {
  const std::string text = R"(
    cluster { log_kind: "replicated" }
    step { create_topic { name: "t" partitions: 1 replicas: [1, 2] } }
    step { crash_broker { broker: 2 } })" +
                           kSendsThree + R"(
    step { crash_broker { broker: 1 } }
    step { restart_broker { broker: 2 } }
    step { advance { ms: 3000 } })";
  require_found_only_with(kSecretElection, text + "step { advance { ms: 7 } }",
                          "no config and no step permits");
  const Played permitted = play_sabotaged(text + R"(step { elect_leader { topic: "t" unclean: true } })", "");
  CHECK(permitted.end == Played::End::good);
  CHECK(permitted.gaps == std::set{Gap::lost_records});
}

}  // namespace
}  // namespace wt::harness::scenario
