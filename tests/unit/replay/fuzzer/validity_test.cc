// Mutating and shrinking keep a scenario valid, and a sweep blames no correct workload.
#include "harness/replay/fuzzer/validity.h"

#include "harness/replay/fuzzer/guide.h"
#include "tests/catch.h"

namespace wt::harness::fuzzer {
namespace {

using Flaws = std::set<std::string>;

scenario::Scenario parsed(const std::string& text) {
  const StatusOr<scenario::Scenario> scenario = scenario::parse_scenario(text);
  INFO(message_of(scenario.status()));
  REQUIRE(scenario.ok());
  return *scenario;
}

constexpr const char* kBeginning = R"(
  step { create_topic { name: "t" partitions: 2 configs { key: "cleanup.policy" value: "compact" } } }
  step { add_client { name: "c" kafka_producer {} kafka_consumer {} } })";

TEST_CASE("a step has a flaw only if its scenario lacks what it needs") {
  struct Row {
    std::string cluster;
    std::string step;
    std::string flaw;
  };
  const std::string late = "add_rule { point: 'kafka.request.received' action: 'hold' }";
  const std::string old_transactions = "features { key: 'transaction.version' value: 1 }";
  const Row rows[] = {
      {"", "poll { client: 'c' topic: 't' partition: 1 }", ""},
      {"", "poll { client: 'c' topic: 't' partition: 2 }", "missing partition t-2"},
      {"", "run_program { client: 'c' operation { send { topic: 't' key: 'k' value: 'a' } } }", ""},
      {"", "run_program { client: 'c' operation { send { topic: 't' value: 'a' } } }", "missing key in t"},
      {"", "commit { client: 'd' }", "missing client-d"},
      {"bookies: 2", "crash_bookie { bookie: 2 lose_data: true }", ""},
      {"bookies: 2 ack_quorum: 1", "crash_bookie { bookie: 1 lose_data: true }",
       "loss of the only copy of an entry"},
      {"bookies: 2", "crash_bookie { bookie: 3 }", "missing bookie-3"},
      {"", "block { from: 'client-c' to: 'object-store' }", ""},
      {"", "block { from: 'broker-3' to: 'bookie-1' }", "missing bookie-1"},
      {"brokers: 2", "move_leader { topic: 't' to: 3 }", "missing broker-3"},
      {"controllers: 3", "pause_controller { controller: 3002 }", ""},
      {"", "pause_controller { controller: 3002 }", "missing controller-3002"},
      {"", late, ""},
      {old_transactions, late, "late EndTxn"},
  };
  for (const Row& row : rows) {
    INFO(row.step);
    scenario::Scenario scenario =
        parsed("cluster { " + row.cluster + " }" + kBeginning + "step { " + row.step + " }");
    CHECK(flaws_of(scenario) == (row.flaw.empty() ? Flaws() : Flaws{row.flaw}));
    erase_flawed_steps(scenario, {row.flaw});
    CHECK(scenario.steps.size() == 3);
    erase_flawed_steps(scenario);
    CHECK(scenario.steps.size() == (row.flaw.empty() ? 3 : 2));
  }
}

TEST_CASE("generated scenarios let a zombie return, and pass only because they allow it", "[long]") {
  for (std::uint64_t seed = 1; seed <= 3000; ++seed) {
    scenario::Scenario plan = random_trial(seed).scenario;
    const std::string text = to_text(plan);
    if (plan.cluster.contains("features") || text.find("UpdateFeatures") == std::string::npos ||
        text.find("transactional_id") == std::string::npos)
      continue;
    REQUIRE(scenario::play(plan).check.empty());
    plan.steps.back().call.erase("allow_zombie");
    if (scenario::play(plan).check == "history.zombie") return;
  }
  FAIL("No zombie has returned.");
}

TEST_CASE("the requests of an operator and earlier clients decide what is a flaw") {
  const auto flaws_with = [](const std::string& steps) { return flaws_of(parsed(kBeginning + steps)); };
  const std::string growth = R"(step { request {
      client: "c" api: "CreatePartitions" version: 3 body: '{"topics":[{"name":"t","count":3}]}' } })";
  const std::string send = "topic: 't' partition: 2 key: 'k' value: 'a'";
  CHECK(flaws_with(growth + "step { send { client: 'c' " + send + " } }").empty());
  CHECK(flaws_with(growth + "step { run_program { client: 'c' operation { send { " + send + " } } } }") ==
        Flaws{"missing partition t-2"});
  CHECK(flaws_with(growth +
                   "step { add_client { name: 'p' pulsar_consumer { topic: 't' subscription: 's' } } }") ==
        Flaws{"partition without a subscription in t"});
  CHECK(flaws_with(R"(
      step { add_rule { point: "kafka.request.received" action: "hold" } }
      step { request { client: "c" api: "UpdateFeatures" version: 1
                       body: '{"featureUpdates":[{"feature":"transaction.version","maxVersionLevel":1}]}' } })") ==
        Flaws{"late EndTxn"});
  CHECK(flaws_with(R"(
      step { add_client { name: "a" kafka_consumer { group: "g" protocol: "streams" topics: "t" } } }
      step { add_client { name: "b" kafka_consumer { group: "g" protocol: "streams" topics: "u" } } })") ==
        Flaws{"second topology of g"});
  CHECK(flaws_with(R"(
      step { add_client { name: "a" kafka_consumer { group: "g" topics: "t" } } }
      step { add_client { name: "b" kafka_consumer { group: "g" protocol: "streams" topics: "t" } } })") ==
        Flaws{"second protocol of g"});
  CHECK(flaws_with(R"(
      step { add_client { name: "a" kafka_consumer { group: "g" topics: "t" } } }
      step { poll { client: "a" topic: "t" partition: 1 } })") ==
        Flaws{"assigned partition of the member a"});
}

TEST_CASE("generated scenarios of both log kinds have streams groups, outages and an operator") {
  for (const Guide::Generator generate : {&random_trial, &replicated_trial}) {
    std::set<std::string> missing = {"protocol: \"streams\"", "remove_rules {",   "UpdateFeatures",
                                     "UnregisterBroker",      "CreatePartitions", "reset {"};
    if (generate == &random_trial) missing.insert("write_records {");
    for (std::uint64_t seed = 1; seed <= 400 && !missing.empty(); ++seed) {
      const std::string text = to_text(generate(seed).scenario);
      std::erase_if(missing,
                    [&text](const std::string& word) { return text.find(word) != std::string::npos; });
    }
    CHECK(missing == std::set<std::string>());
  }
}

TEST_CASE("a creation that may fail promises only the default count of partitions") {
  const auto flaws_after = [](const std::string& creation) {
    return flaws_of(parsed(kBeginning + creation + R"(
        step { run_program { client: "c" operation { send { topic: "u" partition: 1 value: "a" } } } })"));
  };
  CHECK(flaws_after("step { create_topic { name: 'u' partitions: 2 } }") == Flaws());
  CHECK(flaws_after("step { create_topic { name: 'u' partitions: 2 } may_fail: true }") ==
        Flaws{"missing partition u-1"});
}

TEST_CASE("a step of another scenario is fitted to the topics of this one") {
  const scenario::Scenario other = parsed("step { send { client: 'c' topic: 'u' partition: 3 value: 'a' } }");
  CHECK(to_text(fitted(other.steps.front(), parsed(kBeginning))) ==
        R"(step { send { client: "c" topic: "t" partition: 1 key: "apple" value: "a" } })");
}

TEST_CASE("generated scenarios and their mutations have no flaw and can be read again", "[merge]") {
  for (const Guide::Generator generate : {&random_trial, &replicated_trial}) {
    for (std::uint64_t seed = 1; seed <= 60; ++seed) {
      scenario::Scenario scenario = generate(seed).scenario;
      for (std::uint64_t change = 0; change < 4; ++change) {
        INFO("seed " << seed << " with " << change << " changes");
        REQUIRE(flaws_of(scenario) == Flaws());
        mutate(scenario, seed * 4 + change, generate);
      }
      parsed(to_text(scenario));
    }
  }
}

TEST_CASE("shrinking does not turn a failure into that of a missing partition") {
  // The poll waits forever because of the rule. It would also if the topic lost its second partition.
  const scenario::Scenario scenario = parsed(R"(
    step { create_topic { name: "t" partitions: 2 } }
    step { add_client { name: "c" kafka_consumer {} } }
    step { may_fail: true add_rule { point: "kafka.request.received" api: "Fetch" action: "hold" } }
    step { within_ms: 2000 poll { client: "c" topic: "t" partition: 1 } })");
  const Shrunk shrunk = shrink(scenario, "liveness.step", 60);
  CHECK(flaws_of(shrunk.scenario).empty());
  CHECK(scenario::play(parsed(to_text(shrunk.scenario))).check == "liveness.step");
}

TEST_CASE("a sweep over a correct workload finds nothing, and counts the runs that its fault has disrupted",
          "[long]") {
  const scenario::Scenario workload = parsed(R"(
    cluster {
      group_configs { key: "offsets.topic.num.partitions" value: 1 }
      group_configs { key: "transaction.state.log.num.partitions" value: 1 }
    }
    step { create_topic { name: "orders" partitions: 1 } }
    step { add_client { name: "shop" kafka_producer { transactional_id: "shop" } } }
    step { add_client { name: "mail" kafka_consumer { group: "mail" topics: "orders" isolation: "read_committed" } } }
    step { begin_transaction { client: "shop" } }
    step { send { client: "shop" topic: "orders" value: "a" } expect { base_offset: 0 } }
    step { commit_transaction { client: "shop" } }
    step { poll { client: "mail" count: 1 } expect { record { value: "a" } } }
    step { commit { client: "mail" } }
    step { judge {} }
    step { read_records { topic: "orders" } expect { record { value: "a" } } })");
  const StatusOr<Sweep> sweep = sweep_of(workload, 1);
  REQUIRE(sweep.ok());
  CampaignOptions options;
  options.count = sweep->faults.size();
  options.twice_every = options.count + 1;
  const Report report = run_campaign(
      [&](std::uint64_t number) { return with_disruption(workload, sweep->faults[number]); }, options);
  for (const Failure& failure : report.failures) FAIL_CHECK(failure.label << ": " << failure.problem);
  CHECK(report.disrupted > 0);
  CHECK(report.disrupted < options.count / 2);
}

}  // namespace
}  // namespace wt::harness::fuzzer
