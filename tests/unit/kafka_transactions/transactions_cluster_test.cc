// Transactions through a whole cluster: what clients are told, and what readers of committed records get.

#include "tests/catch.h"
#include "tests/unit/kafka_transactions/transaction_sim.h"

namespace kafka_transactions_cluster_test {

using namespace wt;
using namespace wt::test;

namespace {

const ProducerIdentity kNobody;

FaultRule rule_for(const std::string& point, FaultAction action, const std::string& id = "x") {
  FaultRule rule;
  rule.point = point;
  rule.action = action;
  rule.transactional_id = id;
  rule.count = 1;
  return rule;
}

// As a client does: asks again while it is told to wait.
TransactionSim::Begun init_patiently(TransactionSim& sim, const std::string& id) {
  for (int i = 0; i < 100; ++i) {
    const auto begun = sim.init(id);
    if (begun.code == ErrorCode::kNone) return begun;
    sim.run(100 * kMillisecond_ns);
  }
  return {};
}

}  // namespace

TEST_CASE("the last stable offset follows markers, and readers are told of what was aborted") {
  TransactionSim sim;
  const auto first = sim.init("x").producer;
  const auto second = sim.init("y").producer;
  REQUIRE(sim.add("x", first) == ErrorCode::kNone);
  REQUIRE(sim.add("y", second) == ErrorCode::kNone);
  std::vector<std::int64_t> stable;
  const auto note = [&] { stable.push_back(sim.last_stable()); };
  CHECK(sim.produce("x", first, 0) == ErrorCode::kNone);
  note();
  CHECK(sim.produce("", kNobody, 0) == ErrorCode::kNone);
  note();
  CHECK(sim.produce("y", second, 0) == ErrorCode::kNone);
  note();
  CHECK(sim.end("y", second, true).code == ErrorCode::kNone);
  sim.cluster.kernel().run_ready();
  note();
  CHECK(sim.produce("", kNobody, 0) == ErrorCode::kNone);
  note();
  CHECK(sim.end("x", first, false).code == ErrorCode::kNone);
  sim.cluster.kernel().run_ready();
  note();
  CHECK(sim.produce("", kNobody, 0) == ErrorCode::kNone);
  note();
  CHECK(stable == std::vector<std::int64_t>{0, 0, 0, 0, 0, 6, 7});
  const auto read = sim.fetch_committed();
  REQUIRE(read.aborted_transactions->size() == 1);
  CHECK(read.aborted_transactions->at(0).producer_id == first.id);
  CHECK(read.aborted_transactions->at(0).first_offset == 0);
  CHECK(read.last_stable_offset == 7);
  CHECK(sim.finding() == "");
}

TEST_CASE("a transaction spans partitions of several brokers, and the next one begins at once") {
  TransactionSim sim;
  const auto producer = sim.init("x").producer;
  for (int round = 0; round < 3; ++round) {
    for (std::int32_t partition = 0; partition < 3; ++partition) {
      REQUIRE(sim.add("x", producer, partition) == ErrorCode::kNone);
      REQUIRE(sim.produce("x", producer, round, partition) == ErrorCode::kNone);
    }
    REQUIRE(sim.end("x", producer, round != 1).code == ErrorCode::kNone);
    sim.cluster.kernel().run_ready();
  }
  for (std::int32_t partition = 0; partition < 3; ++partition) CHECK(sim.last_stable(partition) == 6);
  CHECK(sim.finding() == "");
}

TEST_CASE(
    "version 2: the first records put their partition into the transaction, each end gives a new epoch") {
  TransactionSim sim;
  auto producer = sim.init("x").producer;
  for (int round = 0; round < 3; ++round) {
    REQUIRE(sim.produce("x", producer, 0, 0, kRaisingProduce) == ErrorCode::kNone);
    REQUIRE(sim.produce("x", producer, 1, 0, kRaisingProduce) == ErrorCode::kNone);
    const auto ended = sim.end("x", producer, true, kRaisingEnd);
    REQUIRE(ended.code == ErrorCode::kNone);
    CHECK(ended.producer == ProducerIdentity{producer.id, static_cast<std::int16_t>(round + 1)});
    sim.cluster.kernel().run_ready();
    CHECK(sim.produce("x", producer, 2, 0, kRaisingProduce) == ErrorCode::kInvalidProducerEpoch);
    producer = ended.producer;
  }
  CHECK(sim.last_stable() == 9);
  CHECK(sim.finding() == "");
}

TEST_CASE("E2: records for a partition that is not in the transaction are refused") {
  TransactionSim sim;
  const auto producer = sim.init("x").producer;
  REQUIRE(sim.add("x", producer, 1) == ErrorCode::kNone);
  CHECK(sim.produce("x", producer, 0, 0) == ErrorCode::kInvalidTxnState);
  CHECK(sim.produce("unknown", producer, 0, 0) == ErrorCode::kInvalidProducerIdMapping);
  CHECK(sim.cluster.partition("t", 0)->leo == 0);
}

TEST_CASE("E11: records that come after their transaction has ended do not open it again") {
  TransactionSim sim;
  const auto producer = sim.init("x").producer;
  REQUIRE(sim.add("x", producer) == ErrorCode::kNone);
  const auto held = sim.cluster.rules().add(rule_for("txn.verified", FaultAction::hold));
  REQUIRE(held.ok());
  formats::BatchOptions options;
  options.producer_id = producer.id;
  options.producer_epoch = producer.epoch;
  options.base_sequence = 0;
  options.transactional = true;
  kafka::ProduceRequest late = sim.produce_request("t", sim.batch("late", options));
  late.transactional_id = "x";
  auto connection = sim.connect(sim.leader("t"));
  sim.send(connection, 0, kClassicProduce, late);
  sim.cluster.kernel().run_ready();
  REQUIRE(sim.end("x", producer, false).code == ErrorCode::kNone);
  sim.cluster.kernel().run_ready();
  sim.cluster.rules().remove(*held);
  const auto answer = sim.receive_as<kafka::ProduceResponse>(connection, 0, kClassicProduce);
  REQUIRE(answer);
  CHECK(answer->responses.at(0).partition_responses.at(0).error_code == ErrorCode::kInvalidTxnState);
  CHECK(sim.last_stable() == sim.cluster.partition("t", 0)->hw);
}

TEST_CASE("a transaction that takes too long is aborted, and its producer is fenced") {
  TransactionSim sim;
  const auto producer = sim.init("x").producer;
  REQUIRE(sim.add("x", producer) == ErrorCode::kNone);
  REQUIRE(sim.produce("x", producer, 0) == ErrorCode::kNone);
  sim.run(59 * kSecond_ns);
  CHECK(sim.last_stable() == 0);
  sim.run(12 * kSecond_ns);
  CHECK(sim.last_stable() == 2);
  CHECK(sim.produce("x", producer, 1) == ErrorCode::kInvalidProducerEpoch);
  CHECK(sim.end("x", producer, true).code == ErrorCode::kProducerFenced);
}

TEST_CASE("an id that nobody uses is forgotten") {
  cluster::ClusterOptions options;
  options.group_configs["transactional.id.expiration.ms"] = 60'000;
  options.group_configs["transaction.remove.expired.transaction.cleanup.interval.ms"] = 10'000;
  TransactionSim sim(options);
  const auto producer = sim.init("x").producer;
  sim.run(71 * kSecond_ns);
  CHECK(sim.add("x", producer) == ErrorCode::kInvalidProducerIdMapping);
  CHECK(sim.init("x").producer.epoch == 0);
}

// The coordinator dies, or a partition's leader does: whoever comes next finishes what was decided.
TEST_CASE("a decided transaction ends, whatever dies on the way") {
  for (const char* point : {"txn.prepared", "txn.appended", "txn.answer.before", "txn.markers.call",
                            "txn.marker.received", "txn.marker.appended", "txn.completing"}) {
    INFO(point);
    TransactionSim sim;
    const auto producer = sim.init("x").producer;
    for (std::int32_t partition = 0; partition < 3; ++partition) {
      REQUIRE(sim.add("x", producer, partition) == ErrorCode::kNone);
      REQUIRE(sim.produce("x", producer, 0, partition) == ErrorCode::kNone);
    }
    const bool of_partition = std::string(point).starts_with("txn.marker.");
    FaultRule crash = rule_for(point, FaultAction::crash, of_partition ? "" : "x");
    const auto rule = sim.cluster.rules().add(crash);
    REQUIRE(rule.ok());
    ErrorCode code = ErrorCode::kUnknownServerError;
    for (int i = 0; i < 100 && code != ErrorCode::kNone; ++i) {
      sim.settle();
      code = sim.end("x", producer, true).code;
      if (code != ErrorCode::kNone) sim.run(100 * kMillisecond_ns);
    }
    CHECK(code == ErrorCode::kNone);
    CHECK(init_patiently(sim, "x").producer.id == producer.id);
    sim.run(kSecond_ns);
    const auto state = sim.cluster.rules().state(*rule);
    CHECK((!state || state->hits == 1));
    for (std::int32_t partition = 0; partition < 3; ++partition) {
      const auto view = sim.cluster.partition("t", partition);
      CHECK(view->lso == view->hw);
      CHECK(view->leo >= 2);
    }
    CHECK(sim.finding() == "");
  }
}

TEST_CASE("markers whose answer was lost are written again, and the transaction ends") {
  for (const kafka::Version version : {kClassicEnd, kRaisingEnd}) {
    TransactionSim sim;
    const auto producer = sim.init("x").producer;
    const kafka::Version produce = version == kRaisingEnd ? kRaisingProduce : kClassicProduce;
    if (version == kClassicEnd) REQUIRE(sim.add("x", producer) == ErrorCode::kNone);
    REQUIRE(sim.produce("x", producer, 0, 0, produce) == ErrorCode::kNone);
    REQUIRE(sim.cluster.rules().add(rule_for("txn.markers.call", FaultAction::lose_answer)).ok());
    REQUIRE(sim.end("x", producer, true, version).code == ErrorCode::kNone);
    sim.run(kMinute_ns);
    CHECK(sim.init("x").code == ErrorCode::kNone);
    CHECK(sim.cluster.partition("t", 0)->leo == 3);
    CHECK(sim.last_stable() == 3);
  }
}

}  // namespace kafka_transactions_cluster_test
