// A reset leaves no transaction of the last test in the way of the next one.
#include <string>

#include "sim/cluster/replication.h"
#include "tests/catch.h"
#include "tests/unit/kafka_transactions/transaction_sim.h"
#include "tests/unit/pulsar_transactions/transaction_sim.h"

namespace wt::cluster {
namespace {

// No time may pass, because the clock can be frozen.
void reset_cluster(test::KafkaSim& sim) {
  REQUIRE(sim.do_command(R"({"do":"reset"})") == R"({"ok":true})");
}

void crash_all(test::KafkaSim& sim) {
  for (const std::int32_t broker : sim.cluster.broker_ids()) sim.cluster.crash(broker);
}

void check_is_empty(test::KafkaSim& sim, const std::string& topic) {
  const PartitionView view = sim.cluster.partition(topic, 0).value();
  CHECK(view.log_start == view.leo);
  CHECK(view.lso == view.leo);
  CHECK(sim.finding().empty());
}

TEST_CASE("a reset aborts an open Kafka transaction with its offsets") {
  const bool crashes = GENERATE(false, true);
  ClusterOptions options;
  options.replicated = GENERATE(false, true);
  test::TransactionSim sim(options);
  const kafka::ProducerIdentity producer = sim.init("x").producer;
  const kafka::ProducerIdentity idle = sim.init("idle").producer;
  REQUIRE(sim.add("x", producer) == kafka::ErrorCode::kNone);
  REQUIRE(sim.produce("x", producer, 0) == kafka::ErrorCode::kNone);
  REQUIRE(sim.commit_offset("x", producer, 5) == kafka::ErrorCode::kNone);
  if (crashes) crash_all(sim);

  reset_cluster(sim);

  check_is_empty(sim, "t");
  CHECK(find_transaction(sim.cluster, "x").value().state == "CompleteAbort");
  CHECK(sim.stable_offset() == std::pair(kafka::ErrorCode::kNone, std::int64_t{-1}));
  CHECK(sim.end("x", producer, true).code == kafka::ErrorCode::kProducerFenced);
  CHECK(sim.add("idle", idle, 1) == kafka::ErrorCode::kNone);
  REQUIRE(sim.produce("", {}, 0) == kafka::ErrorCode::kNone);
  CHECK(sim.last_stable() == 3);
}

TEST_CASE("a reset aborts a hanging Kafka transaction, which no coordinator knows") {
  test::TransactionSim sim;
  const kafka::ProducerIdentity producer = sim.init("x").producer;
  sim.do_command(
      R"({"do":"set_configs","type":"broker","configs":{"transaction.partition.verification.enable":false}})");
  REQUIRE(sim.produce("x", producer, 0) == kafka::ErrorCode::kNone);
  REQUIRE(sim.last_stable() == 0);
  reset_cluster(sim);
  check_is_empty(sim, "t");
  REQUIRE(sim.produce("", {}, 0) == kafka::ErrorCode::kNone);
  CHECK(sim.last_stable() == 3);
}

TEST_CASE("a reset aborts the offsets of a hanging Kafka transaction, and keeps the committed ones") {
  ClusterOptions options;
  options.replicated = true;
  test::TransactionSim sim(options);
  const kafka::ProducerIdentity producer = sim.init("x").producer;
  REQUIRE(sim.commit_offset("x", producer, 5) == kafka::ErrorCode::kNone);
  REQUIRE(sim.end("x", producer, true).code == kafka::ErrorCode::kNone);
  sim.run(kSecond_ns);
  REQUIRE(sim.commit_offset("x", producer, 9) == kafka::ErrorCode::kNone);
  // Offsets are always verified, so they can hang only after the coordinator has lost its log.
  crash_all(sim);
  const Uuid lost = sim.cluster.image()->topic(kafka::kTransactionsTopic)->topic_id;
  for (const std::int32_t broker : sim.cluster.broker_ids()) {
    std::erase_if(sim.cluster.replication()->disk(broker).logs,
                  [&lost](const auto& log) { return log.first.first == lost; });
    sim.cluster.restart(broker);
  }
  sim.run(20 * kSecond_ns);
  REQUIRE(sim.finding() == "");
  REQUIRE_FALSE(find_transaction(sim.cluster, "x"));
  REQUIRE(sim.stable_offset().first == kafka::ErrorCode::kUnstableOffsetCommit);

  reset_cluster(sim);

  CHECK(sim.stable_offset() == std::pair(kafka::ErrorCode::kNone, std::int64_t{5}));
}

TEST_CASE("a reset aborts an open Pulsar transaction, and one that no coordinator knows") {
  const bool crashes = GENERATE(false, true);
  test::PulsarTransactionSim sim;
  sim.create_topic("orders");
  const pulsar::TxnId id = sim.begin().value();
  REQUIRE(!sim.add_partition(id, "orders"));
  REQUIRE(sim.write("orders", "open", id));
  REQUIRE(sim.write("orders", "stray", pulsar::TxnId{id.coordinator, id.sequence + 100}));
  if (crashes) crash_all(sim);

  reset_cluster(sim);

  check_is_empty(sim, "orders");
  CHECK(sim.state_of(id) == "ABORTED");
  REQUIRE(sim.write("orders", "next"));
  CHECK(sim.consume("orders", "s") == test::PulsarTransactionSim::Texts{"next"});
}

}  // namespace
}  // namespace wt::cluster
