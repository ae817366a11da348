// The invariants of Pulsar's transaction coordinator fire on a broken step.
#include <string>

#include "sim/pulsar/transactions/invariants.h"
#include "tests/catch.h"
#include "tests/unit/invariants/violation.h"

namespace wt::pulsar {
namespace {

Transaction transaction_in(TxnStatus status) {
  Transaction transaction{status, "app", 1'000, 60'000, {}};
  transaction.participants.insert({"orders", std::nullopt});
  return transaction;
}

std::string violated_by_change(TxnStatus from, const Transaction& next) {
  return test::violation_of([&] { check_txn_change({0, 7}, transaction_in(from), next); });
}

TEST_CASE("a Pulsar transaction that changes its decision or skips it is a finding") {
  CHECK(violated_by_change(TxnStatus::open, transaction_in(TxnStatus::aborting)).empty());
  CHECK(violated_by_change(TxnStatus::committing, transaction_in(TxnStatus::aborting)) ==
        "pulsar.txn.transition");
  CHECK(violated_by_change(TxnStatus::open, transaction_in(TxnStatus::committed)) == "pulsar.txn.transition");
}

TEST_CASE("a Pulsar transaction that loses a participant or its deadline is a finding") {
  Transaction next = transaction_in(TxnStatus::open);
  next.participants.insert({"orders", "billing"});
  CHECK(violated_by_change(TxnStatus::open, next).empty());
  next.participants.erase({"orders", std::nullopt});
  CHECK(violated_by_change(TxnStatus::open, next) == "pulsar.txn.participants");
  next = transaction_in(TxnStatus::open);
  ++next.timeout_ms;
  CHECK(violated_by_change(TxnStatus::open, next) == "pulsar.txn.identity");
}

TEST_CASE("a Pulsar transaction that completes before its decision or its participants is a finding") {
  const auto violated_by = [](TxnStatus status, std::size_t unconfirmed) {
    return test::violation_of([&] { check_txn_completion({0, 7}, transaction_in(status), unconfirmed); });
  };
  CHECK(violated_by(TxnStatus::committing, 0).empty());
  CHECK(violated_by(TxnStatus::committing, 1) == "pulsar.txn.completion");
  CHECK(violated_by(TxnStatus::open, 0) == "pulsar.txn.undecided");
}

}  // namespace
}  // namespace wt::pulsar
