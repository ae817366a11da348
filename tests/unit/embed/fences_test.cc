// One case for each row of the table in docs/embed/fencing.md: what the client sees, and the incident.
#include <algorithm>

#include "tests/catch.h"
#include "wavetank/api.h"
#include "wavetank/campaign.h"

namespace fences_test {
namespace {

namespace sim = wavetank::sim;
using namespace std::chrono_literals;
using wavetank::Incident;
using wavetank::IncidentKind;
using wavetank::LogKind;

wavetank::Options with_orders(LogKind log_kind = LogKind::shared) {
  return {.clock = wavetank::Clock::virtual_time,
          .drive = wavetank::Drive::caller,
          .log_kind = log_kind,
          .topics = {{"orders", {}}}};
}

Incident only_fence(const wavetank::Cluster& tank, IncidentKind kind) {
  const wavetank::Incidents fences = tank.incidents(kind);
  INFO(tank.incidents());
  REQUIRE(fences.size() == 1);
  return fences[0];
}

bool has_responded(const wavetank::Cluster& tank, const std::string& api, const std::string& error) {
  return std::ranges::any_of(tank.requests(), [&](const wavetank::Request& request) {
    return request.api == api && request.error == error;
  });
}

}  // namespace

TEST_CASE("fences: the storage refuses the append of a replaced leader") {
  wavetank::Cluster tank(with_orders());
  tank.track_requests();
  const wavetank::Partition before = tank.partition("orders");
  tank.on("append.wal.durable").topic("orders").once().move_leader();
  tank.on("append.head.before").topic("orders").once().delay(100ms);

  CHECK(sim::Producer(tank).send("orders", "tea") == 0);

  CHECK(has_responded(tank, "Produce", "NOT_LEADER_OR_FOLLOWER"));
  CHECK(tank.records("orders").size() == 1);
  const Incident fence = only_fence(tank, IncidentKind::storage_fence);
  CHECK(fence.broker == before.leader);
  CHECK(fence.topic == "orders");
  CHECK(fence.partition == 0);
  CHECK(fence.epoch == before.leader_epoch);
  CHECK(fence.current_epoch == tank.partition("orders").leader_epoch);
}

TEST_CASE("fences: a leader refuses a consumer with an old leader epoch") {
  wavetank::Cluster tank(with_orders(GENERATE(LogKind::shared, LogKind::replicated)));
  sim::Producer shop(tank);
  sim::Consumer billing(tank, "billing", {"orders"});
  REQUIRE(shop.send("orders", "tea"));
  REQUIRE(billing.poll().size() == 1);
  const wavetank::Partition before = tank.partition("orders");
  tank.track_requests();
  tank.move_leader("orders");
  REQUIRE(shop.send("orders", "coffee"));

  CHECK(billing.poll().size() == 1);

  CHECK(has_responded(tank, "Fetch", "FENCED_LEADER_EPOCH"));
  const Incident fence = only_fence(tank, IncidentKind::leader_epoch_fence);
  CHECK(fence.client_id == billing.name());
  CHECK(fence.topic == "orders");
  CHECK(fence.partition == 0);
  CHECK(fence.api == "Fetch");
  CHECK(fence.error == "FENCED_LEADER_EPOCH");
  CHECK(fence.epoch == before.leader_epoch);
  CHECK(fence.current_epoch == tank.partition("orders").leader_epoch);
}

TEST_CASE("fences: a transactional producer is refused after its successor has started") {
  wavetank::Cluster tank(with_orders(GENERATE(LogKind::shared, LogKind::replicated)));
  sim::Producer zombie(tank, "shop");
  REQUIRE(zombie.begin());
  REQUIRE(zombie.send("orders", "tea"));
  const int epoch = tank.transaction("shop").epoch;
  const sim::Producer successor(tank, "shop");

  const bool commits = GENERATE(true, false);
  CHECK_FALSE((commits ? zombie.commit() : zombie.send("orders", "milk").has_value()));

  CHECK(zombie.error() == (commits ? "PRODUCER_FENCED" : "INVALID_PRODUCER_EPOCH"));
  CHECK(tank.records("orders").empty());
  const Incident fence = only_fence(tank, IncidentKind::producer_fence);
  CHECK(fence.client_id == zombie.name());
  CHECK(fence.transaction == "shop");
  CHECK(fence.api == (commits ? "EndTxn" : "Produce"));
  CHECK(fence.topic == (commits ? "" : "orders"));
  CHECK(fence.error == zombie.error());
  CHECK(fence.epoch == epoch);
  CHECK(fence.current_epoch == tank.transaction("shop").epoch);
}

TEST_CASE("fences: a member that the group has removed cannot commit") {
  wavetank::Cluster tank(with_orders(GENERATE(LogKind::shared, LogKind::replicated)));
  REQUIRE(sim::Producer(tank).send("orders", "tea"));
  sim::Consumer zombie(tank, "billing", {"orders"});
  REQUIRE(zombie.poll().size() == 1);
  tank.expire_member("billing", zombie.name());

  CHECK_FALSE(zombie.commit());

  CHECK(zombie.error() == "UNKNOWN_MEMBER_ID");
  CHECK(tank.group("billing").offset("orders", 0) == -1);
  const Incident fence = only_fence(tank, IncidentKind::generation_fence);
  CHECK(fence.client_id == zombie.name());
  CHECK(fence.group == "billing");
  CHECK(fence.api == "OffsetCommit");
  CHECK(fence.error == "UNKNOWN_MEMBER_ID");
  CHECK(fence.epoch == 1);
  CHECK(fence.current_epoch == 2);
}

TEST_CASE("fences: a static member is refused after another has joined with its instance id") {
  wavetank::Cluster tank(with_orders(GENERATE(LogKind::shared, LogKind::replicated)));
  REQUIRE(sim::Producer(tank).send("orders", "tea"));
  const wavetank::api::Client api(tank);
  const wavetank::api::KafkaConsumer worker{
      .group = "billing", .topics = {"orders"}, .instance_id = "worker"};
  api.add_client({.name = "zombie", .kafka_consumer = worker});
  REQUIRE(api.poll({.client = "zombie", .count = 1}).records.size() == 1);
  api.add_client({.name = "successor", .kafka_consumer = worker});
  REQUIRE(api.poll({.client = "successor", .count = 1}).records.size() == 1);

  CHECK_THAT(tank.execute(R"({"do":"commit","client":"zombie"})"),
             Catch::Contains(R"("code":"FENCED_INSTANCE_ID")"));

  CHECK(tank.group("billing").offset("orders", 0) == -1);
  const Incident fence = only_fence(tank, IncidentKind::static_member_fence);
  CHECK(fence.client_id == "zombie");
  CHECK(fence.group == "billing");
  CHECK(fence.error == "FENCED_INSTANCE_ID");
}

TEST_CASE("fences: a Pulsar producer loses its topic to its successor") {
  wavetank::Cluster tank(with_orders());
  sim::PulsarProducer zombie(tank, "orders", {.access_mode = "Exclusive"});
  REQUIRE(zombie.send("tea"));
  sim::PulsarProducer successor(tank, "orders", {.access_mode = "ExclusiveWithFencing"});

  CHECK_FALSE(zombie.send("milk"));

  CHECK(zombie.error() == "ProducerFenced");
  CHECK(tank.records("orders").size() == 1);
  const Incident fence = only_fence(tank, IncidentKind::pulsar_producer_fence);
  CHECK(fence.client_id == zombie.name());
  CHECK(fence.topic == "orders");
  CHECK(fence.broker == tank.partition("orders").leader);
  CHECK(fence.error == "ProducerFenced");
  CHECK(fence.epoch == 0);
  CHECK(fence.current_epoch == 1);
  CHECK(tank.warnings().empty());
}

}  // namespace fences_test
