// The circumstance of a failure, by which a search groups its findings, and the timeline that it shows.
#include "harness/search/assessment.h"

#include "tests/catch.h"
#include "tests/unit/check/oracle/histories.h"

namespace wt::harness::search::assessment_test {
namespace {

using namespace oracle::test;

TEST_CASE("A redelivery is a circumstance of a duplicate, and none of a foreign commit") {
  const Baseline baseline = baseline_of(billing());
  const auto circumstance = [&baseline](VerdictKind kind, bool is_redelivered) {
    oracle::test::Script run;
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

TEST_CASE("A kill after some work is no crash at the start, although the fault has not struck") {
  oracle::test::Script run;
  run.feed();
  run.bill(0);
  run.kill();
  const oracle::FaultFacts facts{.count = 1, .at_requests = 1};
  const Outcome outcome =
      outcome_of({.verdict = {VerdictKind::lost}}, baseline_of(billing()), {run.history}, {}, facts, {});
  CHECK(outcome.circumstance == Circumstance::restart);
}

std::ptrdiff_t lines_ending_in(const oracle::test::Script& run, std::string_view end) {
  const Baseline baseline = baseline_of(billing());
  Outcome outcome;
  add_timeline(run.history, &baseline, outcome);
  return std::ranges::count_if(outcome.timeline,
                               [end](const std::string& line) { return line.ends_with(end); });
}

TEST_CASE("A timeline shows a foreign commit that is far from the fault") {
  oracle::test::Script run;
  run.feed();
  run.fault();
  for (int order = 0; order < 3; ++order) run.bill(order);
  CHECK(lines_ending_in(run, "<- foreign") == 0);
  run.history.commits.back().foreign = true;
  CHECK(lines_ending_in(run, "OffsetCommit orders   <- foreign") == 1);
}

}  // namespace
}  // namespace wt::harness::search::assessment_test
