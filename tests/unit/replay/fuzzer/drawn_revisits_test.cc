// Seeds let a new client look at a reader's position after it has changed and a new leader has loaded it.
#include <algorithm>
#include <set>
#include <string>

#include "harness/replay/fuzzer/campaign.h"
#include "harness/replay/scenario/play.h"
#include "tests/catch.h"

namespace wt::harness::fuzzer::drawn_revisits_test {
namespace {

using clients::History;

// Returns the kinds of reader at which the last client of the revisit has seen a position.
std::set<std::string> revisited_readers(const History& history) {
  std::set<std::string> kinds;
  for (const History::Exchange& one : history.exchanges) {
    const auto tells = [&one](const std::string& field) {
      return one.response.contains(field) && !one.response.contains(field + "-1");
    };
    if (!one.request.contains("revisited-")) continue;
    if (one.api == "OffsetFetch" && tells(R"("committedOffset":)")) kinds.insert("group");
    if (one.api == "DescribeShareGroupOffsets" && tells(R"("startOffset":)")) kinds.insert("share group");
  }
  for (const History::Seek& seek : history.seeks) {
    const std::string& name = history.clients[seek.client].subscription->name;
    const auto is_of_successor = [&](const History::Delivery& one) {
      const History::Client& client = history.clients[one.client];
      return one.client > seek.client && client.name.starts_with("revisited-") &&
             client.subscription->name == name;
    };
    if (seek.confirmed != 0 && std::ranges::any_of(history.deliveries, is_of_successor))
      kinds.insert("subscription");
  }
  return kinds;
}

bool moves_leaders_in_revisit(const scenario::Scenario& plan) {
  const auto first = std::ranges::find_if(plan.steps, [](const scenario::Step& step) {
    return cluster::json::serialize(step.call).contains("revisited-");
  });
  return std::any_of(first, plan.steps.end(),
                     [](const scenario::Step& step) { return step.word() == "move_leaders"; });
}

TEST_CASE("seeds look at each kind of reader's position after a change and a new leader", "[long]") {
  std::set<std::string> missing{"group", "share group", "subscription"};
  for (std::uint64_t seed = 1; seed <= 300 && !missing.empty(); ++seed) {
    const scenario::Scenario plan = random_trial(seed).scenario;
    if (!moves_leaders_in_revisit(plan)) continue;
    History history;
    scenario::SimulatedStage stage(scenario::simulated_options(plan), history);
    CHECK(scenario::play(plan, stage, history, scenario::Story::left_out).check.empty());
    for (const std::string& kind : revisited_readers(history)) missing.erase(kind);
  }
  CHECK(missing == std::set<std::string>());
}

}  // namespace
}  // namespace wt::harness::fuzzer::drawn_revisits_test
