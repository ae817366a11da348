// The list of incidents, the errors of logged requests, and the typed calls for the diagnosis and `convert`.
#include <algorithm>
#include <array>
#include <filesystem>

#include "tests/catch.h"
#include "wavetank/api.h"
#include "wavetank/campaign.h"
#include "wavetank/scenario.h"

namespace incidents_test {
namespace {

namespace sim = wavetank::sim;
using namespace std::chrono_literals;
using wavetank::Incident;
using wavetank::IncidentKind;
using wavetank::Incidents;
using wavetank::LogKind;
using wt::test::stringify;

wavetank::Options frozen(LogKind log_kind = LogKind::shared) {
  return {.clock = wavetank::Clock::frozen, .log_kind = log_kind, .topics = {{"orders", {}}}};
}

wavetank::Options in_virtual_time(LogKind log_kind = LogKind::shared) {
  wavetank::Options options = frozen(log_kind);
  options.clock = wavetank::Clock::virtual_time;
  options.drive = wavetank::Drive::caller;
  return options;
}

void fence_a_zombie(wavetank::Cluster& tank) {
  sim::Producer zombie(tank, "shop");
  REQUIRE(zombie.begin());
  REQUIRE(zombie.send("orders", "tea"));
  const sim::Producer successor(tank, "shop");
  REQUIRE_FALSE(zombie.commit());
}

std::vector<Incident> with_error(const Incidents& incidents, const std::string& error) {
  std::vector<Incident> found = incidents.items;
  std::erase_if(found, [&error](const Incident& one) { return one.error != error; });
  return found;
}

bool has_fence(const wavetank::Cluster& tank) {
  return std::ranges::any_of(
      std::array{IncidentKind::storage_fence, IncidentKind::leader_epoch_fence, IncidentKind::producer_fence,
                 IncidentKind::generation_fence, IncidentKind::static_member_fence,
                 IncidentKind::pulsar_producer_fence},
      [&tank](IncidentKind kind) { return !tank.incidents(kind).empty(); });
}

}  // namespace

TEST_CASE("incidents: an injected error is a fault and a refusal, but no fence") {
  const auto [point, api, error] = GENERATE(table<std::string, std::string, std::string>({
      {"kafka.request.received", "EndTxn", "PRODUCER_FENCED"},
      {"kafka.request.answered", "EndTxn", "PRODUCER_FENCED"},
      {"kafka.produce.received", "Produce", "INVALID_PRODUCER_EPOCH"},
      {"kafka.produce.appended", "Produce", "INVALID_PRODUCER_EPOCH"},
      {"kafka.request.received", "Fetch", "FENCED_LEADER_EPOCH"},
      {"kafka.request.received", "OffsetCommit", "ILLEGAL_GENERATION"},
      {"kafka.request.answered", "OffsetCommit", "FENCED_INSTANCE_ID"},
  }));
  wavetank::Cluster tank(frozen());
  tank.write("orders", {"coffee"});
  tank.on(point).api(api).once().answer(error);
  sim::Consumer billing(tank, "billing", {"orders"});
  billing.poll();
  billing.commit();
  sim::Producer shop(tank, "shop");
  static_cast<void>(shop.begin() && shop.send("orders", "tea") && shop.commit());

  INFO(point << " " << tank.incidents());
  CHECK_FALSE(has_fence(tank));
  const Incidents faults = tank.incidents(IncidentKind::fault);
  REQUIRE(faults.size() == 1);
  CHECK(faults[0].point == point);
  CHECK(faults[0].action == "answer");
  CHECK(faults[0].api == api);
  CHECK(faults[0].error == error);
  const std::vector<Incident> refusals = with_error(tank.incidents(IncidentKind::refusal), error);
  REQUIRE(refusals.size() == 1);
  CHECK(refusals[0].api == api);
  CHECK(refusals[0].broker == faults[0].broker);
  CHECK(refusals[0].client_id == faults[0].client_id);
  CHECK(refusals[0].group == (api == "OffsetCommit" ? "billing" : ""));
  CHECK(refusals[0].transaction == (api == "EndTxn" ? "shop" : ""));
  CHECK(refusals[0].topic == (api == "Produce" || api == "Fetch" ? "orders" : ""));
}

TEST_CASE("incidents: the errors of two rules in one request are no fence") {
  const auto [fenced, other] = GENERATE(table<std::string, std::string>({{"a", "b"}, {"b", "a"}}));
  wavetank::Cluster tank({.brokers = 1, .clock = wavetank::Clock::frozen, .topics = {{"a", {}}, {"b", {}}}});
  tank.on("kafka.produce.received").topic(fenced).once().answer("INVALID_PRODUCER_EPOCH");
  tank.on("kafka.produce.received").topic(other).once().answer("NOT_ENOUGH_REPLICAS");
  const wavetank::api::Client api(tank);
  api.add_client({.name = "ops", .kafka_admin = wavetank::api::Nothing()});
  const std::string record = R"("partitionData":[{"records":{"values":["tea"]}}])";
  api.request(
      {.client = "ops",
       .api = "Produce",
       .version = 9,
       .broker = 1,
       .body = R"({"acks":-1,"topicData":[{"name":"a",)" + record + R"(},{"name":"b",)" + record + "}]}"});

  INFO(tank.incidents());
  CHECK(tank.incidents(IncidentKind::fault).size() == 2);
  CHECK(with_error(tank.incidents(IncidentKind::refusal, fenced), "INVALID_PRODUCER_EPOCH").size() == 1);
  CHECK_FALSE(has_fence(tank));
}

TEST_CASE("incidents: an injected error of Pulsar is no fence either, and an observing rule no fault") {
  wavetank::Cluster tank(frozen());
  tank.on("pulsar.command.received").observe();
  tank.on("pulsar.command.received").command("PRODUCER").once().answer("ProducerFenced");
  const sim::PulsarProducer shop(tank, "orders");

  INFO(tank.incidents());
  CHECK(shop.error() == "ProducerFenced");
  CHECK_FALSE(has_fence(tank));
  CHECK(tank.incidents(IncidentKind::fault).size() == 1);
  const std::vector<Incident> both = with_error(tank.incidents(std::nullopt, "orders"), "ProducerFenced");
  REQUIRE(both.size() == 2);
  CHECK(both[0].kind == IncidentKind::fault);
  CHECK(both[1].kind == IncidentKind::refusal);
  for (const Incident& one : both) CHECK(one.api == "PRODUCER");
}

TEST_CASE("incidents: an append to a topic that is deleted meanwhile is no fence") {
  wavetank::Cluster tank(in_virtual_time());
  sim::Producer shop(tank);
  REQUIRE(shop.send("orders", "tea"));
  const wavetank::Rule held = tank.on("append.head.before").topic("orders").once().hold();
  tank.execute(R"({"do":"send","client":")" + shop.name() + R"(","topic":"orders","value":["milk"]})");
  tank.advance(100ms);
  REQUIRE(held.hits() == 1);

  tank.delete_topic("orders");
  held.release();
  tank.advance(1s);

  CHECK(tank.incidents(IncidentKind::storage_fence).empty());
}

TEST_CASE("incidents: a Pulsar producer that a zombie evicts on its way back is not fenced") {
  wavetank::Cluster tank(in_virtual_time());
  sim::PulsarProducer zombie(tank, "orders", {.access_mode = "ExclusiveWithFencing"});
  REQUIRE(zombie.send("tea"));
  sim::PulsarProducer successor(tank, "orders", {.access_mode = "ExclusiveWithFencing"});

  CHECK_FALSE(zombie.send("milk"));
  CHECK(successor.send("coffee"));

  const Incidents fences = tank.incidents(IncidentKind::pulsar_producer_fence);
  REQUIRE_FALSE(fences.empty());
  for (const Incident& fence : fences.items) CHECK(fence.client_id == zombie.name());
}

TEST_CASE("incidents: an evicted shared producer gets no error of a fence") {
  wavetank::Cluster tank(in_virtual_time());
  sim::PulsarProducer shared(tank, "orders");
  REQUIRE(shared.send("tea"));
  const sim::PulsarProducer successor(tank, "orders", {.access_mode = "ExclusiveWithFencing"});

  const Incidents fences = tank.incidents(IncidentKind::pulsar_producer_fence);
  REQUIRE(fences.size() == 1);
  CHECK(fences[0].client_id == shared.name());
  CHECK(fences[0].error.empty());
}

TEST_CASE("incidents: a waiting Pulsar producer is fenced too") {
  wavetank::Cluster tank(in_virtual_time());
  const sim::PulsarProducer holder(tank, "orders", {.access_mode = "Exclusive"});
  tank.execute(
      R"({"do":"add_client","name":"waiter","pulsar_producer":{"topic":"orders","access_mode":"WaitForExclusive"}})");
  tank.advance(1s);
  const sim::PulsarProducer successor(tank, "orders", {.access_mode = "ExclusiveWithFencing"});

  const std::vector<Incident> fences =
      with_error(tank.incidents(IncidentKind::pulsar_producer_fence), "ProducerFenced");
  CHECK(std::ranges::count(fences, "waiter", &Incident::client_id) == 1);
}

TEST_CASE("incidents: each end of a Kafka transaction is listed once, whichever coordinator reads it") {
  wavetank::Cluster tank(in_virtual_time(GENERATE(LogKind::shared, LogKind::replicated)));
  sim::Producer shop(tank, "shop");
  for (const bool commits : {true, true, false}) {
    REQUIRE((shop.begin() && shop.send("orders", "tea")));
    REQUIRE((commits ? shop.commit() : shop.abort()));
  }
  tank.move_coordinator("transaction", "shop");
  REQUIRE((shop.begin() && shop.send("orders", "milk")));
  CHECK(tank.incidents(IncidentKind::transaction_commit).size() == 2);

  // This coordinator dies between writing its decision and reading it.
  const int dead = tank.transaction("shop").coordinator;
  tank.on("txn.appended").once().crash();
  REQUIRE(shop.commit());

  const Incidents commits = tank.incidents(IncidentKind::transaction_commit);
  REQUIRE(commits.size() == 3);
  CHECK(commits[2].transaction == "shop");
  CHECK(commits[2].broker != dead);
  CHECK(tank.incidents(IncidentKind::transaction_abort).size() == 1);
}

TEST_CASE("incidents: each end of a Pulsar transaction is listed once, whichever coordinator reads it") {
  wavetank::Cluster tank(in_virtual_time());
  sim::PulsarProducer shop(tank, "orders", {.transactional = true});
  REQUIRE((shop.begin() && shop.send("tea") && shop.abort()));
  REQUIRE((shop.begin() && shop.send("milk")));
  tank.on(GENERATE("pulsar.txn.appended", "pulsar.txn.completing")).once().crash();
  static_cast<void>(shop.commit());
  REQUIRE(tank.wait_until(
      [](const wavetank::View& view) { return !view.incidents(IncidentKind::transaction_commit).empty(); },
      1min));
  tank.advance(1min);
  tank.move_leaders();
  tank.advance(1min);

  const Incidents commits = tank.incidents(IncidentKind::transaction_commit);
  const Incidents aborts = tank.incidents(IncidentKind::transaction_abort);
  REQUIRE(commits.size() == 1);
  REQUIRE(aborts.size() == 1);
  CHECK(commits[0].transaction != aborts[0].transaction);
  CHECK(commits[0].broker > 0);
  CHECK(tank.incidents(IncidentKind::transaction_commit, "orders").size() == 1);
  CHECK(tank.incidents(IncidentKind::transaction_abort, "orders").size() == 1);
}

TEST_CASE("incidents: a zombie's fence and abort are under the topics that it has written to") {
  wavetank::Cluster tank(in_virtual_time(GENERATE(LogKind::shared, LogKind::replicated)));
  tank.create_topic("invoices");
  fence_a_zombie(tank);
  for (const IncidentKind kind : {IncidentKind::producer_fence, IncidentKind::transaction_abort}) {
    CHECK(tank.incidents(kind, "orders").size() == 1);
    CHECK(tank.incidents(kind, "invoices").empty());
  }
}

TEST_CASE("incidents: a failover of a replicated log is a change of the leader and a loss") {
  wavetank::Cluster tank(in_virtual_time(LogKind::replicated));
  sim::Producer shop(tank, {.acks = sim::ProducerOptions::Acks::leader});
  REQUIRE(shop.send("orders", "tea"));
  tank.advance(1s);
  CHECK(tank.incidents(std::nullopt, "orders").empty());
  tank.on("replica.fetch").topic("orders").hold();
  REQUIRE(shop.send("orders", "milk"));
  const wavetank::TimePoint crashed_at = tank.now();
  tank.crash_leader("orders");
  tank.remove_rules();
  REQUIRE(tank.wait_until(
      [](const wavetank::View& view) { return !view.incidents(IncidentKind::loss).empty(); }));

  const Incidents changes = tank.incidents(IncidentKind::leader_change, "orders");
  REQUIRE(changes.size() == 1);
  CHECK(changes[0].broker == tank.partition("orders").leader);
  CHECK(changes[0].time >= crashed_at);
  const Incidents losses = tank.incidents(IncidentKind::loss, "orders");
  REQUIRE(losses.size() == 1);
  for (const Incident& one : {changes[0], losses[0]}) {
    CHECK(one.partition == 0);
    CHECK(one.epoch == 0);
    CHECK(one.current_epoch == 1);
  }
}

TEST_CASE("incidents: a lost object of the shared storage is a loss") {
  wavetank::Cluster tank(in_virtual_time());
  tank.write("orders", {"tea"});
  wavetank::api::Client(tank).damage({.topic = "orders", .what = "object_lost", .offset = 0});
  tank.crash_leader("orders");
  tank.advance(1min);
  CHECK(tank.incidents(IncidentKind::loss, "orders").size() == 1);
}

TEST_CASE("incidents: repeats share an entry, a flood cuts only its own kind, and reset empties the list") {
  wavetank::Cluster tank(in_virtual_time());
  fence_a_zombie(tank);
  const wavetank::api::Client api(tank);
  api.add_client({.name = "ops", .kafka_admin = wavetank::api::Nothing()});
  const auto ask_for_partitions = [&api](int count) {
    std::string partitions;
    for (int index = 1; index <= count; ++index)
      partitions += (index == 1 ? "" : ",") + (R"({"partitionIndex":)" + std::to_string(index) + "}");
    api.request(
        {.client = "ops",
         .api = "ListOffsets",
         .version = 7,
         .broker = 1,
         .body = R"({"replicaId":-1,"topics":[{"name":"orders","partitions":[)" + partitions + "]}]}"});
  };
  ask_for_partitions(1);
  tank.advance(1s);
  ask_for_partitions(1);
  const std::vector<Incident> repeated = with_error(tank.incidents(), "UNKNOWN_TOPIC_OR_PARTITION");
  REQUIRE(repeated.size() == 1);
  CHECK(repeated[0].count == 2);
  CHECK(repeated[0].last_time >= repeated[0].time + 1s);
  CHECK(tank.incidents().dropped == 0);
  const auto earlier = static_cast<std::int64_t>(tank.incidents(IncidentKind::refusal).size()) - 1;

  ask_for_partitions(10'200);
  CHECK_THROWS_WITH(tank.incidents(IncidentKind::refusal), Catch::Contains("would lack"));
  CHECK_THROWS_WITH(api.get_incidents(), Catch::Contains("would lack"));
  const auto refusals = api.get_incidents({.kind = "refusal", .partial = true});
  CHECK(refusals.incidents.size() == 10'000);
  CHECK(refusals.dropped == earlier + 200);
  CHECK(refusals.incidents.back().partition == 10'200);
  CHECK(tank.incidents(IncidentKind::producer_fence).size() == 1);
  CHECK(tank.incidents(IncidentKind::producer_fence).dropped == 0);

  sim::Producer open(tank, "bank");
  REQUIRE((open.begin() && open.send("orders", "milk")));
  tank.crash_leader("orders");
  tank.reset();
  CHECK(stringify(tank.incidents()) == "{items: []}");
}

TEST_CASE("incidents: the query has filters, and values are printed by their names") {
  wavetank::Cluster tank(frozen());
  fence_a_zombie(tank);
  const Incident fence = tank.incidents(IncidentKind::producer_fence)[0];
  const wavetank::api::Client api(tank);
  const auto listed = api.get_incidents({.kind = "producer_fence", .client_id = fence.client_id}).incidents;
  REQUIRE(listed.size() == 1);
  CHECK(listed[0].time_ns == fence.time.time_since_epoch().count());
  CHECK(listed[0].current_epoch == fence.current_epoch);
  CHECK_THROWS_WITH(api.get_incidents({.client_id = "nobody"}), Catch::Contains("never seen a client"));
  CHECK_THROWS_AS(api.get_incidents({.kind = "fence"}), wavetank::Error);
  CHECK_THROWS_AS(tank.incidents(static_cast<IncidentKind>(99)), wavetank::Error);

  CHECK(stringify(fence.kind) == "producer_fence");
  CHECK_THAT(stringify(fence), Catch::StartsWith("{kind: producer_fence, broker: "));
  CHECK_THAT(stringify(tank.incidents()), Catch::Contains(R"(api: "EndTxn", error: "PRODUCER_FENCED")"));
}

TEST_CASE("incidents: each run of a campaign has its own") {
  const auto program = [](sim::Run& run) {
    run.cluster().create_topic("orders");
    sim::Producer(run).send("orders", "tea");
    run.expect(run.cluster().incidents(IncidentKind::fault, "orders").empty(), "struck");
  };
  const sim::Campaign campaign{.explain = false, .print_progress = false};
  const sim::Result struck = campaign.run_with(program, {{"kafka.produce.appended", "close"}});
  REQUIRE(struck.failures.size() == 1);
  CHECK(struck.failures[0].check == "struck");
  CHECK(campaign.run_with(program, {}).ok());
}

TEST_CASE("a logged request has the error of the response that has left") {
  wavetank::Cluster tank(frozen());
  sim::Producer shop(tank);
  REQUIRE(shop.send("orders", "tea"));
  tank.clear_requests();
  tank.on("kafka.request.received").api("Produce").answers({"NOT_ENOUGH_REPLICAS", "close"});
  REQUIRE(shop.send("orders", "milk"));

  std::vector<wavetank::Request> produces = tank.requests();
  std::erase_if(produces, [](const wavetank::Request& request) { return request.api != "Produce"; });
  REQUIRE(produces.size() == 3);
  CHECK(produces[0].error_code == 19);
  CHECK(produces[0].error == "NOT_ENOUGH_REPLICAS");
  CHECK_FALSE(produces[1].error_code.has_value());
  CHECK(produces[2].error_code == 0);
  CHECK(produces[2].error.empty());
}

TEST_CASE("the diagnosis has a typed call") {
  wavetank::Cluster tank(frozen());
  CHECK(tank.diagnosis().empty());
  fence_a_zombie(tank);
  sim::Producer bank(tank, "bank");
  REQUIRE((bank.begin() && bank.send("orders", "milk")));

  const std::vector<wavetank::Trouble> troubles = tank.diagnosis();
  REQUIRE(troubles.size() >= 2);
  CHECK(troubles.front().kind == wavetank::TroubleKind::fenced);
  CHECK(troubles.back().kind == wavetank::TroubleKind::lso);
  CHECK(troubles.back().partitions == std::vector<std::string>{"orders-0"});
  CHECK_THAT(stringify(troubles.back()), Catch::StartsWith("lso: "));

  wavetank::Options without = frozen();
  without.timeline = false;
  CHECK_THROWS_AS(wavetank::Cluster(without).diagnosis(), wavetank::Error);
}

TEST_CASE("convert_recording makes a scenario that run_scenario runs") {
  wavetank::Cluster tank(frozen());
  fence_a_zombie(tank);
  const std::string recording = tank.keep_recording("convert_recording");
  const std::string scenario = recording + ".textproto";

  const wavetank::ConversionResult converted = wavetank::convert_recording(recording, scenario);
  INFO(converted);
  CHECK(converted.ok());
  CHECK(wavetank::run_scenario(scenario).ok());

  const wavetank::ConversionResult unshrunk =
      wavetank::convert_recording(recording, scenario, {.shrink = "duplicate"});
  CHECK(unshrunk.exit_code == 1);
  CHECK_FALSE(unshrunk.ok());
  CHECK_THROWS_AS(wavetank::convert_recording(scenario, scenario + ".again"), wavetank::Error);
  CHECK_THROWS_AS(wavetank::convert_recording(recording + ".absent", scenario), wavetank::Error);
  for (const std::string& file : {recording, scenario}) std::filesystem::remove(file);
}

}  // namespace incidents_test
