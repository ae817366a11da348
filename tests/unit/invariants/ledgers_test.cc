// The invariants of the client of the bookies fire on a broken quorum or order.
#include <vector>

#include "sim/ledgers/invariants.h"
#include "tests/catch.h"
#include "tests/unit/invariants/violation.h"

namespace wt::ledgers {
namespace {

// The bookies are the nodes 10 to 13, the write quorum is 3 and the ack quorum 2.
constexpr LedgerOptions kFourBookies{10, 4, 3, 2};

TEST_CASE("an entry that counts as durable without its quorum is a finding") {
  const auto violated_by = [](const std::vector<NodeId>& acknowledged) {
    return test::violation_of([&] { check_durable_entry(kFourBookies, acknowledged); });
  };
  CHECK(violated_by({13, 10}).empty());
  CHECK(violated_by({13}) == "ledgers.ack_quorum");
  CHECK(violated_by({13, 13}) == "ledgers.ack_quorum");
  CHECK(violated_by({13, 14}) == "ledgers.ack_quorum");
  CHECK(violated_by({10, 11, 12, 13}) == "ledgers.write_quorum");
}

TEST_CASE("a client that forgets a bookie or tries one twice is a finding") {
  const auto violated_by = [](const std::vector<NodeId>& order) {
    return test::violation_of([&] { check_bookie_order(kFourBookies, order); });
  };
  CHECK(violated_by({12, 13, 11, 10}).empty());
  CHECK(violated_by({12, 13, 11}) == "ledgers.bookies");
  CHECK(violated_by({12, 13, 11, 10, 12}) == "ledgers.bookies");
}

}  // namespace
}  // namespace wt::ledgers
