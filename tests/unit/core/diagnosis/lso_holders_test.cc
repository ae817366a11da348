// A transaction that has outlived its timeout is named with what its coordinator does next.
#include "absl/strings/str_cat.h"
#include "sim/cluster/transactions.h"
#include "tests/unit/core/diagnosis/rig.h"

namespace wt::harness::diagnosis_test {

using Catch::Contains;

TEST_CASE("an overdue Kafka transaction waits for its coordinator's next check") {
  Rig rig;
  rig.begin();
  const auto view = cluster::find_transaction(rig.simulated.cluster(), "billing");
  rig.pass(static_cast<int>(view->left_ms.value() / 1000) - 1);
  CHECK_THAT(rig.at_the_end(), Catch::EndsWith(" by the transaction billing.\n"));
  rig.pass(3);
  CHECK_THAT(rig.at_the_end(),
             Contains(absl::StrCat("Its timeout of ", view->timeout_ms / 1000,
                                   " s is over, and its coordinator, broker ", view->coordinator,
                                   ", aborts it at its next check, at ")));
  const std::string overdue = rig.at_the_end();
  const std::string before = "next check, at ";
  const std::size_t from = overdue.find(before) + before.size();
  const std::string moment = overdue.substr(from, overdue.find(',', from) - from);
  rig.pass(10);
  CHECK_THAT(rig.at_the_end(), Contains("timed out at " + moment) && !Contains("LSO"));
}

TEST_CASE("an overdue Pulsar transaction is named while its coordinator cannot store the abort") {
  Rig rig;
  rig.run("add_client", R"("name":"p","pulsar_producer":{"topic":"orders","transaction_timeout_ms":30000})");
  rig.run("begin_transaction", R"("client":"p")");
  rig.run("send", R"("client":"p","value":["a"])");
  const bool is_held = GENERATE(false, true);
  if (is_held) rig.run("add_rule", R"("point":"pulsar.txn.prepared","action":"hold")");
  CHECK_THAT(rig.at_the_end(), Contains("by the Pulsar transaction") && !Contains("timeout"));
  rig.pass(30);
  if (is_held) {
    CHECK_THAT(rig.at_the_end(),
               Contains("Its timeout of 30 s is over") && Contains("has yet to store the abort."));
  } else {
    CHECK_THAT(rig.at_the_end(), !Contains("LSO"));
  }
}

}  // namespace wt::harness::diagnosis_test
