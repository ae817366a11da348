// The transaction coordinator's invariants fire on a broken step, and on no step that a plan takes.
#include "tests/catch.h"

#include <set>
#include <string>
#include <vector>

#include "sim/kafka/transactions/invariants.h"
#include "tests/unit/invariants/violation.h"
#include "tests/unit/kafka_transactions/plans.h"

namespace wt::kafka {
namespace {

Transaction transaction_in(TransactionState state, ProducerIdentity producer = {7, 5}) {
  Transaction transaction;
  transaction.state = state;
  transaction.producer = producer;
  if (state == TransactionState::ongoing || is_preparing(state))
    transaction.partitions = {{"t", 0}, {"t", 1}};
  return transaction;
}

std::string violated_by(const Transaction& now, const Transaction& next) {
  return test::violation_of([&] { check_transition("x", now, next); });
}

// Any of these can be read from the log, because a client can write to it.
std::vector<Transaction> stored_transactions() {
  std::vector<Transaction> all;
  for (int state = 0; state < static_cast<int>(TransactionState::dead); ++state) {
    for (const int epoch : {0, 5, kMaxProducerEpoch - 2, kMaxProducerEpoch - 1, int{kMaxProducerEpoch}}) {
      // 1000 is also the next producer id that the test hands out.
      for (const std::int64_t successor : {-1, 8, 1000}) {
        for (const std::int16_t version : {test::kClassic, test::kRaising}) {
          Transaction& one = all.emplace_back(
              transaction_in(static_cast<TransactionState>(state), {1000, static_cast<std::int16_t>(epoch)}));
          one.partitions.insert({"stray", 3});
          one.next_producer_id = successor;
          one.client_version = version;
        }
      }
    }
  }
  return all;
}

TEST_CASE("an illegal change of a transaction's state is a finding") {
  using State = TransactionState;
  CHECK(violated_by(transaction_in(State::ongoing), transaction_in(State::prepare_commit)).empty());
  CHECK(violated_by(transaction_in(State::prepare_abort), transaction_in(State::complete_commit)) ==
        "transaction.state");
  CHECK(violated_by(transaction_in(State::prepare_commit), transaction_in(State::prepare_abort)) ==
        "transaction.state");
  CHECK(violated_by(transaction_in(State::prepare_commit), transaction_in(State::ongoing)) ==
        "transaction.state");
  CHECK(violated_by(transaction_in(State::ongoing), transaction_in(State::complete_abort)) ==
        "transaction.state");
  CHECK(violated_by(transaction_in(State::ongoing), transaction_in(State::empty)) == "transaction.state");
  CHECK(violated_by(transaction_in(State::empty), transaction_in(State::prepare_commit)) ==
        "transaction.state");
  CHECK(violated_by(transaction_in(State::empty), transaction_in(State::prepare_abort)) ==
        "transaction.state");
}

TEST_CASE("a producer epoch falls only with a new producer id, when the epochs are used up") {
  const auto idle = [](std::int64_t id, std::int16_t epoch) {
    return transaction_in(TransactionState::empty, {id, epoch});
  };
  CHECK(violated_by(idle(7, 5), idle(7, 4)) == "transaction.epoch");
  CHECK(violated_by(idle(7, 5), idle(8, 0)) == "transaction.epoch");
  CHECK(violated_by(idle(7, kMaxProducerEpoch - 1), idle(8, 0)).empty());
}

TEST_CASE("a transaction that loses a partition or completes without a marker is a finding") {
  const Transaction ongoing = transaction_in(TransactionState::ongoing);
  for (const TransactionState state : {TransactionState::ongoing, TransactionState::prepare_commit}) {
    Transaction next = transaction_in(state);
    next.partitions.erase({"t", 1});
    CHECK(violated_by(ongoing, next) == "transaction.partitions");
  }
  const Transaction decided = transaction_in(TransactionState::prepare_commit);
  CHECK(test::violation_of([&] { check_completion("x", decided, plan_complete(decided, 0), 1); }) ==
        "transaction.markers");
}

TEST_CASE("no request violates an invariant, whatever state the log holds") {
  std::set<TransactionState> reached;
  for (const Transaction& stored : stored_transactions()) {
    const auto attempt = [&](std::int16_t version, const auto& step) {
      test::PlannedId id;
      id.used = true;
      id.entry.now = stored;
      id.context.cluster_version = version;
      step(id);
      if (id.entry.now == stored) return;
      reached.insert(id.entry.now.state);
      CAPTURE(stored.state, stored.producer.epoch, stored.next_producer_id, id.entry.now.state);
      CHECK(violated_by(stored, id.entry.now).empty());
    };
    for (const std::int16_t version : {test::kClassic, test::kRaising}) {
      attempt(version, [](test::PlannedId& id) { id.init(); });
      attempt(version, [&](test::PlannedId& id) { id.init(stored.producer); });
      attempt(version, [&](test::PlannedId& id) { id.add(stored.producer, 2, version); });
      attempt(version, [&](test::PlannedId& id) { id.end(stored.producer, true, version); });
      attempt(version, [&](test::PlannedId& id) { id.end(stored.producer, false, version); });
      if (stored.state == TransactionState::ongoing)
        attempt(version, [](test::PlannedId& id) { id.time_out(); });
      if (is_preparing(stored.state)) attempt(version, [](test::PlannedId& id) { id.complete(); });
    }
  }
  CHECK(reached.size() == 6);
}

}  // namespace
}  // namespace wt::kafka
