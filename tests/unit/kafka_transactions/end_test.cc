// Rows G and H of Kafka's behaviour: adding partitions and ending transactions, in both versions.

#include "tests/catch.h"
#include "tests/unit/kafka_transactions/plans.h"

namespace end_test {

using namespace wt;
using namespace wt::test;

TEST_CASE("G1 to G6: partitions are added to a transaction of the right producer") {
  PlannedId id;
  CHECK(id.add({1000, 0}).code == ErrorCode::kInvalidProducerIdMapping);
  const auto producer = id.init().producer;
  id.context.now_ms = 5;
  CHECK(id.add(producer).next.has_value());
  CHECK(id.entry.now.start_ms == 5);
  CHECK_FALSE(id.add(producer).next.has_value());
  CHECK(id.add(producer, 1).next.has_value());
  CHECK(id.entry.now.partitions.size() == 2);
  CHECK(id.add({1, 0}).code == ErrorCode::kInvalidProducerIdMapping);
  CHECK(id.add({1000, 1}).code == ErrorCode::kProducerFenced);
  // With everything wrong at once the record that is being written decides.
  id.entry.pending = true;
  CHECK(id.add({1, 0}).code == ErrorCode::kConcurrentTransactions);
  id.entry.pending = false;
  id.end(producer, true);
  CHECK(id.add(producer).code == ErrorCode::kConcurrentTransactions);
}

TEST_CASE("H1 to H7: a classic transaction is ended once, and the same end is answered again") {
  PlannedId id;
  const auto producer = id.init().producer;
  CHECK(id.end(producer, true).code == ErrorCode::kInvalidTxnState);
  id.add(producer);
  CHECK(id.end({1, 0}, true).code == ErrorCode::kInvalidProducerIdMapping);
  CHECK(id.end({1000, 1}, true).code == ErrorCode::kProducerFenced);
  CHECK(id.end(producer, true).code == ErrorCode::kNone);
  CHECK(id.end(producer, true).code == ErrorCode::kConcurrentTransactions);
  CHECK(id.end(producer, false).code == ErrorCode::kInvalidTxnState);
  id.complete();
  CHECK(id.entry.now.producer == producer);
  CHECK(id.end(producer, true).code == ErrorCode::kNone);
  CHECK(id.end(producer, false).code == ErrorCode::kInvalidTxnState);
}

TEST_CASE("H8: a late end closes the next classic transaction") {
  PlannedId id;
  const auto producer = id.init().producer;
  id.commit(producer);
  id.add(producer);
  CHECK(id.end(producer, true).next.has_value());
}

TEST_CASE("H9 to H19: from version 2 on an end raises the epoch, and a late one is known") {
  PlannedId id;
  const auto first = id.init().producer;
  id.add(first, 0, kRaising);
  const auto ended = id.end(first, true, kRaising);
  const ProducerIdentity second{1000, 1};
  CHECK(ended.producer == second);
  CHECK(id.end(first, true, kRaising).code == ErrorCode::kConcurrentTransactions);
  CHECK(id.end(first, false, kRaising).code == ErrorCode::kInvalidTxnState);
  CHECK(id.end(second, true, kRaising).code == ErrorCode::kProducerFenced);
  id.complete();
  const auto again = id.end(first, true, kRaising);
  CHECK(again.producer == second);
  CHECK_FALSE(again.next.has_value());
  CHECK(id.end(second, true, kRaising).code == ErrorCode::kInvalidTxnState);
  CHECK(id.end(first, false, kRaising).code == ErrorCode::kInvalidTxnState);
  // An abort of nothing.
  CHECK(id.end(second, false, kRaising).producer == ProducerIdentity{1000, 2});
  id.complete();
  CHECK_FALSE(id.end(second, false, kRaising).next.has_value());
  CHECK(id.end(second, true, kRaising).code == ErrorCode::kInvalidTxnState);
  CHECK(id.end({1000, 2}, true, kRaising).code == ErrorCode::kInvalidTxnState);
  // The next transaction is out of reach of the first one's end.
  id.add({1000, 2}, 0, kRaising);
  CHECK(id.end(first, true, kRaising).code == ErrorCode::kProducerFenced);
  CHECK(id.entry.now.state == TransactionState::ongoing);
}

TEST_CASE("H20: a transaction that never began can be aborted, not committed") {
  PlannedId id;
  const auto producer = id.init().producer;
  CHECK(id.end(producer, true, kRaising).code == ErrorCode::kInvalidTxnState);
  CHECK(id.end({1000, -1}, false, kRaising).code == ErrorCode::kProducerFenced);
  CHECK(id.end(producer, false, kRaising).producer == ProducerIdentity{1000, 1});
}

TEST_CASE("H21: the last epoch ends a transaction, and the next one has a new producer id") {
  PlannedId id;
  id.context.first_epoch = kafka::kMaxProducerEpoch - 1;
  const auto last = id.init().producer;
  id.add(last, 0, kRaising);
  const ProducerIdentity next{1001, 0};
  CHECK(id.end(last, true, kRaising).producer == next);
  CHECK(id.entry.now.producer == ProducerIdentity{1000, kafka::kMaxProducerEpoch});
  id.complete();
  CHECK(id.entry.now.producer == next);
  CHECK(id.end(last, true, kRaising).producer == next);
  CHECK(id.add(next, 0, kRaising).code == ErrorCode::kNone);
}

TEST_CASE("H26, H26b: after a time-out the producer is fenced, or hears of the abort") {
  PlannedId id;
  const auto producer = id.init().producer;
  id.add(producer);
  CHECK_FALSE(kafka::is_timed_out(id.entry.now, 60'000));
  CHECK(kafka::is_timed_out(id.entry.now, 60'001));
  id.context.cluster_version = kRaising;
  id.time_out();
  id.complete();
  CHECK(id.end(producer, false).code == ErrorCode::kProducerFenced);
  CHECK(id.end(producer, false, kRaising).producer == ProducerIdentity{1000, 1});
  CHECK(id.end(producer, true, kRaising).code == ErrorCode::kInvalidTxnState);
}

TEST_CASE("E5 to E7: a broker that asks for a producer hears what is wrong with it") {
  PlannedId id;
  CHECK(kafka::plan_verify(nullptr, {1000, 0}).code == ErrorCode::kInvalidProducerIdMapping);
  const auto producer = id.init().producer;
  id.add(producer);
  CHECK(kafka::plan_verify(&id.entry, producer).code == ErrorCode::kNone);
  CHECK(kafka::plan_verify(&id.entry, {1, 0}).code == ErrorCode::kInvalidProducerIdMapping);
  CHECK(kafka::plan_verify(&id.entry, {1000, 1}).code == ErrorCode::kProducerFenced);
  id.end(producer, true);
  CHECK(kafka::plan_verify(&id.entry, producer).code == ErrorCode::kConcurrentTransactions);
}

TEST_CASE("H29: only an id without anything open is forgotten") {
  PlannedId id;
  const auto producer = id.init().producer;
  CHECK(kafka::is_forgotten(id.entry.now, 1000, 1000));
  CHECK_FALSE(kafka::is_forgotten(id.entry.now, 999, 1000));
  id.add(producer);
  CHECK_FALSE(kafka::is_forgotten(id.entry.now, 1000, 1000));
}

}  // namespace end_test
