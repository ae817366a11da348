// The circumstance of a failure, by which a search groups its findings.
#include "harness/search/assessment.h"

#include "tests/catch.h"
#include "tests/unit/oracle/histories.h"

namespace wt::harness::search::assessment_test {
namespace {

using namespace oracle::test;

TEST_CASE("A redelivery is a circumstance of a duplicate, and none of a foreign commit") {
  const Baseline baseline = baseline_of(billing());
  const auto circumstance = [&baseline](VerdictKind kind, bool is_redelivered) {
    Script run;
    run.feed();
    run.bill(0);
    run.fault();
    for (int order = is_redelivered ? 0 : 1; order < 3; ++order) run.bill(order);
    const oracle::FaultFacts facts{.count = 1, .at_requests = 1};
    return outcome_of({.verdict = {kind}}, baseline, {run.history}, {}, facts, {}).circumstance;
  };
  CHECK(circumstance(VerdictKind::duplicate, false) == Circumstance::undisturbed);
  CHECK(circumstance(VerdictKind::duplicate, true) == Circumstance::redelivery);
  CHECK(circumstance(VerdictKind::foreign_commit, true) == circumstance(VerdictKind::foreign_commit, false));
}

}  // namespace
}  // namespace wt::harness::search::assessment_test
