// The diagnosis says nothing about a run without faults.
#include <set>
#include <string>

#include "absl/strings/str_replace.h"
#include "harness/core/journal/json_access.h"
#include "harness/core/timeline/timeline.h"
#include "harness/replay/fuzzer/campaign.h"
#include "tests/catch.h"

namespace wt::harness::healthy_runs_test {
namespace {

using json_access::text_at;

// Plans also make their clients rivals, let records expire, seek beyond the log, bring schemas that do not
// fit, and abort every transaction of a topic. The diagnosis rightly names all that, so it goes with the
// faults.
void pacify(cluster::json::object& call, const std::string& name) {
  constexpr int kPartitionsForAllMembers = 12;
  if (auto* const operations = call.if_contains("operations")) {
    auto& all = operations->as_array();
    all.erase(std::remove_if(all.begin(), all.end(),
                             [](const auto& one) { return one.as_object().contains("offset"); }),
              all.end());
  }
  for (const char* const kind : {"pulsar_producer", "pulsar_consumer"}) {
    if (auto* const client = call.if_contains(kind)) client->as_object().erase("schema");
  }
  if (text_at(call, "do") == "create_topic") {
    call["partitions"] = kPartitionsForAllMembers;
    call.erase("configs");
  }
  if (auto* const producer = call.if_contains("kafka_producer");
      producer && producer->as_object().contains("transactional_id"))
    producer->at("transactional_id") = name;
  if (auto* const member = call.if_contains("kafka_consumer");
      member && member->as_object().contains("instance_id"))
    member->at("instance_id") = name;
  if (auto* const producer = call.if_contains("pulsar_producer")) producer->as_object().erase("access_mode");
  if (auto* const consumer = call.if_contains("pulsar_consumer")) {
    consumer->as_object()["subscription"] = name;
    // It subscribes behind records, and the writes that would follow are gone with the other steps.
    if (name.starts_with("revisited-")) consumer->as_object().erase("initial_position");
  }
}

scenario::Scenario without_faults(scenario::Scenario plan) {
  const std::set<std::string> kept = {"create_topic", "add_client", "run_program", "advance", "judge"};
  std::erase_if(plan.steps, [&kept](const scenario::Step& step) { return !kept.contains(step.word()); });
  for (scenario::Step& step : plan.steps) pacify(step.call, text_at(step.call, "name"));
  plan.cluster.erase("start_stopped");
  // A producer that idles beyond a shortened expiration is rightly refused, and a short TTL loses messages.
  if (auto* const configs = plan.cluster.if_contains("broker_configs")) {
    for (const char* const name : {"transactional.id.expiration.ms", "ttlDurationDefaultInSeconds"})
      configs->as_object().erase(name);
  }
  // The judge does not let a group that transforms settle or catch up. So each member gets the time for a
  // heartbeat, and works once more at the end.
  for (const scenario::Step& step : std::vector(plan.steps)) {
    if (!step.call.contains("kafka_producer") || !step.call.contains("kafka_consumer")) continue;
    plan.steps.emplace_back().call = cluster::parse_answer(R"({"do":"advance","ms":5000})");
    scenario::Step& work = plan.steps.emplace_back();
    work.call =
        cluster::parse_answer(R"({"do":"run_program","rounds":3,"operations":[{"do":"begin_transaction"},)"
                              R"({"do":"transform","topic":"results"},{"do":"commit_transaction"}]})");
    work.call["client"] = step.call.at("name");
  }
  // The markers of the last commit follow its response.
  plan.steps.emplace_back().call = cluster::parse_answer(R"({"do":"advance","ms":100})");
  return plan;
}

}  // namespace

TEST_CASE("no plan of the fuzzer gets a sentence once its faults are left out", "[long]") {
  const std::uint64_t seed = GENERATE(range(1, 61));
  const fuzzer::Trial trial = seed % 4 == 0 ? fuzzer::replicated_trial(seed) : fuzzer::random_trial(seed);
  const StatusOr<scenario::Scenario> plan = scenario::parse_scenario(absl::StrReplaceAll(
      scenario::to_text(without_faults(trial.scenario)), {{"abort_transaction", "commit_transaction"}}));
  REQUIRE(plan.ok());
  clients::History history;
  scenario::SimulatedStage stage(scenario::simulated_options(*plan), history);
  Timeline timeline(stage.cluster(), {.most_events = 1});
  const scenario::Played played = scenario::play(*plan, stage, history, scenario::Story::left_out);
  INFO("seed " << seed << ": " << trial.label << " " << played.problem);
  REQUIRE(played.end == scenario::Played::End::good);
  std::vector<diagnosis::Trouble> troubles = timeline.all_troubles(diagnosis::kAtTheEnd);
  // The judge writes to topics of its own, and abandons their consumers.
  std::erase_if(troubles, [](const diagnosis::Trouble& one) {
    return !one.partitions.empty() && one.partitions.front().topic.starts_with("canary");
  });
  CHECK(diagnosis_text(troubles) == "");
}

}  // namespace wt::harness::healthy_runs_test
