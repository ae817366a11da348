// Seeds let the timers fire that delete state, and let a takeover follow each kind of command.
#include <absl/strings/str_split.h>

#include <map>
#include <set>
#include <string>

#include "harness/core/journal/json_access.h"
#include "harness/replay/fuzzer/campaign.h"
#include "sim/kafka/events.h"
#include "sim/pulsar/events.h"
#include "tests/catch.h"

namespace wt::harness::fuzzer::drawn_timers_test {
namespace {

// Collects the configs whose timers have deleted something.
struct FiredTimers final : Observer, TraceObserver {
  void on_offset_expiry(const events::OffsetExpiry&) override { configs.insert("offsets.retention.minutes"); }
  void on_cursor_move(const events::CursorMove& move) override {
    if (move.cause == events::CursorMove::Cause::time_to_live && move.to > 0)
      configs.insert("ttlDurationDefaultInSeconds");
    if (move.cause == events::CursorMove::Cause::inactivity)
      configs.insert("subscriptionExpirationTimeMinutes");
  }
  void on_append(const events::Append& event) override {
    const broker::Partition& leader = event.leader;
    if (event.entry.header.producer_id < 0 || event.entry.header.kind != formats::PayloadKind::kKafkaBatch)
      return;
    auto& known = producers[{leader.identity().topic_id, leader.identity().index}];
    for (const auto& [id, time_ns] : known) {
      if (leader.kernel().now() - time_ns > 30 * kSecond_ns && leader.producers().find(id) == nullptr)
        configs.insert("producer.id.expiration.check.interval.ms");
    }
    known[event.entry.header.producer_id] = leader.kernel().now();
  }
  void on_record(const TraceRecord& record) override {
    constexpr std::uint64_t kEvicted = hash_text("pulsar.subscription.evicted");
    constexpr std::uint64_t kInactive = hash_text("pulsar.topic.inactive");
    if (record.label->hash == kEvicted) configs.insert("backlogQuotaDefaultLimitSecond");
    if (record.label->hash == kInactive) configs.insert("brokerDeleteInactiveTopicsEnabled");
  }

  std::set<std::string> configs;
  std::map<std::pair<Uuid, std::int32_t>, std::map<std::int64_t, TimeNs>> producers;
};

std::set<std::string> timers_fired_in(const scenario::Scenario& plan) {
  clients::History history;
  FiredTimers fired;
  scenario::SimulatedStage stage(scenario::simulated_options(plan), history);
  const Observation observation(stage.cluster().kernel().observers(), fired);
  stage.cluster().kernel().trace().observe(&fired);
  CHECK(scenario::play(plan, stage, history, scenario::Story::left_out).check.empty());
  stage.cluster().kernel().trace().unobserve(&fired);
  // An id that has expired comes back with another producer id.
  std::map<std::string, std::int64_t> first_ids;
  for (const auto& [number, one] : history.epochs) {
    const std::string& id = history.clients[one.client].transactional_id;
    if (first_ids.try_emplace(id, one.producer_id).first->second != one.producer_id &&
        !json_access::member(plan.cluster, "group_configs")
             .as_object()
             .contains("wavetank.first.producer.epoch"))
      fired.configs.insert("transactional.id.expiration.ms");
  }
  return fired.configs;
}

TEST_CASE("some seed lets each timer fire that deletes state", "[long]") {
  const std::string config = GENERATE("offsets.retention.minutes", "transactional.id.expiration.ms",
                                      "producer.id.expiration.check.interval.ms",
                                      "subscriptionExpirationTimeMinutes", "ttlDurationDefaultInSeconds",
                                      "backlogQuotaDefaultLimitSecond", "brokerDeleteInactiveTopicsEnabled");
  CAPTURE(config);
  bool has_fired = false;
  for (std::uint64_t seed = 1; seed <= 2000 && !has_fired; ++seed) {
    const scenario::Scenario plan = random_trial(seed).scenario;
    has_fired = plan.cluster.at("broker_configs").as_object().contains(config) &&
                timers_fired_in(plan).contains(config);
  }
  CHECK(has_fired);
}

TEST_CASE("a takeover counts only after a confirmed command") {
  const auto takeovers_of = [](const std::string& steps) {
    return scenario::play(scenario::parse_scenario(R"(
      step { create_topic { name: "t" partitions: 1 } }
      step { write_records { topic: "t" record { value: "a" } } }
      step { add_client { name: "c" pulsar_consumer { topic: "t" subscription: "s" type: "Shared" } } })" +
                                                   steps + "step { judge {} }")
                              .value(),
                          scenario::Story::left_out)
        .takeovers;
  };
  const std::string seeks = "step { pulsar_command { client: 'c' command: 'SEEK' entry: 0 } }";
  const std::string moves = "step { move_leaders {} }";
  const std::string joins =
      "step { add_client { name: 'd' pulsar_consumer { topic: 't' subscription: 's' type: 'Shared' } } }";
  CHECK(takeovers_of(moves + joins + seeks).empty());
  CHECK(takeovers_of(seeks + moves) == std::set<std::string>{"seek leader"});
  CHECK(takeovers_of(seeks + joins) == std::set<std::string>{"seek client"});
}

TEST_CASE("seeds reach the takeovers after the usual commands", "[long]") {
  std::set<std::string> missing;
  for (const auto command :
       absl::StrSplit("seek acknowledge commit commit_transaction share_acknowledge", ' ')) {
    for (const char* const heir : {" client", " leader"}) missing.insert(std::string(command) + heir);
  }
  missing.insert({"delete_records leader", "compact_topic leader"});
  for (std::uint64_t seed = 1; seed <= 300 && !missing.empty(); ++seed) {
    for (const std::string& pair :
         scenario::play(random_trial(seed).scenario, scenario::Story::left_out).takeovers)
      missing.erase(pair);
  }
  CHECK(missing == std::set<std::string>());
}

}  // namespace
}  // namespace wt::harness::fuzzer::drawn_timers_test
