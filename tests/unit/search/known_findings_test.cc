// What a search says about the findings of an earlier one.
#include "harness/search/known_findings.h"

#include "tests/catch.h"

namespace wt::harness::search::known_findings_test {
namespace {

// The results of 0.9.0 have only the name of a trial.
Outcome stored_run(const std::string& name) {
  return outcome_from_json(json::object{{"fault", name}});
}

Outcome loss_by(const std::vector<Fault>& faults) {
  Outcome outcome{.verdict = {VerdictKind::lost},
                  .circumstance = Circumstance::undisturbed,
                  .signature = {.lacking = {"Produce invoices"}, .extent = 1}};
  name_after({faults}, outcome);
  return outcome_from_json(outcome_to_json(outcome));
}

Summary search_with(VerdictKind first, VerdictKind second) {
  Summary summary;
  summary.planned = 2;
  summary.outcomes = {stored_run("kill after OffsetCommit orders by billing #1"),
                      stored_run("kill after OffsetCommit orders by billing #2")};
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
  name_after({{{.kind = Kind::sigterm, .stem = "billing: SIGTERM after Produce"}}}, at_stop);
  at_stop.circumstance = Circumstance::handover;
  CHECK(KnownFindings(earlier).has(loss));
  for (const Outcome& worse : {larger, lasting, at_stop}) CHECK_FALSE(KnownFindings(earlier).has(worse));
  // A result of 0.6.0 has neither the extent nor the recovery.
  loss.signature.extent = 0;
  CHECK(KnownFindings(earlier).has(larger));
  CHECK(KnownFindings(earlier).has(lasting));
  CHECK_FALSE(KnownFindings(earlier).has(at_stop));
}

TEST_CASE("the reader of an older result derives the kinds of its faults") {
  const Outcome run =
      stored_run("flowing input: late response to Produce #2 + billing: SIGTERM after Produce #1");
  CHECK(run.has_flowing_input);
  REQUIRE(run.faults.size() == 2);
  CHECK(run.faults[0].kind == Kind::late);
  CHECK(run.faults[1].kind == Kind::sigterm);
  CHECK(stem_of(run) == "flowing input: late response to Produce #2 + billing: SIGTERM after Produce");
}

TEST_CASE("a step is known from the earlier faults that hit it, and not from the words in their names") {
  Summary earlier;
  earlier.outcomes = {loss_by({{.kind = Kind::refused, .stem = "refuse Produce"}}), {}};
  Outcome larger = loss_by({{.kind = Kind::refused, .stem = "refuse SEND"}});
  larger.signature.lacking.emplace_back("INSERT audit");
  const auto is_known_after = [&](const Outcome& survived) {
    earlier.outcomes[1] = outcome_from_json(outcome_to_json(survived));
    earlier.outcomes[1].verdict = {};
    return KnownFindings(earlier).has(larger);
  };
  CHECK(is_known_after(loss_by({faults::own_fault("the INSERT audit fails")})));
  CHECK_FALSE(is_known_after(loss_by({faults::process_fault(Kind::sigterm, {.steps = {"INSERT audit"}})})));
  CHECK_FALSE(is_known_after(stored_run("billing: SIGTERM after INSERT audit #1")));
}

TEST_CASE("the words in a fault's name do not make its failure known") {
  Summary earlier;
  earlier.outcomes = {loss_by({{.kind = Kind::refused, .stem = "refuse Produce"}})};
  CHECK(KnownFindings(earlier).has(loss_by({{.kind = Kind::refused, .stem = "refuse SEND"}})));
  CHECK_FALSE(KnownFindings(earlier).has(loss_by({faults::own_fault("refuse the order")})));
  CHECK_FALSE(KnownFindings(earlier).has(loss_by({faults::own_fault("order + invoice")})));
  // Only a further fault may add to the harm.
  Outcome larger = loss_by({{.kind = Kind::refused, .stem = "refuse Produce by c++"}});
  larger.is_required = false;
  larger.signature.extent = 2;
  CHECK_FALSE(KnownFindings(earlier).has(larger));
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
