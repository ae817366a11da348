// Rows F of Kafka's behaviour: InitProducerId, epochs and who is fenced.

#include "tests/catch.h"
#include "tests/unit/kafka_transactions/plans.h"

namespace init_test {

using namespace wt;
using namespace wt::test;

TEST_CASE("F6, F7: a new id begins at epoch 0, the next instance fences it") {
  PlannedId id;
  const auto first = id.init();
  CHECK(first.producer == ProducerIdentity{1000, 0});
  CHECK(id.entry.now.state == TransactionState::empty);
  CHECK(id.init().producer == ProducerIdentity{1000, 1});
  CHECK(id.add(first.producer).code == ErrorCode::kProducerFenced);
}

TEST_CASE("F8, F9: a producer that recovers gets the next epoch once, however often it asks") {
  PlannedId id;
  const auto first = id.init().producer;
  const auto second = id.init(first).producer;
  CHECK(second == ProducerIdentity{1000, 1});
  CHECK(id.init(first).producer == second);
  CHECK(id.init(first).producer == second);
}

TEST_CASE("F10: a producer that somebody has replaced is fenced") {
  PlannedId id;
  const auto first = id.init().producer;
  id.init();
  CHECK(id.init(first).code == ErrorCode::kProducerFenced);
  CHECK(id.init(ProducerIdentity{77, 0}).code == ErrorCode::kProducerFenced);
}

TEST_CASE("F11: when its epochs are used up the id gets a new producer id") {
  PlannedId id;
  id.context.first_epoch = kafka::kMaxProducerEpoch - 1;
  const auto last = id.init().producer;
  const auto rotated = id.init(last).producer;
  CHECK(rotated == ProducerIdentity{1001, 0});
  // The answer was lost.
  CHECK(id.init(last).producer == rotated);
}

TEST_CASE("F12: nothing begins while the end of a transaction is under way") {
  PlannedId id;
  const auto producer = id.init().producer;
  id.add(producer);
  id.end(producer, true);
  CHECK(id.init().code == ErrorCode::kConcurrentTransactions);
  id.complete();
  id.entry.pending = true;
  CHECK(id.init().code == ErrorCode::kConcurrentTransactions);
  id.entry.pending = false;
  CHECK(id.init().producer == ProducerIdentity{1000, 1});
}

TEST_CASE("F13: a new instance aborts what is open and gets an epoch that nobody has seen") {
  for (const std::int16_t version : {kClassic, kRaising}) {
    PlannedId id;
    id.context.cluster_version = version;
    const auto zombie = id.init().producer;
    id.add(zombie);
    CHECK(id.init().code == ErrorCode::kConcurrentTransactions);
    CHECK(id.entry.now.state == TransactionState::prepare_abort);
    CHECK(id.entry.now.producer == ProducerIdentity{1000, 1});
    id.complete();
    CHECK(id.init().producer == ProducerIdentity{1000, 2});
  }
}

TEST_CASE("F14: an epoch that could not be written is raised once only") {
  PlannedId id;
  const auto producer = id.init().producer;
  id.add(producer);
  id.entry.now.producer.epoch = 1;
  id.entry.fence_failed = true;
  id.init();
  CHECK(id.entry.now.producer.epoch == 1);
}

TEST_CASE("F18: a producer that was timed out takes its id back only with transactions of version 2") {
  for (const std::int16_t version : {kClassic, kRaising}) {
    PlannedId id;
    id.context.cluster_version = version;
    const auto producer = id.init().producer;
    id.add(producer);
    id.time_out();
    id.complete();
    const auto again = id.init(producer);
    if (version == kClassic) {
      CHECK(again.code == ErrorCode::kProducerFenced);
    } else {
      CHECK(again.producer == ProducerIdentity{1000, 1});
    }
  }
}

}  // namespace init_test
