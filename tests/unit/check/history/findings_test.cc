#include "harness/check/history/findings.h"

#include "tests/catch.h"
#include "tests/unit/check/history/history_builder.h"

namespace wt::clients::findings_test {
namespace {

TEST_CASE("an excuse covers only later anomalies of its kinds, partition, group and client") {
  const test::HistoryBuilder run;
  const auto is_excused = [&run](AnomalyKind kind, const Scope& scope) {
    Findings findings(run.history, {{Gap::waived, "of this", AnomalyKinds(AnomalyKind::unseen), run.place,
                                     "g", test::HistoryBuilder::kMember, "", 5}});
    findings.add(kind, scope, "");
    CHECK(findings.omissions().size() + findings.anomalies().size() == 1);
    return findings.has_excused();
  };
  CHECK(is_excused(AnomalyKind::unseen, {run.place, 6, "g"}));
  CHECK_FALSE(is_excused(AnomalyKind::lost, {run.place, 6, "g"}));
  CHECK_FALSE(is_excused(AnomalyKind::unseen, {run.place, 4, "g"}));
  CHECK_FALSE(is_excused(AnomalyKind::unseen, {run.place, 6, "other"}));
  CHECK_FALSE(is_excused(AnomalyKind::unseen, {{"t", 1}, 6, "g"}));
  CHECK_FALSE(is_excused(AnomalyKind::unseen, {{"other", 0}, 6, "g"}));
  CHECK_FALSE(is_excused(AnomalyKind::unseen, {run.place, 6, "g", test::HistoryBuilder::kReader}));
}

TEST_CASE("a message id tells equal values apart, and without one the check says that it cannot") {
  const bool has_ids = GENERATE(false, true);
  test::HistoryBuilder run;
  run.audit = {};
  run.history.clients[test::HistoryBuilder::kMember].subscription = History::Subscription{"t", "s"};
  for (const int entry : {0, 2}) {
    History::Write& write = run.write("k", "tea", -1, test::HistoryBuilder::kPulsar);
    write.transaction = run.begin_transaction();
    if (has_ids) write.id.first = entry;
  }
  run.end_transaction(2, Fate::done);
  run.history.deliveries.push_back(
      {test::HistoryBuilder::kMember, run.place, {0, 0}, "k", "tea", 1, ++run.history.last});
  Findings findings(run.history);
  check_history(run.history, run.audit, findings);
  CHECK(run.kinds() == (has_ids ? "aborted-read" : ""));
  CHECK(findings.ambiguous().contains(AnomalyKind::aborted_read) == !has_ids);
}

}  // namespace
}  // namespace wt::clients::findings_test
