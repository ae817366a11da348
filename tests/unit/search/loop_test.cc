// The loop with a runner that only looks up verdicts: grouping, shrinking, confirming, ending and merging.
#include "harness/search/loop.h"

#include "harness/host/system/worker_pool.h"
#include "sim/kernel/hash.h"
#include "tests/catch.h"

namespace wt::harness::search::loop_test {
namespace {

using Texts = std::vector<std::string>;

Outcome outcome_of(const std::string& fault, VerdictKind kind) {
  return {.fault = fault, .verdict = {kind}};
}

struct Stub : Runner {
  explicit Stub(const Texts& names) {
    state.summary.command = "test";
    for (const std::string& name : names) state.catalogue.listed.push_back(faults::own_fault(name));
  }

  Isolation isolation() const override { return Isolation::none; }
  Outcome perform(const Job& job) override {
    played.push_back(job.trial.name());
    return verdict(job);
  }
  const Summary& search() {
    run_search(Plan::make(state.catalogue, settings).value(), *this, settings, state);
    return state.summary;
  }

  SearchState state;
  Settings settings;
  std::function<Outcome(const Job&)> verdict;
  Texts played;
};

bool passes(const Summary& summary) {
  return conclusion_of(summary) == Conclusion::passed;
}

TEST_CASE("A failure counts only if it recurs from a new start") {
  const bool needs_snapshot = GENERATE(false, true);
  Stub stub({"a", "b"});
  stub.verdict = [&](const Job& job) {
    const bool fails = job.trial.name() == "a #1" && !(needs_snapshot && job.is_thorough);
    return outcome_of("", fails ? VerdictKind::lost : VerdictKind::passed);
  };
  const Summary& summary = stub.search();
  CHECK(counts(summary.findings.at(0)) == !needs_snapshot);
  CHECK_FALSE(passes(summary));
  CHECK((results_text(summary).find("did not recur from a new start") != std::string::npos) ==
        needs_snapshot);
}

TEST_CASE("A confirmation that the time has cut short refutes nothing") {
  Stub stub({"a"});
  stub.verdict = [](const Job& job) {
    Outcome outcome = outcome_of("", job.is_thorough ? VerdictKind::timed_out : VerdictKind::lost);
    if (job.is_thorough) outcome.test = TestEnd::given_up;
    return outcome;
  };
  const std::string text = results_text(stub.search());
  CHECK(text.find("ended before a run could confirm it") != std::string::npos);
  CHECK(text.find("did not recur") == std::string::npos);
}

TEST_CASE("A failure of a run that was given up never ends in a pass") {
  const Stub stub({"a", "b"});
  const Plan plan = Plan::make(stub.state.catalogue, {}).value();
  Sweep sweep(plan, 1);
  sweep.finish(sweep.next().value(), outcome_of("a", VerdictKind::passed));
  Outcome last = outcome_of("b", GENERATE(VerdictKind::lost, VerdictKind::stuck));
  last.test = TestEnd::given_up;
  sweep.finish(sweep.next().value(), last);
  CHECK(sweep.findings().size() == 1);
  CHECK_FALSE(passes({.planned = 2, .outcomes = sweep.outcomes(), .findings = sweep.findings()}));
}

TEST_CASE("One verdict in two circumstances is two findings") {
  Stub stub({"a", "b", "c"});
  stub.verdict = [](const Job& job) {
    Outcome outcome = outcome_of("", VerdictKind::check_differs);
    outcome.circumstance = job.trial.name() == "b #1" ? Circumstance::at_start : Circumstance::restart;
    return outcome;
  };
  const Summary& summary = stub.search();
  REQUIRE(summary.findings.size() == 2);
  CHECK(summary.findings[0].faults == Texts{"a #1", "c #1"});
  CHECK_THAT(results_text(summary),
             Catch::Contains("--only 'a #1' --seed 1") && Catch::Contains("--only 'b #1'"));
}

TEST_CASE("A list belongs to the finding of a fault that fails alike alone") {
  const VerdictKind kind_of_lists = GENERATE(VerdictKind::reordered, VerdictKind::lost);
  Stub stub({"a", "b"});
  stub.settings.random_lists = 10;
  stub.verdict = [kind_of_lists](const Job& job) {
    if (job.trial.name().find("a #1") == std::string::npos) return Outcome();
    const bool is_list = job.trial.faults.size() > 1;
    Outcome outcome = outcome_of("", is_list ? kind_of_lists : VerdictKind::reordered);
    outcome.circumstance = is_list ? Circumstance::restart : Circumstance::undisturbed;
    return outcome;
  };
  const Summary& summary = stub.search();
  CHECK(summary.findings.size() == (kind_of_lists == VerdictKind::reordered ? 1 : 2));
  CHECK_THAT(results_text(summary), !Catch::Contains("without recurring"));
}

TEST_CASE("A pair is left out if one of its faults fails alone, and the report says so") {
  const bool fails_alone = GENERATE(false, true);
  Stub stub({"a", "b"});
  for (Fault& fault : stub.state.catalogue.listed) fault.target.is_service = true;
  stub.state.catalogue.outages.push_back({.faults = stub.state.catalogue.listed});
  stub.verdict = [fails_alone](const Job& job) {
    return outcome_of("",
                      fails_alone && job.trial.name() == "a #1" ? VerdictKind::lost : VerdictKind::passed);
  };
  const Summary& summary = stub.search();
  CHECK(summary.outcomes.size() == (fails_alone ? 2 : 3));
  CHECK((results_text(summary).find("Pairs of faults were left out") != std::string::npos) == fails_alone);
}

TEST_CASE(
    "Whatever fails, a search tries each fault once, ends, and has the same result with any number of jobs") {
  const std::uint64_t seed = GENERATE(range<std::uint64_t>(1, 13));
  std::set<std::string> results;
  for (const std::size_t jobs : {1U, wt::harness::WorkerPool::is_available() ? 3U : 1U}) {
    Stub stub({"a", "b", "c", "d", "e", "f"});
    stub.settings.jobs = jobs;
    stub.settings.random_lists = 20;
    stub.verdict = [seed](const Job& job) {
      constexpr std::array kKinds = {VerdictKind::lost, VerdictKind::stuck, VerdictKind::missed};
      const std::uint64_t draw = mix64(fold64(seed, hash_text(job.trial.name()))) % 12;
      return outcome_of("", draw < kKinds.size() ? kKinds.at(draw) : VerdictKind::passed);
    };
    const Summary& summary = stub.search();
    CHECK((summary.outcomes.size() == 26 && summary.planned == 26));
    for (const Finding& finding : summary.findings) {
      CHECK(finding.confirmed);
      for (const Trial& simpler : simpler_trials(finding.trial))
        CHECK(stub.verdict({simpler}).verdict.kind != finding.example.verdict.kind);
    }
    results.insert(json::serialize(summary_to_json(summary)));
  }
  CHECK(results.size() == 1);
}

TEST_CASE("A search that leaves a class untried is inconclusive, and its advice fits the front end") {
  Stub stub({"a", "b"});
  stub.settings.front_end = GENERATE(FrontEnd::command, FrontEnd::campaign);
  stub.settings.promises.allows_untried = GENERATE(false, true);
  stub.settings.time_ns = kMinute_ns;
  stub.verdict = [&stub](const Job&) {
    stub.settings.began -= std::chrono::minutes(1);
    return Outcome();
  };
  const Summary& summary = stub.search();
  CHECK(passes(summary) == stub.settings.promises.allows_untried);
  CHECK_THAT(results_text(summary), Catch::Contains("1 left untried"));
  if (stub.settings.promises.allows_untried) return;
  CHECK_THAT(summary.doubts.at(0),
             Catch::Contains("such as 'b #1'") &&
                 Catch::Contains(stub.settings.front_end == FrontEnd::command ? "--time" : "Campaign::time"));
}

TEST_CASE("The outages come after the random lists, and a search that lacks only them passes and says so") {
  Stub stub({"a", "b"});
  stub.state.catalogue.outages.push_back({.faults = {faults::own_fault("long")}, .is_in_outage_stage = true});
  stub.settings.random_lists = 2;
  stub.settings.time_ns = kMinute_ns;
  const std::size_t runs = GENERATE(4U, 5U);
  stub.verdict = [&](const Job&) {
    if (stub.played.size() == runs) stub.settings.began -= std::chrono::minutes(1);
    return Outcome();
  };
  const Summary& summary = stub.search();
  CHECK(passes(summary));
  CHECK((stub.played.back() == "long #1") == (runs == 5));
  CHECK((results_text(summary).find("such as 'long #1'") != std::string::npos) == (runs == 4));
}

TEST_CASE("Under a time limit the outages of calls go before the cluster's points, and keep their numbers") {
  Stub stub({"a"});
  stub.state.catalogue.listed.push_back(
      {.kind = Kind::point, .stem = "inner", .point = "append.head.committed", .action = "crash"});
  stub.state.catalogue.outages.push_back(
      {.faults = {{.kind = Kind::lost_requests, .stem = "outage"}}, .is_in_outage_stage = true});
  const bool has_limit = GENERATE(false, true);
  stub.settings.time_ns = has_limit ? kMinute_ns : 0;
  std::vector<std::size_t> numbers;
  stub.verdict = [&](const Job& job) {
    numbers.push_back(job.number);
    if (numbers.size() == 3) stub.settings.began -= std::chrono::minutes(1);
    return Outcome();
  };
  CHECK(passes(stub.search()));
  CHECK(numbers == (has_limit ? std::vector<std::size_t>{0, 2, 1} : std::vector<std::size_t>{0, 1, 2}));
}

TEST_CASE("A time that ends before or among the outages of calls names those that it leaves untried") {
  Stub stub({"a"});
  stub.state.catalogue.listed.push_back(
      {.kind = Kind::point, .stem = "inner", .point = "append.head.committed", .action = "crash"});
  for (const char* const stem : {"outage of send", "outage of commit"})
    stub.state.catalogue.outages.push_back(
        {.faults = {{.kind = Kind::lost_requests, .stem = stem}}, .is_in_outage_stage = true});
  stub.settings.time_ns = kMinute_ns;
  const auto [runs, words] = GENERATE(table<std::size_t, std::string>(
      {{1,
        "3 faults of 4 had no run, such as 'inner #1'. They include 2 of the outages of calls, such as "
        "'outage of send #1'. Raise"},
       {2, "They include 1 of the outages of calls, such as 'outage of commit #1'. Raise"},
       {3, "1 fault of 4 had no run, such as 'inner #1'. Raise"}}));
  stub.verdict = [&stub, last = runs](const Job&) {
    if (stub.played.size() == last) stub.settings.began -= std::chrono::minutes(1);
    return Outcome();
  };
  CHECK_THAT(stub.search().doubts.at(0), Catch::Contains(words));
}

TEST_CASE("A failure is announced once") {
  const Stub stub({"a", "b"});
  const Plan plan = Plan::make(stub.state.catalogue, {}).value();
  Sweep sweep(plan, 2);
  const Job first = sweep.next().value();
  const Job second = sweep.next().value();
  CHECK(sweep.finish(first, outcome_of("a", VerdictKind::test_fails)));
  CHECK_FALSE(sweep.finish(second, outcome_of("b", VerdictKind::test_fails)));
}

TEST_CASE("A client's known defect does not accuse the service, also in a result of 0.4.0") {
  Outcome outcome = outcome_of("fault", VerdictKind::stuck);
  outcome.verdict.known_defect = "the client never fetches";
  Summary summary;
  summary.findings.push_back({outcome, {"fault"}, 0, 0, true});
  CHECK_THAT(results_text(summary), Catch::Contains("\nclient    stuck: A defect of the client library"));
  summary.known = {"lost in invoices"};
  summary.outcomes = {outcome};
  summary.outcomes.back().verdict.kind = VerdictKind::not_judged;
  const std::string text = results_text(summary);
  CHECK_THAT(text, Catch::Contains("1 met a client defect") && Catch::Contains("\nknown     lost"));
  CHECK(text.find("known") == text.rfind("known"));
}

TEST_CASE("A run that has shown nothing has its own count and is no pass") {
  Summary summary;
  summary.planned = 6;
  const auto add = [&summary](VerdictKind kind) {
    summary.outcomes.push_back(outcome_of(oracle::verdict_name(kind), kind));
    summary.outcomes.back().test = TestEnd::passed;
    return passes(summary);
  };
  CHECK_FALSE(add(VerdictKind::missed));
  CHECK_FALSE(add(VerdictKind::not_judged));
  CHECK(add(VerdictKind::passed));
  CHECK_THAT(results_text(summary),
             Catch::Contains("unjudged  missed") && Catch::Contains("unjudged  not-judged"));
  CHECK_FALSE(add(VerdictKind::not_restarted));
  summary.outcomes.pop_back();
  CHECK_FALSE(add(VerdictKind::timed_out));
  add(VerdictKind::not_restarted);
  CHECK_THAT(
      results_text(summary),
      Catch::EndsWith("6 faults: 1 passed, 0 with a note, 0 failed, 1 timed out, 1 could not restart the "
                      "service, 2 checked nothing, 1 left untried. 0 findings, but the result is "
                      "inconclusive.\n"));
  CHECK_THAT(junit_text(summary), Catch::Contains(R"(tests="6" failures="0" errors="2" skipped="3")"));
}

TEST_CASE("Shards merge through JSON, and a missing or repeated shard is an error") {
  std::vector<Summary> parts;
  for (const std::int64_t shard : {0, 1}) {
    Summary part;
    part.shard = shard;
    part.shards = part.planned = 2;
    part.masks = {"out: value.id is an id"};
    part.outcomes = {outcome_of("fault " + std::to_string(shard), VerdictKind::lost)};
    part.findings = {{part.outcomes[0], {part.outcomes[0].fault}, 2, shard, shard == 1}};
    parts.push_back(summary_from_json(parse_or_null(json::serialize(summary_to_json(part)))).value());
  }
  const Summary all = merge_summaries(parts).value();
  REQUIRE(all.findings.size() == 1);
  CHECK(counts(all.findings[0]));
  CHECK(all.findings[0].faults == Texts{"fault 0", "fault 1"});
  CHECK(all.masks == parts[0].masks);
  CHECK_THAT(results_text(all),
             Catch::Contains("4 faults: 0 passed, 0 with a note, 2 failed, 2 left untried. 1 finding."));
  CHECK_FALSE(merge_summaries({parts[0]}).ok());
  CHECK_FALSE(merge_summaries({parts[0], parts[0]}).ok());
  CHECK_FALSE(summary_from_json(parse_or_null("[1]")).ok());
}

}  // namespace
}  // namespace wt::harness::search::loop_test
