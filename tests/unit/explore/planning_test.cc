// Roles, sites, the order of faults, confirmation and merging.

#include "harness/explore/rule_text.h"
#include "harness/explore/summary.h"
#include "tests/catch.h"
#include "tests/unit/explore/histories.h"

namespace wt::harness::explore::test {
namespace {

using Texts = std::vector<std::string>;

Texts names_of(const std::vector<Trial>& trials) {
  Texts names;
  names.reserve(trials.size());
  for (const Trial& trial : trials) names.push_back(trial.name);
  return names;
}

Outcome outcome_of(const std::string& fault, VerdictKind kind) {
  Outcome outcome;
  outcome.fault = fault;
  outcome.verdict.kind = kind;
  return outcome;
}

TEST_CASE("the process that feeds the input is the test, even below a wrapper and with the same client id") {
  const Roles roles = infer_roles(billing());
  CHECK(describe_roles(roles) ==
        Texts{"service   billing.py, client rdkafka: writes invoices, reads orders as billing",
              "test      orders_flow.py, client rdkafka: writes orders, reads invoices"});
  CHECK(roles.restartable == std::map<int, int>{{kService, 0}});
  CHECK(roles.guess.empty());
}

TEST_CASE("a service inside the test's process gets faults on its own topics only, and no signals") {
  const Baseline baseline = learn(billing(kTest), billing(kTest));
  const std::vector<Trial> trials = plan_trials({baseline}, false);
  REQUIRE_FALSE(trials.empty());
  CHECK(trials.front().name == "refuse Produce invoices by rdkafka #1");
  for (const Trial& trial : trials) {
    const Site& site = trial.faults[0].site;
    CHECK(site.topic == (site.api == "Produce" ? "invoices" : "orders"));
    CHECK_FALSE(rule_of(trial.faults[0]).contains("restart"));
  }
  CHECK_THAT(baseline.limits.at(0), Catch::Contains("Kills and pauses are left out"));
}

TEST_CASE("Pulsar commands get Pulsar's errors, lost responses and a zombie") {
  History history = with_pulsar(billing());
  const auto rule_named = [&history](const std::string& name) {
    const StatusOr<Trial> trial = find_trial({learn(history, history)}, name);
    return trial.ok() ? json::value(rule_of(trial->faults.at(0))) : json::value();
  };
  CHECK(text_at(rule_named("refuse SEND invoices by rdkafka"), "error") == "NotAllowedError");
  CHECK(text_at(rule_named("retriable error to SEND invoices by rdkafka"), "error") == "PersistenceError");
  CHECK(rule_named("retriable error to SUBSCRIBE orders by rdkafka").is_null());
  CHECK(text_at(rule_named("lose response to SEND invoices by rdkafka"), "action") == "close_after");
  CHECK(text_at(rule_named("zombie at ACK orders by rdkafka"), "action") == "pause_client");
  CHECK(text_at(rule_named("evict before ACK orders by rdkafka"), "action") == "expire_member");
  for (ClientRequest& request : history.requests) request.wants_receipt = request.commits();
  CHECK(rule_named("evict before ACK orders by rdkafka").is_null());
  ClientRequest& end = history.requests.emplace_back();
  end.pid = kService;
  end.pulsar = true;
  end.api = "END_TXN";
  CHECK(text_at(rule_named("kill after END_TXN"), "action") == "kill_client_after");
  CHECK(text_at(rule_named("fence before END_TXN"), "action") == "abort_transaction");
  CHECK(text_at(rule_named("retriable error to END_TXN"), "error") == "TransactionCoordinatorNotFound");
}

TEST_CASE("the faults of replication need a replicated log, and two of them need followers") {
  History history = billing();
  const auto planned = [&history] {
    std::vector<std::string> names;
    for (const Trial& trial : plan_trials({learn(history, history)}, false)) {
      if (is_replication_fault(trial.faults[0].kind) && trial.faults[0].nth == 1)
        names.push_back(trial.name.substr(0, trial.name.find(" at Produce invoices")));
    }
    return names;
  };
  CHECK(planned().empty());
  history.replication["invoices"].replicas = 1;
  CHECK(planned() == std::vector<std::string>{"power failure"});
  CHECK_THAT(learn(history, history).limits.at(0), Catch::Contains("invoices, which has only one replica"));
  history.replication["invoices"].replicas = 3;
  CHECK(planned() == std::vector<std::string>{"lagging followers", "power failure"});
  history.replication["invoices"].allows_unclean_election = true;
  CHECK(planned() == std::vector<std::string>{"lagging followers", "power failure", "unclean election"});
}

TEST_CASE("the tools of a shell script are not taken for the service") {
  Script script;
  script.history.processes[30].arguments = {"./reader"};
  script.feed();
  script.bill(0);
  script.read(30, "invoices", 0);
  for (const Activity& activity : infer_roles(script.history).activities)
    CHECK(activity.service == (activity.pid == kService));
}

TEST_CASE("--spare and --target correct the roles, but never make the command killable") {
  History history = billing();
  CHECK(plan_trials({learn(history, history, {{"billing.*"}, {}})}, false).empty());
  history.processes[kTest].is_host = true;
  const Roles roles = infer_roles(history, {{}, {"write:orders", "read:invoices", "absent"}});
  CHECK(roles.is_service(history.requests.front()));
  CHECK(roles.matched_overrides == std::set<std::string>{"write:orders", "read:invoices"});
  CHECK_FALSE(roles.restartable.contains(kTest));
}

TEST_CASE("a targeted service is not killed when it is the command itself") {
  History history = billing();
  history.processes[kService].is_host = true;
  CHECK(infer_roles(history, {{}, {"billing.py"}}).restartable.empty());
}

TEST_CASE("a request that the test sends too gets no fault") {
  History history = billing();
  history.requests.push_back(history.requests.front());
  history.requests.back().topics = {"invoices"};
  const Baseline baseline = learn(history, history);
  for (const SiteUse& use : baseline.sites) CHECK(use.site.api != "Produce");
  CHECK_THAT(baseline.limits.at(0), Catch::Contains("the test sends the same request"));
}

TEST_CASE("names that differ between runs stay out of the faults") {
  History second = billing(kService, "orders-7fb2");
  for (ClientRequest& request : second.requests) request.client_id = "host-4711";
  CHECK_THAT(names_of(plan_trials({learn(billing(kService, "orders-7a31"), second)}, false)),
             Catch::VectorContains(std::string("evict before OffsetCommit orders-* #2")));
}

TEST_CASE("every planned fault can be named, and kills come first") {
  const std::vector<Baseline> baselines = {learn(billing(), billing())};
  const std::vector<Trial> trials = plan_trials(baselines, true);
  CHECK(trials.front().name == "kill before Produce invoices by rdkafka #1");
  CHECK(trials.back().faults.size() == 2);
  std::set<std::uint64_t> shards;
  for (const Trial& trial : trials) {
    const StatusOr<Trial> found = find_trial(baselines, trial.name);
    REQUIRE(found.ok());
    CHECK(rule_of(found->faults.back()) == rule_of(trial.faults.back()));
    shards.insert(shard_of(trial, 3));
  }
  CHECK(shards == std::set<std::uint64_t>{0, 1, 2});
  for (const char* wrong :
       {"", "kill before Produce orders by rdkafka #1", "slow Produce invoices by rdkafka #0"})
    CHECK_FALSE(find_trial(baselines, wrong).ok());
}

TEST_CASE("a rule is spelled for each language") {
  const json::value rule = parse_or_null(
      R"({"point":"p","api":"Produce","client_id":"a \"b","nth":2,"action":"answer","error":"E","delay_ms":200})");
  CHECK(rule_text(rule, "python") ==
        R"(wavetank.on("p").api("Produce").client_id("a \"b").nth(2).after(0.2).answer("E"))");
  CHECK(rule_text(rule, "go") ==
        R"(tank.On("p").API("Produce").ClientID("a \"b").Nth(2).After(200 * time.Millisecond).Answer("E"))");
  CHECK(rule_text(rule, "node") ==
        R"(await tank.on("p").api("Produce").clientId("a \"b").nth(2).after(200).answer("E");)");
  CHECK(language_of({{"./test.sh"}, {"/usr/bin/java", "-jar", "x.jar"}}) == "java");
}

TEST_CASE("a failure that does not recur is not confirmed, and the next fault with that cause is repeated") {
  Sweep sweep({{0, {}, "a"}, {0, {}, "b"}, {0, {}, "a + c"}}, 2);
  const auto run = [&sweep](const std::string& expected, VerdictKind kind) {
    const Job job = sweep.next().value();
    REQUIRE(sweep.trial(job).name == expected);
    sweep.finish(job, outcome_of(expected, kind));
  };
  run("a", VerdictKind::stuck);
  run("a", VerdictKind::stuck);
  run("a", VerdictKind::passed);
  CHECK_FALSE(sweep.findings().at(0).confirmed);
  for (int i = 0; i < 3; ++i) run("b", VerdictKind::stuck);
  CHECK_FALSE(sweep.next());
  REQUIRE(sweep.findings().size() == 1);
  CHECK(sweep.findings()[0].confirmed);
  CHECK(sweep.findings()[0].example.fault == "b");
  CHECK(sweep.planned() == 2);
}

TEST_CASE("a failure is announced once, and counts when the time ends before its repeats") {
  Sweep sweep({{0, {}, "a"}, {0, {}, "b"}}, 2);
  const Job first = sweep.next().value();
  const Job second = sweep.next().value();
  CHECK(sweep.finish(first, outcome_of("a", VerdictKind::test_fails)));
  CHECK_FALSE(sweep.finish(second, outcome_of("b", VerdictKind::test_fails)));
  const bool is_refuted = GENERATE(false, true);
  if (is_refuted) sweep.finish(sweep.next().value(), outcome_of("a", VerdictKind::passed));
  sweep.abandon();
  CHECK(sweep.findings().at(0).confirmed == !is_refuted);
}

TEST_CASE("one patient run tells a test that hangs from one with a long deadline") {
  Sweep sweep({{0, {}, "a"}, {0, {}, "b"}}, 1);
  sweep.finish(sweep.next().value(), outcome_of("a", VerdictKind::timed_out));
  const Job again = sweep.next().value();
  CHECK((sweep.trial(again).name == "a" && again.patient));
  const bool hangs = GENERATE(false, true);
  sweep.finish(again, outcome_of("a", hangs ? VerdictKind::timed_out : VerdictKind::passed));
  CHECK(sweep.outcomes().size() == 1);
  CHECK(sweep.next().value().patient == !hangs);
}

TEST_CASE("the first line of a client's known defect does not accuse the service") {
  Outcome outcome = outcome_of("fault", VerdictKind::stuck);
  outcome.verdict.known_defect = "the client never fetches";
  Summary summary;
  summary.findings.push_back({outcome, {"fault"}, 0, 0, true, ""});
  CHECK_THAT(results_text(summary), Catch::StartsWith("\nknown     stuck: A defect of the client library"));
}

TEST_CASE("a run that has shown nothing has its own count and is no pass") {
  Summary summary;
  summary.planned = 6;
  const auto add = [&summary](VerdictKind kind) {
    summary.outcomes.push_back(outcome_of(verdict_name(kind), kind));
    summary.outcomes.back().test = "passes";
    return is_conclusive(summary);
  };
  CHECK_FALSE(add(VerdictKind::missed));
  CHECK_FALSE(add(VerdictKind::not_judged));
  CHECK(add(VerdictKind::passed));
  CHECK_FALSE(add(VerdictKind::not_restarted));
  summary.outcomes.pop_back();
  CHECK_FALSE(add(VerdictKind::timed_out));
  add(VerdictKind::not_restarted);
  CHECK_THAT(
      results_text(summary),
      Catch::EndsWith(
          "6 faults: 1 passed, 0 with a note, 0 failed, 1 timed out, 1 could not restart the service, 2 "
          "checked nothing, 1 left untried. 0 findings, but the result is inconclusive.\n"));
  CHECK_THAT(junit_text(summary), Catch::Contains(R"(tests="6" failures="0" errors="2" skipped="3")"));
}

TEST_CASE("shards merge through JSON, and a missing or repeated shard is an error") {
  std::vector<Summary> parts;
  for (const std::int64_t shard : {0, 1}) {
    Summary part;
    part.shard = shard;
    part.shards = part.planned = 2;
    part.outcomes = {outcome_of("fault " + std::to_string(shard), VerdictKind::lost)};
    part.findings = {{part.outcomes[0], {part.outcomes[0].fault}, 2, shard, shard == 1, ""}};
    parts.push_back(summary_from_json(parse_or_null(json::serialize(summary_to_json(part)))).value());
  }
  const Summary all = merge_summaries(parts).value();
  REQUIRE(all.findings.size() == 1);
  CHECK(counts(all.findings[0]));
  CHECK(all.findings[0].faults == Texts{"fault 0", "fault 1"});
  CHECK_THAT(results_text(all),
             Catch::Contains("4 faults: 0 passed, 0 with a note, 2 failed, 2 left untried. 1 finding."));
  CHECK_FALSE(merge_summaries({parts[0]}).ok());
  CHECK_FALSE(merge_summaries({parts[0], parts[0]}).ok());
  CHECK_FALSE(summary_from_json(parse_or_null("[1]")).ok());
}

}  // namespace
}  // namespace wt::harness::explore::test
