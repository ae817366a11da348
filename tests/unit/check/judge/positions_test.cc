// The judge fails a reader's position that is lost or shifted without a cause, although no client has looked
// at it and later steps have replaced it. A test moves it in place of the step `advance { ms: 7 }`.
#include <absl/strings/str_join.h>
#include <absl/strings/str_replace.h>

#include "sim/controller/events.h"
#include "sim/kafka/groups/coordinator.h"
#include "sim/kafka/server/service.h"
#include "sim/kafka/share/leader.h"
#include "sim/pulsar/topics/topics.h"
#include "tests/catch.h"
#include "tests/unit/check/judge/saboteur_stage.h"

namespace wt::harness::scenario::positions_test {
namespace {

using clients::History;
using Sabotage = std::function<void(cluster::Cluster&, History&)>;

// Returns the failed check, or else what was not judged.
std::string verdict_of(const std::string& before, const Sabotage& sabotage, const std::string& after) {
  const StatusOr<Scenario> parsed =
      parse_scenario(before + " step { advance { ms: 7 } } " + after + " step { judge {} }");
  INFO(message_of(parsed.status()));
  REQUIRE(parsed.ok());
  History history;
  SaboteurStage stage(*parsed, history, [&](Stage& inner) {
    if (sabotage) sabotage(inner.cluster(), history);
  });
  const Played played = play(*parsed, stage, history);
  UNSCOPED_INFO(played.problem);
  // A request that moves a share group forwards makes it pass records.
  std::vector<std::string> notes(played.not_judged.begin(), played.not_judged.end());
  std::erase_if(notes, [](const std::string& note) {
    return note.ends_with("history.abandoned, because a raw AlterShareGroupOffsets was sent.");
  });
  return played.check.empty() ? played.problem + absl::StrJoin(notes, " ") : played.check;
}

void require_failure(const std::string& check, const std::string& before, const Sabotage& sabotage,
                     const std::string& after = "") {
  CAPTURE(before, after);
  CHECK(verdict_of(before, nullptr, after).empty());
  CHECK(verdict_of(before, sabotage, after) == check);
}

std::string request_to_group(const std::string& api, int version, const std::string& body) {
  return absl::StrCat("step { request { client: 'ops' api: '", api, "' version: ", version,
                      " group: 'g' body: '", body, "' } }");
}

Sabotage replace_in_response(const char* right, const char* wrong) {
  return [=](cluster::Cluster&, History& all) {
    REQUIRE(absl::StrReplaceAll({{right, wrong}}, &all.exchanges.back().response) == 1);
  };
}

std::string four_records(const std::string& options = "") {
  return "cluster { " + options + R"( }
    step { create_topic { name: "t" partitions: 1 } }
    step { add_client { name: "p" kafka_producer {} } }
    step { send { client: "p" topic: "t" value: ["a", "b", "c", "d"] batches: 4 } }
    step { add_client { name: "ops" kafka_admin {} } })";
}

constexpr const char* kMovesLeaders = "step { move_leaders {} } step { advance { ms: 1000 } }";
constexpr const char* kRemovesReader = "step { remove_client { client: 'c' } }";
constexpr const char* kTrimsLog = "step { delete_records { client: 'ops' topic: 't' offset: 4 } }";

// --- groups ---

// The offset -1 deletes it.
Sabotage set_group_offset(std::int64_t offset) {
  return [offset](cluster::Cluster& cluster, History&) {
    kafka::ErrorCode code = kafka::ErrorCode::kNone;
    kafka::OffsetStore& offsets =
        cluster.group_coordinator(cluster.group("g")->coordinator)->shard_of("g", code)->offsets();
    kafka::CommittedOffset changed = *offsets.find("g", "t", 0);
    changed.offset = offset;
    offset < 0 ? offsets.erase("g", "t", 0) : offsets.put("g", "t", 0, changed);
  };
}

std::string commits(int offset) {
  return absl::StrCat("step { seek { client: 'c' topic: 't' offset: ", offset,
                      " } } step { commit { client: 'c' } }");
}

std::string raw_commit(int offset) {
  return request_to_group(
      "OffsetCommit", 8,
      absl::StrCat(R"({"groupId":"g","topics":[{"name":"t","partitions":[{"committedOffset":)", offset,
                   "}]}]}"));
}

TEST_CASE("a group's offset that is lost or shifted counts whatever replaces it") {
  const std::string steps = four_records(GENERATE("", "log_kind: 'replicated'")) +
                            "step { add_client { name: 'c' kafka_consumer { group: 'g' } } }" + commits(1) +
                            commits(2);
  const std::int64_t wrong = GENERATE(-1, 1, 3);
  for (const std::string& later : {commits(4), std::string(kMovesLeaders), raw_commit(4),
                                   request_to_group("DeleteGroups", 2, R"({"groupsNames":["g"]})")})
    require_failure("history.offset", steps, set_group_offset(wrong), later);
}

TEST_CASE("the offsets of raw commits and raw fetches are judged") {
  const std::string steps = four_records() + raw_commit(3) + raw_commit(2) + kMovesLeaders;
  for (const std::int64_t wrong : {-1, 1, 3})
    require_failure("history.offset", steps, set_group_offset(wrong));
  for (const std::string& fetch :
       {request_to_group("OffsetFetch", 7, R"({"groupId":"g","topics":null})"),
        request_to_group("OffsetFetch", 9, R"({"groups":[{"groupId":"g","topics":null}]})")}) {
    for (const char* const wrong : {R"("committedOffset":-1)", R"("committedOffset":3)"})
      require_failure("history.offset", steps + fetch, replace_in_response(R"("committedOffset":2)", wrong),
                      raw_commit(3));
  }
}

TEST_CASE("a fetch that asks for no stable offset may lack that of a committed transaction") {
  const std::string steps = four_records() + raw_commit(1) + R"(
    step { add_client { name: "x" kafka_producer { transactional_id: "x" } } }
    step { begin_transaction { client: "x" } }
    step { send_offset { client: "x" group: "g" topic: "t" offset: 2 } }
    step { add_rule { point: "txn.markers.call" action: "hold" } }
    step { commit_transaction { client: "x" } })" +
                            request_to_group("OffsetFetch", 7, R"({"groupId":"g","topics":null})");
  const auto has_old_offset = [](cluster::Cluster&, History& all) {
    CHECK_THAT(all.exchanges.back().response, Catch::Contains(R"("committedOffset":1)"));
  };
  CHECK(verdict_of(steps, has_old_offset, "").empty());
}

TEST_CASE("a consumer outside a group may move it forwards and back") {
  const std::string reads = R"(
    step { add_client { name: "m" kafka_consumer { group: "g" topics: "t" } } }
    step { poll { client: "m" count: 1 } }
    step { commit { client: "m" } }
    step { leave { client: "m" } }
    step { remove_client { client: "m" } })";
  const std::string steps = four_records() +
                            "step { add_client { name: 'c' kafka_consumer { group: 'g' } } }" + commits(3) +
                            reads + commits(0) + reads;
  CHECK(verdict_of(steps, nullptr, "").empty());
}

// --- share groups ---

Task<void> call_share_coordinator(kafka::ShareCoordinator& coordinator,
                                  std::shared_ptr<const kafka::ShareStateCall> call) {
  co_await coordinator.ask(*call);
}

// The start -1 deletes the state.
Sabotage set_share_start(std::int64_t start) {
  return [start](cluster::Cluster& cluster, History&) {
    using Kind = kafka::ShareStateCall::Kind;
    const auto call = std::make_shared<kafka::ShareStateCall>();
    call->kind = start < 0 ? Kind::remove : Kind::reset;
    call->key = {"g", cluster.image()->topic("t")->topic_id, 0};
    call->state.start_offset = start;
    cluster.broker(1)->process().spawn(
        call_share_coordinator(cluster.kafka_service(1)->shares().coordinator(), call));
  };
}

std::string moves_share_group(int start) {
  return request_to_group(
      "AlterShareGroupOffsets", 0,
      absl::StrCat(R"({"groupId":"g","topics":[{"topicName":"t","partitions":[{"startOffset":)", start,
                   "}]}]}"));
}

constexpr const char* kShareMemberJoins =
    "step { add_client { name: 'd' kafka_share_consumer { group: 'g' topics: 't' } } }";
constexpr const char* kAcceptsTwoAndLeaves = R"(
  step { add_client { name: "c" kafka_share_consumer { group: "g" topics: "t" max_poll_records: 2 } } }
  step { poll { client: "c" count: 2 } }
  step { acknowledge { client: "c" } }
  step { leave { client: "c" } }
  step { remove_client { client: "c" } })";

TEST_CASE("a share group's start that is lost or shifted counts whatever replaces it") {
  const std::string records = four_records(GENERATE("", "log_kind: 'replicated'"));
  const std::string steps = records + GENERATE(as<std::string>(), kAcceptsTwoAndLeaves, moves_share_group(2),
                                               kAcceptsTwoAndLeaves + moves_share_group(1));
  for (const std::string& later : {std::string(), moves_share_group(3)}) {
    for (const std::int64_t wrong : {0, 9}) {
      CAPTURE(steps, later, wrong);
      CHECK(verdict_of(steps, set_share_start(wrong), later).starts_with("history."));
    }
    CHECK(verdict_of(steps, nullptr, later).empty());
  }
  CHECK(verdict_of(steps, set_share_start(-1), "").starts_with("history."));
}

TEST_CASE("a share group that was moved passes no record that its members have not got") {
  require_failure("history.position", four_records() + moves_share_group(1), set_share_start(3),
                  kShareMemberJoins);
}

TEST_CASE("no later step excuses a wrong description of a share group") {
  const std::string steps =
      four_records() + kAcceptsTwoAndLeaves +
      request_to_group("DescribeShareGroupOffsets", 1, R"({"groups":[{"groupId":"g","topics":null}]})");
  const char* const wrong = GENERATE(R"("startOffset":-1)", R"("startOffset":1)", R"("startOffset":9)");
  for (const std::string& later : {moves_share_group(1), moves_share_group(9), std::string(kShareMemberJoins),
                                   std::string("step { reset {} }")})
    require_failure("history.response", steps, replace_in_response(R"("startOffset":2)", wrong), later);
  CHECK(verdict_of(steps, replace_in_response(R"("startOffset":2)", wrong),
                   "step { delete_topic { name: 't' } }") == "history.response");
}

TEST_CASE("a share group need not deliver what was compacted away after an earlier judge had read it") {
  const std::string steps = R"(
    cluster { broker_configs { key: "log.cleaner.backoff.ms" value: "200" } }
    step { create_topic { name: "t" configs { key: "cleanup.policy" value: "compact" }
                          configs { key: "segment.ms" value: "100" } } }
    step { add_client { name: "p" kafka_producer {} } }
    step { send { client: "p" topic: "t" key: "pear" value: ["a", "b"] } }
    step { judge {} }
    step { advance { ms: 200 } }
    step { send { client: "p" topic: "t" key: "plum" value: "c" } }
    step { advance { ms: 1000 } })";
  CHECK(verdict_of(steps, nullptr, kShareMemberJoins).empty());
}

TEST_CASE("a share group need not have delivered a record that has taken a lost offset") {
  const std::string steps = R"(
    cluster { brokers: 1 log_kind: "replicated" }
    step { add_client { name: "x" kafka_producer { transactional_id: "x" } } }
    step { begin_transaction { client: "x" } }
    step { send { client: "x" topic: "t" value: "a" } }
    step { commit_transaction { client: "x" } }
    step { add_client { name: "c" kafka_share_consumer { group: "g" topics: "t" } } }
    step { poll { client: "c" count: 1 } }
    step { acknowledge { client: "c" } }
    step { advance { ms: 1000 } }
    step { remove_client { client: "c" } }
    step { wipe_disk { broker: 1 } }
    step { restart_broker { broker: 1 } }
    step { add_client { name: "p" kafka_producer {} } }
    step { send { client: "p" topic: "t" value: ["b", "c"] } })";
  CHECK_THAT(verdict_of(steps, nullptr, ""), Catch::StartsWith("The order of reads"));
}

// --- subscriptions ---

Task<void> remove_subscription(pulsar::TopicPtr topic) {
  const std::shared_ptr<pulsar::Subscription> subscription = topic->find("s");
  co_await topic->remove(subscription);
}

// The mark -1 deletes the subscription.
Sabotage set_cursor(std::int64_t mark) {
  return [mark](cluster::Cluster& cluster, History&) {
    const std::int32_t owner = cluster.partition("t", 0)->leader;
    const pulsar::TopicPtr topic =
        cluster.pulsar_topics(owner)->loaded(cluster.image()->topic("t")->topic_id, 0);
    if (mark < 0) return cluster.broker(owner)->process().spawn(remove_subscription(topic));
    topic->find("s")->cursor().reset(pulsar::AckState(mark));
    topic->find("s")->cursor().save();
  };
}

std::string subscribes(const std::string& name, const std::string& position) {
  return "step { add_client { name: '" + name +
         "' pulsar_consumer { topic: 't' subscription: 's' initial_position: '" + position + "' } } }";
}

TEST_CASE("a cursor that is lost or shifted counts whatever replaces it") {
  const std::string acknowledges = subscribes("c", "earliest") + R"(
    step { poll { client: "c" count: 2 } }
    step { acknowledge { client: "c" } })";
  const std::string seeks = "step { pulsar_command { client: 'c' command: 'SEEK' entry: 1 } }";
  const std::string begins_at_end =
      subscribes("c", "latest") + "step { send { client: 'p' topic: 't' value: ['e', 'f'] batches: 2 } }";
  const auto& [change, further] = GENERATE_COPY(
      table<std::string, std::int64_t>({{acknowledges, 3}, {acknowledges + seeks, 2}, {begins_at_end, 5}}));
  const std::string steps = four_records() + change + kRemovesReader + "step { advance { ms: 2000 } }";
  for (const std::int64_t wrong : {std::int64_t{-1}, std::int64_t{0}, further}) {
    CAPTURE(steps, wrong);
    for (const std::string& later :
         {std::string(kTrimsLog), subscribes("c", "latest") + seeks,
          subscribes("c", "latest") + "step { pulsar_command { client: 'c' command: 'UNSUBSCRIBE' } }"}) {
      CAPTURE(later);
      CHECK(verdict_of(steps, set_cursor(wrong), later).starts_with("history."));
      if (wrong == 0) CHECK(verdict_of(steps, nullptr, later).empty());
    }
  }
}

TEST_CASE("a confirmed seek must show in the stored cursor") {
  const std::string steps = four_records() + subscribes("c", "earliest") + R"(
    step { poll { client: "c" count: 4 } }
    step { acknowledge { client: "c" } }
    step { pulsar_command { client: "c" command: "SEEK" entry: 1 } })" +
                            kRemovesReader;
  require_failure("history.position", steps, set_cursor(4));
}

// --- the end of a run ---

TEST_CASE("a transaction that stays half ended is a stall although no client waits for it") {
  const Scenario parsed = parse_scenario(four_records() + R"(
    step { add_client { name: "x" kafka_producer { transactional_id: "x" } } }
    step { begin_transaction { client: "x" } }
    step { send { client: "x" topic: "t" value: "e" } }
    step { add_rule { point: "txn.completing" action: "delay" delay_ms: 100000 } }
    step { commit_transaction { client: "x" } }
    step { advance { ms: 1000 } }
    step { within_ms: 20000 judge {} })")
                              .value();
  CHECK(play(parsed).check == "liveness.transaction");
}

TEST_CASE("the judge reads the compacted copy in place of a consumer that did") {
  const Scenario parsed = parse_scenario(R"(
    step { create_topic { name: "t" partitions: 1 } }
    step { add_client { name: "p" pulsar_producer { topic: "t" } } }
    step { send { client: "p" key: "plum" value: "old" } }
    step { send { client: "p" key: "plum" value: "new" } }
    step { compact_topic { topic: "t" } }
    step { add_client { name: "c" pulsar_consumer { topic: "t" subscription: "s" read_compacted: true } } }
    step { remove_client { client: "c" } }
    step { judge {} })")
                              .value();
  History history;
  SimulatedStage stage(simulated_options(parsed), history);
  CHECK(play(parsed, stage, history).check.empty());
  REQUIRE(history.deliveries.size() == 1);
  CHECK(history.deliveries.front().value == "new");
}

// Returns the partitions in which the judge has committed a transaction of its own.
std::set<History::Place> canary_transactions_of(const std::string& steps) {
  const Scenario parsed = parse_scenario(steps).value();
  History history;
  SimulatedStage stage(simulated_options(parsed), history);
  const Played played = play(parsed, stage, history);
  INFO(played.problem);
  CHECK(played.check.empty());
  std::set<History::Place> places;
  for (const History::Write& write : history.writes) {
    if (write.key == "canary" && write.transaction != 0 &&
        history.transactions[write.transaction - 1].fate == clients::Fate::done)
      places.insert(write.place);
  }
  return places;
}

TEST_CASE("the judge commits a transaction in a partition that has lost its preferred leader or records") {
  CHECK(canary_transactions_of(R"(
    step { create_topic { name: "t" replicas: [2, 1, 3] } }
    step { judge { keep_down { broker: 2 } } })")
            .contains({"t", 0}));
  CHECK(canary_transactions_of(four_records("brokers: 1 log_kind: 'replicated'") + R"(
    step { add_client { name: "x" kafka_producer { transactional_id: "x" } } }
    step { begin_transaction { client: "x" } }
    step { send { client: "x" topic: "t" value: "e" } }
    step { commit_transaction { client: "x" } }
    step { wipe_disk { broker: 1 } }
    step { judge {} })")
            .contains({"t", 0}));
}

TEST_CASE("the judge first starts the brokers that must not be elected") {
  const Scenario parsed = parse_scenario(four_records("log_kind: 'replicated'") + R"(
    step { stop_broker { broker: 3 } }
    step { stop_broker { broker: 2 } }
    step { crash_broker { broker: 1 } }
    step { advance { ms: 20000 } }
    step { judge {} })")
                              .value();
  // It notes whether a broker has served while the only eligible one was down.
  struct Watch final : Observer {
    void on_metadata_commit(const events::MetadataCommit& event) override {
      if (event.now.is_active(2) && !event.before.is_active(2) && cluster->broker(1) == nullptr)
        has_tempted = true;
    }
    cluster::Cluster* cluster = nullptr;
    bool has_tempted = false;
  } watch;
  History history;
  SimulatedStage stage(simulated_options(parsed), history);
  watch.cluster = &stage.cluster();
  const wt::Observation observation(stage.cluster().kernel().observers(), watch);
  CHECK(play(parsed, stage, history).check.empty());
  CHECK(watch.has_tempted);
}

}  // namespace
}  // namespace wt::harness::scenario::positions_test
