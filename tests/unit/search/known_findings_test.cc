// What a search says about the findings of an earlier one.
#include "harness/search/known_findings.h"

#include "tests/catch.h"

namespace wt::harness::search::known_findings_test {
namespace {

Summary search_with(VerdictKind first, VerdictKind second) {
  Summary summary;
  summary.planned = 2;
  summary.outcomes = {{.fault = "kill after OffsetCommit orders by billing #1"},
                      {.fault = "kill after OffsetCommit orders by billing #2"}};
  summary.outcomes[0].verdict.kind = first;
  summary.outcomes[1].verdict.kind = second;
  return summary;
}

bool loss_is_gone(Summary later, bool is_whole) {
  KnownFindings(search_with(VerdictKind::lost, VerdictKind::lost)).apply_to(later, is_whole);
  return !later.gone.empty();
}

TEST_CASE("a finding is gone although its repair leaves one of its faults nothing to test") {
  CHECK(loss_is_gone(search_with(VerdictKind::passed, VerdictKind::not_judged), true));
  CHECK(loss_is_gone(search_with(VerdictKind::redelivered, VerdictKind::missed), true));
}

TEST_CASE("a known failure keeps its extent, its recovery and its circumstance") {
  Summary earlier = search_with(VerdictKind::lost, VerdictKind::passed);
  Outcome& loss = earlier.outcomes[0];
  loss.circumstance = Circumstance::restart;
  loss.signature = {.lacking = {"Produce invoices"}, .extent = 2};
  Outcome larger = loss;
  larger.signature.extent = 3;
  Outcome lasting = loss;
  lasting.signature.recovers = false;
  Outcome at_stop = loss;
  at_stop.fault = "billing: SIGTERM after Produce #1";
  at_stop.circumstance = Circumstance::handover;
  CHECK(KnownFindings(earlier).has(loss));
  for (const Outcome& worse : {larger, lasting, at_stop}) CHECK_FALSE(KnownFindings(earlier).has(worse));
  // A result of 0.6.0 has neither the extent nor the recovery.
  loss.signature.extent = 0;
  CHECK(KnownFindings(earlier).has(larger));
  CHECK(KnownFindings(earlier).has(lasting));
  CHECK_FALSE(KnownFindings(earlier).has(at_stop));
}

TEST_CASE("a finding that is gone says how many of its faults were not judged") {
  const auto gone_after = [](VerdictKind second) {
    Summary later = search_with(VerdictKind::passed, second);
    KnownFindings(search_with(VerdictKind::lost, VerdictKind::lost)).apply_to(later, true);
    return later.gone.at(0);
  };
  const std::string finding = "lost, by 2 faults such as 'kill after OffsetCommit orders by billing #1'.";
  CHECK(gone_after(VerdictKind::passed) == finding);
  CHECK(gone_after(VerdictKind::not_judged) == finding + " This search could not judge 1 of them.");
}

TEST_CASE("a finding is not gone while a run may still have it, or none shows its repair") {
  CHECK_FALSE(loss_is_gone(search_with(VerdictKind::passed, VerdictKind::lost), true));
  CHECK_FALSE(loss_is_gone(search_with(VerdictKind::passed, VerdictKind::unexplained), true));
  CHECK_FALSE(loss_is_gone(search_with(VerdictKind::not_judged, VerdictKind::not_judged), true));
  CHECK_FALSE(loss_is_gone(search_with(VerdictKind::passed, VerdictKind::not_judged), false));
}

TEST_CASE("a finding is not gone while a client's known stall may hide it") {
  Summary later = search_with(VerdictKind::passed, VerdictKind::not_judged);
  later.outcomes[1].verdict.known_defect = "the consumer does not rejoin";
  CHECK_FALSE(loss_is_gone(later, true));
}

}  // namespace
}  // namespace wt::harness::search::known_findings_test
