// What comes late or fails between the steps of a transaction.

#include "tests/catch.h"
#include "tests/unit/kafka_transactions/transaction_sim.h"

namespace late_test {

using namespace wt;
using namespace wt::test;

namespace {

RuleId rule(TransactionSim& sim, const char* point, FaultAction action, const char* topic = "",
            const char* id = "", std::int64_t count = 1, DurationNs delay_ns = 0) {
  FaultRule rule;
  rule.point = point;
  rule.action = action;
  rule.topic = topic;
  rule.transactional_id = id;
  rule.count = count;
  rule.delay_ns = delay_ns;
  const auto added = sim.cluster.rules().add(rule);
  REQUIRE(added.ok());
  return *added;
}

void send_end(TransactionSim& sim, const std::string& id, const ProducerIdentity& producer, bool commit) {
  kafka::EndTxnRequest request;
  request.transactional_id = id;
  request.producer_id = producer.id;
  request.producer_epoch = producer.epoch;
  request.committed = commit;
  sim.send(sim.coordinator_of(id), 26, kClassicEnd, request);
}

void move(TransactionSim& sim, std::int32_t to) {
  sim.do_command(R"({"do":"move_leader","topic":"t","partition":0,"to":)" + std::to_string(to) + "}");
  sim.settle();
  REQUIRE(sim.leader("t") == to);
}

TransactionSim::Connection send_late(TransactionSim& sim, const ProducerIdentity& producer,
                                     std::int32_t sequence) {
  formats::BatchOptions options;
  options.producer_id = producer.id;
  options.producer_epoch = producer.epoch;
  options.base_sequence = sequence;
  options.transactional = true;
  kafka::ProduceRequest late = sim.produce_request("t", sim.batch("late", options));
  late.transactional_id = "x";
  auto connection = sim.connect(sim.leader("t"));
  sim.send(connection, 0, kClassicProduce, late);
  sim.cluster.kernel().run_ready();
  return connection;
}

}  // namespace

// The check of time-outs passes an id whose record is being written, and nobody looks again when that fails.
TEST_CASE("a transaction whose end could not be written still times out") {
  TransactionSim sim;
  const auto producer = sim.init("x").producer;
  REQUIRE(sim.add("x", producer) == ErrorCode::kNone);
  REQUIRE(sim.produce("x", producer, 0) == ErrorCode::kNone);
  sim.run(59 * kSecond_ns);
  const RuleId held = rule(sim, "txn.prepared", FaultAction::hold, "", "x");
  send_end(sim, "x", producer, true);
  sim.run(13 * kSecond_ns);
  CHECK(sim.cluster.rules().state(held)->holding == 1);
  rule(sim, "append.admitted", FaultAction::refuse, "__transaction_state");
  sim.cluster.rules().remove(held);
  sim.run(kSecond_ns);
  sim.cluster.rules().remove_all();
  sim.run(kHour_ns);
  CHECK(sim.last_stable() == sim.cluster.partition("t", 0)->hw);
  CHECK(sim.finding() == "");
}

// Were the end written again while the outcome of its first record is unknown, the second one would be read
// between the records of the next transaction.
TEST_CASE("a transaction that begins while its predecessor's end is settled keeps its partitions") {
  TransactionSim sim;
  auto producer = sim.init("x").producer;
  REQUIRE(sim.produce("x", producer, 0, 0, kRaisingProduce) == ErrorCode::kNone);
  const RuleId completing = rule(sim, "txn.completing", FaultAction::hold, "", "x");
  const auto ended = sim.end("x", producer, true, kRaisingEnd);
  REQUIRE(ended.code == ErrorCode::kNone);
  producer = ended.producer;
  sim.cluster.kernel().run_ready();
  REQUIRE(sim.cluster.rules().state(completing)->holding == 1);
  // The answer about the log's head is lost, and finding out takes a while.
  FaultRule lost;
  lost.point = "metadata.cas";
  lost.action = FaultAction::lose_answer;
  lost.topic = "__transaction_state";
  lost.skip = 1;  // the intent
  lost.count = 1;
  REQUIRE(sim.cluster.rules().add(lost).ok());
  const RuleId slow = rule(sim, "append.recovery.started", FaultAction::hold, "__transaction_state");
  sim.cluster.rules().remove(completing);
  sim.run(7 * kSecond_ns);
  REQUIRE(sim.cluster.rules().state(slow)->holding == 1);
  // A second record of the same end would come late.
  const RuleId second = rule(sim, "append.lane.entered", FaultAction::hold, "__transaction_state");
  sim.cluster.rules().remove(slow);
  sim.run(10 * kMillisecond_ns);
  // The next transaction writes to two partitions at once, as any client does.
  std::vector<TransactionSim::Connection> connections;
  for (std::int32_t partition = 0; partition < 2; ++partition) {
    formats::BatchOptions options;
    options.producer_id = producer.id;
    options.producer_epoch = producer.epoch;
    options.base_sequence = 0;
    options.transactional = true;
    kafka::ProduceRequest request = sim.produce_request("t", sim.batch("next", options));
    request.transactional_id = "x";
    request.timeout_ms = 30'000;
    request.topic_data.at(0).partition_data.at(0).index = partition;
    connections.push_back(sim.connect(sim.leader("t", partition)));
    sim.send(connections.back(), 0, kRaisingProduce, request);
    sim.run(5 * kMillisecond_ns);
  }
  // From now on an append takes 50 ms.
  rule(sim, "append.lane.entered", FaultAction::delay, "__transaction_state", "", -1, 50 * kMillisecond_ns);
  sim.cluster.rules().remove(second);
  for (std::int32_t partition = 0; partition < 2; ++partition) {
    const auto answer = sim.receive_as<kafka::ProduceResponse>(connections[partition], 0, kRaisingProduce);
    REQUIRE(answer);
    ErrorCode code = answer->responses.at(0).partition_responses.at(0).error_code;
    UNSCOPED_INFO("partition " << partition << " code " << static_cast<int>(code));
    for (int tries = 0; tries < 20 && code != ErrorCode::kNone; ++tries) {
      sim.run(100 * kMillisecond_ns);
      code = sim.produce("x", producer, 0, partition, kRaisingProduce);
    }
    CHECK(code == ErrorCode::kNone);
  }
  sim.cluster.rules().remove_all();
  CHECK(sim.end("x", producer, true, kRaisingEnd).code == ErrorCode::kNone);
  sim.run(kMinute_ns);
  for (std::int32_t partition = 0; partition < 2; ++partition) {
    const auto view = sim.cluster.partition("t", partition);
    CHECK(view->lso == view->hw);
  }
  CHECK(sim.finding() == "");
}

// A guard that a leader gave out stays when it leads no more, and spoils the producer's later transactions.
TEST_CASE("a producer goes on where its partition has led before") {
  TransactionSim sim;
  const auto producer = sim.init("x").producer;
  const std::int32_t first = sim.leader("t");
  const std::int32_t other = first % 3 + 1;
  REQUIRE(sim.add("x", producer) == ErrorCode::kNone);
  const RuleId held = rule(sim, "txn.verified", FaultAction::hold, "", "x");
  auto connection = send_late(sim, producer, 0);
  move(sim, other);
  sim.cluster.rules().remove(held);
  const auto refused = sim.receive_as<kafka::ProduceResponse>(connection, 0, kClassicProduce);
  REQUIRE(refused->responses.at(0).partition_responses.at(0).error_code == ErrorCode::kNotLeaderOrFollower);
  CHECK(sim.produce("x", producer, 0) == ErrorCode::kNone);
  CHECK(sim.end("x", producer, true).code == ErrorCode::kNone);
  sim.cluster.kernel().run_ready();
  move(sim, first);
  REQUIRE(sim.add("x", producer) == ErrorCode::kNone);
  CHECK(sim.produce("x", producer, 1) == ErrorCode::kNone);
}

// E11 again, but the marker is written while another broker leads.
TEST_CASE("records that come after their transaction has ended do not open it again, whoever led meanwhile") {
  TransactionSim sim;
  const auto producer = sim.init("x").producer;
  const std::int32_t first = sim.leader("t");
  REQUIRE(sim.add("x", producer) == ErrorCode::kNone);
  const RuleId held = rule(sim, "txn.verified", FaultAction::hold, "", "x");
  auto connection = send_late(sim, producer, 0);
  move(sim, first % 3 + 1);
  REQUIRE(sim.end("x", producer, false).code == ErrorCode::kNone);
  sim.cluster.kernel().run_ready();
  move(sim, first);
  sim.cluster.rules().remove(held);
  const auto answer = sim.receive_as<kafka::ProduceResponse>(connection, 0, kClassicProduce);
  REQUIRE(answer);
  CHECK(answer->responses.at(0).partition_responses.at(0).error_code == ErrorCode::kInvalidTxnState);
  sim.run(kHour_ns);
  CHECK(sim.last_stable() == sim.cluster.partition("t", 0)->hw);
}

// Version 2: the next transaction begins while the marker of the one before is on its way.
TEST_CASE("a transaction that begins while the marker of the last one is on its way is served") {
  TransactionSim sim;
  auto producer = sim.init("x").producer;
  REQUIRE(sim.produce("x", producer, 0, 0, kRaisingProduce) == ErrorCode::kNone);
  rule(sim, "txn.marker.received", FaultAction::delay, "", "", 1, 10 * kMillisecond_ns);
  const auto ended = sim.end("x", producer, true, kRaisingEnd);
  REQUIRE(ended.code == ErrorCode::kNone);
  CHECK(sim.produce("x", ended.producer, 0, 0, kRaisingProduce) == ErrorCode::kNone);
}

TEST_CASE("transactions that time out together are aborted one lot after the other") {
  cluster::ClusterOptions options;
  options.max_events_at_once = 40'000;
  TransactionSim sim(options);
  constexpr int kCount = 5'000;
  for (int i = 0; i < kCount; ++i) {
    const std::string id = "id" + std::to_string(i);
    const auto producer = sim.init(id).producer;
    REQUIRE(sim.add(id, producer) == ErrorCode::kNone);
  }
  sim.run(3 * kMinute_ns);
  CHECK(sim.finding() == "");
  CHECK(sim.last_stable() == sim.cluster.partition("t", 0)->hw);
}

TEST_CASE("an id that is used while others expire is not forgotten with them") {
  cluster::ClusterOptions options;
  options.group_configs["transaction.state.log.num.partitions"] = 1;
  options.group_configs["transactional.id.expiration.ms"] = 60'000;
  options.group_configs["transaction.remove.expired.transaction.cleanup.interval.ms"] = 10'000;
  TransactionSim sim(options);
  // More than are forgotten in one record batch.
  for (int i = 0; i < 600; ++i) sim.init("id" + std::to_string(i));
  const auto producer = sim.init("used").producer;
  const RuleId slow =
      rule(sim, "append.wal.before", FaultAction::delay, "__transaction_state", "", 1, 2 * kSecond_ns);
  for (int s = 0; s < 100 && sim.cluster.rules().state(slow)->hits == 0; ++s) sim.run(kSecond_ns);
  REQUIRE(sim.cluster.rules().state(slow)->hits == 1);
  REQUIRE(sim.add("used", producer) == ErrorCode::kNone);
  REQUIRE(sim.produce("used", producer, 0) == ErrorCode::kNone);
  sim.run(5 * kSecond_ns);
  CHECK(sim.end("used", producer, true).code == ErrorCode::kNone);
  sim.run(kSecond_ns);
  CHECK(sim.last_stable() == sim.cluster.partition("t", 0)->hw);
}

}  // namespace late_test
