// Each excuse of the oracle from both sides, and the evidence that an exploration must keep.
#include <absl/strings/str_split.h>

#include "harness/explore/progress.h"
#include "harness/explore/summary.h"
#include "harness/explore/trial_lists.h"
#include "tests/catch.h"
#include "tests/unit/explore/histories.h"

namespace wt::harness::explore::test::excuses {
namespace {

// The service reads tea, jam and oil. A step is TOPIC/KEY/VALUE, "!" for the fault, or "again" for the
// redelivery of jam. With "twice" the test writes jam again. The service reads and commits the topic "retry"
// too.
History played(const std::string& steps) {
  Script script;
  for (const std::string order : {"tea", "jam", "oil"})
    script.write(kTest, "orders", order.substr(0, 1), order);
  for (int order = 0; order < 3; ++order) script.read(kService, "orders", order);
  for (const std::string& step : std::vector<std::string>(absl::StrSplit(steps, ' '))) {
    const std::vector<std::string> parts = absl::StrSplit(step, '/');
    if (step == "!") script.fault();
    if (step == "again") script.read(kService, "orders", 1);
    if (step == "twice") script.read(kService, "orders", script.write(kTest, "orders", "j", "jam").at.offset);
    if (parts.size() == 3) script.write(kService, parts[0], parts[1], parts[2]);
    if (parts[0] != "retry") continue;
    script.read(kService, "retry", script.ends["retry"] - 1);
    script.commit(kService, "retry", script.ends["retry"]);
  }
  script.commit(kService, "orders", script.ends["orders"]);
  return script.history;
}

std::string judged(const std::string& usual, const std::string& faulty, const Policy& policy = {}) {
  TestResult test;
  test.waited = true;
  return name_of(judge(learn(played(usual), played(usual)), {0, {PlannedFault()}, ""}, played("! " + faulty),
                       test, policy));
}

const std::string kAll = "out/t/1 out/j/2 out/o/3";
const std::string kNoJam = "out/t/1 out/o/3";

TEST_CASE("a new record is excused only by the redelivery of its own input, and cancels no missing one") {
  CHECK(judged(kAll, kAll + " again out/j/seen") == "redelivered");
  CHECK(judged(kAll, kAll + " again out/j/seen", {{}, {"out"}}) == "wrong-value");
  CHECK(judged(kAll, kAll + " again out/t/seen") == "wrong-value");
  CHECK(judged(kAll, kAll + " out/j/seen") == "wrong-value");
  CHECK(judged(kAll, kAll + " twice out/j/seen") == "not-judged");
  CHECK(judged(kAll, kAll + " twice out/j/2") == "redelivered");
  CHECK(judged(kAll, kAll + " out/j/2") == "duplicate");
  CHECK(judged(kAll, kAll + " parked/j/jam") == "passed");
  CHECK(judged(kAll, kAll + " alerts/x/restarted") == "wrong-value");
  CHECK(judged(kAll, kNoJam + " again out/j/9") == "wrong-value");
  CHECK(judged(kAll, "out/t/2 out/j/1 out/o/3") == "wrong-value");
  CHECK(judged(kAll, kNoJam + " out/x/9", {{"wrong-value"}, {}}) == "lost");
}

TEST_CASE("where records cannot be traced, each redelivery excuses one new record") {
  const std::string untraced = "out/x/7 out/x/8 out/x/9";
  CHECK(judged(untraced, untraced + " again out/x/10") == "redelivered");
  CHECK(judged(untraced, untraced + " again out/x/10 out/x/11") == "wrong-value");
  CHECK(judged(untraced, untraced + " out/x/10") == "wrong-value");
}

TEST_CASE("any redelivery of a Pulsar entry excuses a new record that stems from an input") {
  const auto on_pulsar = [](const std::string& further) {
    TestResult test;
    test.waited = true;
    const History usual = with_pulsar(played(kAll));
    return name_of(judge(learn(usual, usual), {0, {PlannedFault()}, ""},
                         with_pulsar(played("! " + kAll + further)), test, {}));
  };
  CHECK(on_pulsar(" again out/t/seen") == "redelivered");
  CHECK(on_pulsar(" again out/x/seen") == "wrong-value");
  CHECK(on_pulsar(" out/t/seen") == "wrong-value");
}

TEST_CASE("a loss is excused only by that same record in a topic for dead letters") {
  CHECK(judged(kAll, kNoJam + " parked/j/jam") == "diverted");
  CHECK(judged(kAll, kNoJam + " parked/x/failed:jam") == "diverted");
  CHECK(judged(kAll, kNoJam + " parked/j/2") == "diverted");
  CHECK(judged(kAll, kNoJam + " parked/j/failed") == "lost");
  CHECK(judged(kAll, kNoJam + " parked/t/tea") == "lost");
  CHECK(judged(kAll, "out/t/1 parked/j/jam") == "lost");
  CHECK(judged("out/t/1 out/j/2 dlq/o/oil", "out/t/1 dlq/j/jam dlq/o/oil") == "diverted");
  CHECK(judged("out/t/1 out/j/2 denied/o/oil", "out/t/1 denied/j/jam denied/o/oil") == "lost");
}

TEST_CASE("a retry topic is excused only where the final effects are seen and complete") {
  CHECK(judged("retry/j/jam " + kAll, kAll) == "passed");
  CHECK(judged("retry/j/jam " + kAll, "retry/t/tea " + kAll) == "passed");
  CHECK(judged("retry/t/tea " + kAll, "retry/j/jam " + kNoJam) == "lost");
  CHECK(judged("retry/j/jam", "") == "lost");
  const std::string ordered = "out/a/tea out/a/oil out/a/jam";
  CHECK(judged("retry/j/jam " + ordered, "out/a/tea out/a/jam out/a/oil") == "passed");
  CHECK(judged(ordered, "out/a/tea out/a/jam out/a/oil") == "reordered");
}

TEST_CASE("only an aggregate may have other intermediate values, and its last one must be right") {
  CHECK(judged("sum/a/1 sum/a/6", "sum/a/3 sum/a/6") == "passed");
  CHECK(judged("sum/a/1 sum/a/6", "sum/a/1 sum/a/6 again sum/a/8") == "wrong-value");
  CHECK(judged("sum/a/1 sum/a/3 sum/a/6", "sum/a/1 sum/a/6") == "lost");
  CHECK(judged("out/a/tea out/a/oil", "out/a/oil") == "lost");
}

TEST_CASE("a reading of the clock may differ although both runs without faults agree in it") {
  CHECK(judged("out/t/12:00:01,1790000001", "out/t/12:03:09,1790000189") == "passed");
  CHECK(judged("out/t/12:00:01,5790000001", "out/t/12:00:01,5790000189") == "wrong-value");
}

TEST_CASE("a refusal that the library retries, and a kill that leaves no work, are not judged") {
  const Baseline baseline = learn(billing(), billing());
  Script run;
  run.history = billing();
  const auto verdict = [&](const std::string& fault) {
    return name_of(judge(baseline, find_trial({baseline}, fault + " by rdkafka").value(), run.history, {}));
  };
  SECTION("refusal") {
    run.fault();
    run.history.requests.back().fingerprint = 7;
    run.history.end_ns += kSecond_ns;
    run.request(kService, "Produce", "invoices").fingerprint = 8;
    CHECK(verdict("refuse Produce invoices") == "passed");
    run.history.requests.back().fingerprint = 7;
    CHECK(verdict("refuse Produce invoices") == "not-judged");
  }
  SECTION("kill") {
    run.request(kService, "OffsetCommit", "orders").hit = true;
    run.kill();
    CHECK(verdict("kill after OffsetCommit orders") == "not-judged");
    run.read(kReplacement, "orders", 2);
    CHECK(verdict("kill after OffsetCommit orders") == "passed");
  }
}

TEST_CASE("waits grow with the start and the steps of the runs without faults") {
  History slow = billing();
  for (ClientRequest& request : slow.requests) request.time_ns += 17 * kSecond_ns;
  const Baseline baseline = learn(slow, slow);
  CHECK(patience_for(baseline, progress_of(baseline, {}, {})) > 34 * kSecond_ns);
  CHECK(stuck_after(baseline) > 33 * kSecond_ns);
}

TEST_CASE("a failure that was seen, or a kill that was not tried, never ends in a pass") {
  Sweep sweep({{0, {}, "a"}, {0, {PlannedFault{FaultKind::kill_after, {}}}, "b"}}, 1);
  const auto finish = [&sweep](VerdictKind kind, const std::string& test) {
    const Job job = sweep.next().value();
    Outcome outcome;
    outcome.fault = sweep.trial(job).name;
    outcome.verdict.kind = kind;
    outcome.test = test;
    sweep.finish(job, outcome);
  };
  const auto passes = [&sweep](const Policy& policy) {
    Summary summary;
    add_results(sweep, policy, summary);
    return is_conclusive(merge_summaries({summary_from_json(summary_to_json(summary)).value()}).value());
  };
  finish(VerdictKind::passed, "passes");
  CHECK_FALSE(passes({}));
  CHECK(passes({{kUntried}, {}}));
  const VerdictKind seen = GENERATE(VerdictKind::lost, VerdictKind::stuck);
  const bool is_given_up = GENERATE(false, true);
  finish(seen, is_given_up ? kGivenUp : "fails");
  if (!is_given_up) finish(VerdictKind::passed, "passes");
  sweep.abandon();
  CHECK(counts(sweep.findings().at(0)) == (seen == VerdictKind::lost));
  CHECK_FALSE(passes({{kUntried}, {}}));
}

TEST_CASE("a report has one limit, both values of node:test, and no advice to accept a double effect") {
  Summary summary;
  summary.limits = {"First.", "Second.", std::string(kGuessedCommand)};
  CHECK(introduction_text(summary) == "limit     First. --list shows 1 more limit.\n");
  summary.findings.emplace_back().example.verdict = {VerdictKind::test_fails, "", "", "", "redelivered"};
  CHECK_THAT(results_text(summary), !Catch::Contains("--allow"));
  CHECK(failure_excerpt("code: 'ERR_ASSERTION'\nexpected:\n1\n2\n3\n4\n5\n6\n7\nactual:\n  1\noperator: x\n")
            .back() == "actual: 1");
}

TEST_CASE("random lists respect --without, and shrink to the faults that matter") {
  TrialLists lists(learn(billing(), billing()), {{"a: crash after write to db", 3}},
                   {{"a: crash after write to db", {}}});
  REQUIRE(lists.choose({}, {"kill"}, true).ok());
  int shrunk = 0;
  const auto fails = [](const Trial& trial) {
    return trial.has(FaultKind::refused) && trial.has(FaultKind::of_process);
  };
  for (std::size_t number = 0; number < 400; ++number) {
    const Trial trial = lists.at(number);
    REQUIRE_FALSE(trial.kills());
    if (!fails(trial)) continue;
    ++shrunk;
    const Trial smallest = lists.shrink(trial, fails);
    REQUIRE(smallest.faults.size() == 2);
    CHECK(smallest.faults[0].nth + smallest.faults[1].nth == 2);
  }
  CHECK(shrunk > 0);
  CHECK_FALSE(lists.choose({}, {"earthquake"}, false).ok());
}

}  // namespace
}  // namespace wt::harness::explore::test::excuses
