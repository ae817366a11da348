// Defects that transactional clients and brokers had in public, as they were reported: each is wrong again
// when its repair is taken out.

#include "sim/cluster/transactions.h"
#include "tests/catch.h"
#include "tests/unit/kafka_transactions/transaction_sim.h"

namespace scenarios_test {

using namespace wt;
using namespace wt::test;

namespace {

constexpr std::int16_t kLastEpoch = kafka::kMaxProducerEpoch - 1;

RuleId arm(TransactionSim& sim, const std::string& point, FaultAction action, std::int32_t partition = -1) {
  FaultRule rule;
  rule.point = point;
  rule.action = action;
  if (partition >= 0) rule.partition = partition;
  rule.count = 1;
  const auto id = sim.cluster.rules().add(rule);
  REQUIRE(id.ok());
  return *id;
}

cluster::ClusterOptions beginning_at(std::int16_t epoch) {
  cluster::ClusterOptions options;
  options.group_configs["wavetank.first.producer.epoch"] = epoch;
  return options;
}

TransactionSim::Begun end_patiently(TransactionSim& sim, const ProducerIdentity& producer, bool commit,
                                    kafka::Version version) {
  TransactionSim::Begun ended;
  for (int i = 0; i < 100; ++i) {
    ended = sim.end("x", producer, commit, version);
    if (!kafka::is_retriable(ended.code)) break;
    sim.run(100 * kMillisecond_ns);
  }
  return ended;
}

std::string state_of(TransactionSim& sim) {
  const auto view = cluster::find_transaction(sim.cluster, "x");
  return view ? view->state : "";
}

// The records of one transactional producer, as a request that is sent and not waited for.
kafka::ProduceRequest records(TransactionSim& sim, const ProducerIdentity& producer, std::int32_t sequence) {
  formats::BatchOptions options;
  options.producer_id = producer.id;
  options.producer_epoch = producer.epoch;
  options.base_sequence = sequence;
  options.transactional = true;
  kafka::ProduceRequest request = sim.produce_request("t", sim.batch("late", options));
  request.transactional_id = "x";
  return request;
}

ErrorCode code_of(TransactionSim& sim, KafkaSim::Connection& connection, kafka::Version version) {
  const auto answer = sim.receive_as<kafka::ProduceResponse>(connection, 0, version);
  return answer ? answer->responses.at(0).partition_responses.at(0).error_code
                : ErrorCode::kUnknownServerError;
}

}  // namespace

// KAFKA-17754
TEST_CASE("a late EndTxn commits half of the next transaction, and does nothing from version 2 on") {
  for (const kafka::Version version : {kClassicEnd, kRaisingEnd}) {
    TransactionSim sim;
    const bool raises = version == kRaisingEnd;
    const kafka::Version produce = raises ? kRaisingProduce : kClassicProduce;
    const auto first = sim.init("x").producer;
    if (!raises) REQUIRE(sim.add("x", first) == ErrorCode::kNone);
    REQUIRE(sim.produce("x", first, 0, 0, produce) == ErrorCode::kNone);
    const auto ended = sim.end("x", first, true, version);
    const auto next = raises ? ended.producer : first;
    sim.cluster.kernel().run_ready();
    if (!raises) REQUIRE(sim.add("x", next) == ErrorCode::kNone);
    REQUIRE(sim.produce("x", next, raises ? 0 : 1, 0, produce) == ErrorCode::kNone);
    CHECK(sim.end("x", first, true, version).code ==
          (raises ? ErrorCode::kProducerFenced : ErrorCode::kNone));
    sim.cluster.kernel().run_ready();
    CHECK(sim.last_stable() == (raises ? 2 : 4));
  }
}

// KAFKA-20310
TEST_CASE("a new producer id is not forgotten when the coordinator dies before the transaction is complete") {
  TransactionSim sim(beginning_at(kLastEpoch));
  const auto last = sim.init("x").producer;
  REQUIRE(last.epoch == kLastEpoch);
  REQUIRE(sim.produce("x", last, 0, 0, kRaisingProduce) == ErrorCode::kNone);
  arm(sim, "txn.markers.call", FaultAction::crash);
  const auto next = end_patiently(sim, last, true, kRaisingEnd);
  REQUIRE(next.code == ErrorCode::kNone);
  CHECK(next.producer.id != last.id);
  CHECK(next.producer.epoch == 0);
  sim.run(kSecond_ns);
  CHECK(state_of(sim) == "CompleteCommit");
  CHECK(sim.produce("x", next.producer, 0, 0, kRaisingProduce) == ErrorCode::kNone);
}

// KAFKA-20090
TEST_CASE("a transaction at the last epoch is timed out, and its producer goes on under a new id") {
  TransactionSim sim(beginning_at(kLastEpoch));
  const auto last = sim.init("x").producer;
  REQUIRE(sim.produce("x", last, 0, 0, kRaisingProduce) == ErrorCode::kNone);
  sim.run(71 * kSecond_ns);
  CHECK(sim.last_stable() == 2);
  const auto again = sim.end("x", last, false, kRaisingEnd);
  CHECK(again.code == ErrorCode::kNone);
  CHECK(again.producer.id != last.id);
  CHECK(sim.produce("x", again.producer, 0, 0, kRaisingProduce) == ErrorCode::kNone);
  CHECK(sim.end("x", again.producer, true, kRaisingEnd).code == ErrorCode::kNone);
}

// KAFKA-14884: the guard of the second transaction is none for the first one's records.
TEST_CASE("E12: a late batch does not come into the next transaction, although that was verified") {
  TransactionSim sim;
  const auto producer = sim.init("x").producer;
  REQUIRE(sim.add("x", producer) == ErrorCode::kNone);
  const RuleId held = arm(sim, "txn.verified", FaultAction::hold);
  auto late = sim.connect(sim.leader("t"));
  sim.send(late, 0, kClassicProduce, records(sim, producer, 0));
  sim.cluster.kernel().run_ready();
  REQUIRE(sim.end("x", producer, false).code == ErrorCode::kNone);
  sim.cluster.kernel().run_ready();
  REQUIRE(sim.add("x", producer) == ErrorCode::kNone);
  const RuleId second = arm(sim, "txn.verified", FaultAction::hold);
  auto next = sim.connect(sim.leader("t"));
  sim.send(next, 0, kClassicProduce, records(sim, producer, 0));
  sim.cluster.kernel().run_ready();
  sim.cluster.rules().remove(held);
  CHECK(code_of(sim, late, kClassicProduce) == ErrorCode::kInvalidTxnState);
  sim.cluster.rules().remove(second);
  CHECK(code_of(sim, next, kClassicProduce) == ErrorCode::kNone);
  REQUIRE(sim.end("x", producer, true).code == ErrorCode::kNone);
  sim.cluster.kernel().run_ready();
  CHECK(sim.last_stable() == 3);
}

// KAFKA-19690: clients recover from the one code and not from the other.
TEST_CASE("records of a fenced producer hear of their epoch, not of their missing guard") {
  TransactionSim sim;
  const auto producer = sim.init("x").producer;
  REQUIRE(sim.add("x", producer) == ErrorCode::kNone);
  const RuleId held = arm(sim, "txn.verified", FaultAction::hold);
  auto late = sim.connect(sim.leader("t"));
  sim.send(late, 0, kClassicProduce, records(sim, producer, 0));
  sim.cluster.kernel().run_ready();
  CHECK(sim.init("x").code == ErrorCode::kConcurrentTransactions);  // aborts, and raises the epoch
  sim.cluster.kernel().run_ready();
  sim.cluster.rules().remove(held);
  CHECK(code_of(sim, late, kClassicProduce) == ErrorCode::kInvalidProducerEpoch);
}

// KAFKA-16352, KAFKA-9777
TEST_CASE("a commit ends although a leader moves and a topic goes while markers are under way") {
  TransactionSim sim;
  sim.create_topic("gone");
  const auto producer = sim.init("x").producer;
  for (std::int32_t partition = 0; partition < 3; ++partition) {
    REQUIRE(sim.add("x", producer, partition) == ErrorCode::kNone);
    REQUIRE(sim.produce("x", producer, 0, partition) == ErrorCode::kNone);
  }
  REQUIRE(sim.add("x", producer, 0, "gone") == ErrorCode::kNone);
  const RuleId first = arm(sim, "txn.marker.received", FaultAction::hold, 1);
  REQUIRE(sim.end("x", producer, true).code == ErrorCode::kNone);
  sim.cluster.kernel().run_ready();
  CHECK(sim.init("x").code == ErrorCode::kConcurrentTransactions);
  sim.do_command(R"({"do":"move_leader","topic":"t","partition":1})");
  sim.do_command(R"({"do":"delete_topic","name":"gone"})");
  sim.cluster.rules().remove(first);
  sim.run(kSecond_ns);
  CHECK(state_of(sim) == "CompleteCommit");
  for (std::int32_t partition = 0; partition < 3; ++partition)
    CHECK(sim.last_stable(partition) == sim.cluster.partition("t", partition)->hw);
  CHECK(sim.init("x").code == ErrorCode::kNone);
}

// franz-go 581, redpanda 6423
TEST_CASE("offsets of a producer that died become stable, although both coordinators move meanwhile") {
  TransactionSim sim;
  const auto producer = sim.init("x").producer;
  REQUIRE(sim.commit_offset("x", producer, 5) == ErrorCode::kNone);
  REQUIRE(sim.end("x", producer, true).code == ErrorCode::kNone);
  sim.cluster.kernel().run_ready();
  REQUIRE(sim.commit_offset("x", producer, 9) == ErrorCode::kNone);
  CHECK(sim.stable_offset().first == ErrorCode::kUnstableOffsetCommit);
  arm(sim, "txn.markers.call", FaultAction::crash);
  sim.run(65 * kSecond_ns);
  sim.do_command(R"({"do":"move_coordinator","type":"group","key":"g"})");
  sim.run(20 * kSecond_ns);
  CHECK(sim.stable_offset() == std::pair(ErrorCode::kNone, std::int64_t{5}));
}

// redpanda 10097
TEST_CASE("a reader of committed records gets nothing that the leader has not taken in yet") {
  TransactionSim sim;
  const auto producer = sim.init("x").producer;
  REQUIRE(sim.add("x", producer) == ErrorCode::kNone);
  const RuleId held = arm(sim, "broker.derived.before", FaultAction::hold, 0);
  auto writing = sim.connect(sim.leader("t"));
  sim.send(writing, 0, kClassicProduce, records(sim, producer, 0));
  sim.cluster.kernel().run_ready();
  CHECK(sim.fetch_committed().records->empty());
  sim.cluster.rules().remove(held);
  CHECK(code_of(sim, writing, kClassicProduce) == ErrorCode::kNone);
  const auto read = sim.fetch_committed();
  CHECK(read.records->empty());
  CHECK(read.last_stable_offset == 0);
}

// ydb 52731
TEST_CASE("the next transaction waits until the last one is complete") {
  TransactionSim sim;
  const auto producer = sim.init("x").producer;
  REQUIRE(sim.add("x", producer) == ErrorCode::kNone);
  REQUIRE(sim.produce("x", producer, 0) == ErrorCode::kNone);
  const RuleId held = arm(sim, "txn.markers.call", FaultAction::hold);
  REQUIRE(sim.end("x", producer, true).code == ErrorCode::kNone);
  CHECK(sim.add("x", producer, 1) == ErrorCode::kConcurrentTransactions);
  CHECK(sim.end("x", producer, true).code == ErrorCode::kConcurrentTransactions);
  CHECK(sim.last_stable() == 0);
  sim.cluster.rules().remove(held);
  sim.cluster.kernel().run_ready();
  CHECK(sim.last_stable() == 2);
  CHECK(sim.add("x", producer, 1) == ErrorCode::kNone);
}

TEST_CASE("a broker waits for the end of the last transaction as add.partitions.to.txn.retry.backoff says") {
  const auto waited_ms = [](const std::string& backoff_ms, const std::string& max_ms) {
    cluster::ClusterOptions options;
    options.static_configs = {{"add.partitions.to.txn.retry.backoff.ms", backoff_ms},
                              {"add.partitions.to.txn.retry.backoff.max.ms", max_ms}};
    TransactionSim sim(options);
    const auto producer = sim.init("x").producer;
    REQUIRE(sim.produce("x", producer, 0, 0, test::kRaisingProduce) == ErrorCode::kNone);
    arm(sim, "txn.markers.call", FaultAction::hold);
    const auto next = sim.end("x", producer, true, test::kRaisingEnd).producer;
    const TimeNs start_ns = sim.cluster.kernel().now();
    CHECK(sim.produce("x", next, 0, 1, test::kRaisingProduce) != ErrorCode::kNone);
    return to_ms(sim.cluster.kernel().now() - start_ns);
  };
  CHECK(waited_ms("20", "100") == 100);
  CHECK(waited_ms("300", "700") == 900);
  CHECK(waited_ms("20", "0") == 0);
}

TEST_CASE("I3, I4: markers of a coordinator that was replaced are refused, and it sends no more") {
  TransactionSim sim;
  const auto producer = sim.init("x").producer;
  REQUIRE(sim.add("x", producer) == ErrorCode::kNone);
  REQUIRE(sim.produce("x", producer, 0) == ErrorCode::kNone);
  const RuleId held = arm(sim, "txn.marker.received", FaultAction::hold, 0);
  REQUIRE(sim.end("x", producer, true).code == ErrorCode::kNone);
  sim.cluster.kernel().run_ready();
  sim.do_command(R"({"do":"move_coordinator","type":"transaction","key":"x"})");
  sim.run(kSecond_ns);
  CHECK(state_of(sim) == "CompleteCommit");
  sim.cluster.rules().remove(held);
  sim.run(kSecond_ns);
  CHECK(sim.cluster.partition("t", 0)->leo == 2);
  CHECK(sim.add("x", producer) == ErrorCode::kNone);
}

TEST_CASE("records whose coordinator dies are refused at once, in a way that clients ask again") {
  TransactionSim sim;
  const auto producer = sim.init("x").producer;
  // On a broker of its own, so that only the coordinator goes.
  const std::int32_t coordinator = sim.find_coordinator("x");
  const std::int32_t other = coordinator % 3 + 1;
  if (sim.leader("t") != other)
    sim.do_command(R"({"do":"move_leader","topic":"t","partition":0,"to":)" + std::to_string(other) + "}");
  arm(sim, "txn.prepared", FaultAction::hold);
  auto writing = sim.connect(other);
  sim.send(writing, 0, kRaisingProduce, records(sim, producer, 0));
  sim.cluster.kernel().run_ready();
  const TimeNs before_ns = sim.cluster.kernel().now();
  sim.cluster.crash(coordinator);
  CHECK(code_of(sim, writing, kRaisingProduce) == ErrorCode::kNotEnoughReplicas);
  CHECK(sim.cluster.kernel().now() - before_ns < kSecond_ns);
}

}  // namespace scenarios_test
