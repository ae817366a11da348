// What a test sees of transactions, and how it ends one.

#include "sim/cluster/transactions.h"
#include "sim/kafka/server/missing.h"
#include "sim/kafka/server/service.h"
#include "tests/catch.h"
#include "tests/unit/kafka_transactions/transaction_sim.h"

namespace view_test {

using namespace wt;
using namespace wt::test;

TEST_CASE("an open transaction can be looked at, and aborted before its time is over") {
  TransactionSim sim;
  CHECK_FALSE(cluster::find_transaction(sim.cluster, "x"));
  CHECK_FALSE(cluster::abort_transaction(sim.cluster, "x"));
  const auto producer = sim.init("x").producer;
  CHECK(sim.try_command(R"({"do":"abort_transaction","transaction":"x"})").find("no open transaction") !=
        std::string::npos);
  REQUIRE(sim.add("x", producer, 1) == ErrorCode::kNone);
  REQUIRE(sim.produce("x", producer, 0, 1) == ErrorCode::kNone);
  sim.run(20 * kSecond_ns);
  const auto open = cluster::find_transaction(sim.cluster, "x");
  REQUIRE(open);
  CHECK(open->state == "Ongoing");
  CHECK(open->coordinator == sim.find_coordinator("x"));
  CHECK(open->left_ms == 40'000);
  REQUIRE(open->partitions.size() == 1);
  CHECK(open->partitions.at(0).partition == 1);
  CHECK(cluster::transactional_ids(sim.cluster) == std::vector<std::string>{"x"});

  sim.do_command(R"({"do":"abort_transaction","transaction":"x"})");
  CHECK(sim.last_stable(1) == 2);
  const std::string answer = sim.commands.query(R"({"get":"transaction","transaction":"x"})");
  CHECK(answer.find("CompleteAbort") != std::string::npos);
  CHECK(sim.produce("x", producer, 1, 1) == ErrorCode::kInvalidProducerEpoch);
}

TEST_CASE("a producer that waits for a partition without a leader is told so, once") {
  TransactionSim sim;
  sim.do_command(R"({"do":"create_topic","name":"alone","partitions":1,"replication_factor":1})");
  const std::int32_t leader = sim.leader("alone");
  const auto producer = sim.init("x").producer;
  if (sim.find_coordinator("x") == leader)
    sim.do_command(R"({"do":"move_coordinator","type":"transaction","key":"x"})");
  REQUIRE(sim.add("x", producer, 0, "alone") == ErrorCode::kNone);
  sim.cluster.crash(leader);
  sim.settle();
  REQUIRE(sim.end("x", producer, true).code == ErrorCode::kNone);
  const auto view = cluster::find_transaction(sim.cluster, "x");
  REQUIRE(view);
  CHECK(view->state == "PrepareCommit");
  CHECK_FALSE(view->partitions.at(0).ended);
  for (int i = 0; i < 3; ++i) CHECK(sim.init("x").code == ErrorCode::kConcurrentTransactions);
  std::vector<std::string> told;
  for (const auto& refused : sim.cluster.kafka_service(view->coordinator)->refusals()) {
    if (refused.why.starts_with(kafka::kMissing)) told.push_back(refused.why);
  }
  REQUIRE(told.size() == 1);
  CHECK(told.front().find("alone-0 has no leader") != std::string::npos);
}

}  // namespace view_test
