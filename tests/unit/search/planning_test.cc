// The sites of a service, their faults, and the order of the runs.
#include "harness/search/assessment.h"
#include "harness/search/rule_text.h"
#include "harness/search/sites.h"
#include "tests/catch.h"
#include "tests/unit/check/oracle/histories.h"

namespace wt::harness::search::planning_test {
namespace {

using namespace oracle::test;
using Texts = std::vector<std::string>;

SearchState list_faults(const History& first, const History& second, const Settings& settings = {}) {
  SearchState state;
  add_request_steps(oracle::measure({{{first}, {second}}}, {}, settings.overrides), settings, state);
  describe_gaps(settings, state);
  return state;
}

Texts names_of(const std::vector<Trial>& trials) {
  Texts names;
  names.reserve(trials.size());
  for (const Trial& trial : trials) names.push_back(trial.name());
  return names;
}

TEST_CASE("a service inside the test's process gets faults on its own topics only, and no signals") {
  const SearchState state = list_faults(billing(kTest), billing(kTest));
  const std::vector<Trial> trials = class_trials(state.catalogue);
  REQUIRE_FALSE(trials.empty());
  CHECK(trials.front().name() == "refuse Produce invoices by rdkafka #1");
  for (const Trial& trial : trials) {
    const faults::Site& site = trial.faults[0].site;
    CHECK(site.topic == (site.api == "Produce" ? "invoices" : "orders"));
    CHECK_FALSE(rule_of(trial.faults[0]).contains("restart"));
  }
  CHECK_THAT(state.summary.absent, Catch::VectorContains(std::string(
                                       "'kill before', 'kill after', 'kill while processing', 'stall and "
                                       "kill at', 'zombie at': the service cannot be restarted.")));
}

TEST_CASE("Pulsar commands get Pulsar's errors, lost responses and a zombie") {
  History history = with_pulsar(billing());
  const auto rule_named = [&history](const std::string& name) {
    const std::vector<Trial> trials = find_trials(list_faults(history, history).catalogue, name).first;
    return trials.empty() ? json::value() : json::value(rule_of(trials[0].faults[0]));
  };
  CHECK(text_at(rule_named("refuse SEND invoices by rdkafka"), "error") == "NotAllowedError");
  CHECK(text_at(rule_named("retriable error to SEND invoices by rdkafka"), "error") == "PersistenceError");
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
    for (const Trial& trial : class_trials(list_faults(history, history).catalogue)) {
      if (trial.has(faults::Subject::replicas) && trial.faults[0].nth == 1)
        names.push_back(trial.name().substr(0, trial.name().find(" at Produce invoices")));
    }
    return names;
  };
  CHECK(planned().empty());
  history.replication["invoices"].replicas = 1;
  CHECK(planned() == std::vector<std::string>{"power failure"});
  CHECK_THAT(remarks_text(list_faults(history, history).summary),
             Catch::Contains("invoices has only one replica"));
  history.replication["invoices"].replicas = 3;
  CHECK(planned() == std::vector<std::string>{"lagging followers", "power failure"});
  history.replication["invoices"].allows_unclean_election = true;
  CHECK(planned() == std::vector<std::string>{"lagging followers", "power failure", "unclean election"});
}

TEST_CASE("a rebalance needs a member of a group, and a stall with a kill one that commits late") {
  const auto plans = [](const History& history, Kind kind) {
    return std::ranges::any_of(class_trials(list_faults(history, history).catalogue),
                               [kind](const Trial& trial) { return trial.has({kind}); });
  };
  oracle::test::Script prompt;
  prompt.history = billing();
  CHECK_FALSE(plans(prompt.history, Kind::rebalance));
  prompt.request(kService, "OffsetFetch", "orders").group = "billing";
  CHECK((plans(prompt.history, Kind::rebalance) && !plans(prompt.history, Kind::stall_and_kill)));
  oracle::test::Script late;
  late.feed();
  late.request(kService, "OffsetFetch", "orders").group = "billing";
  late.read(kService, "orders", 0);
  late.invoice(0);
  late.commit(kService, "orders", 1);
  CHECK(plans(late.history, Kind::stall_and_kill));
}

TEST_CASE("a spared service gets no fault") {
  Settings settings;
  settings.overrides.spare = {"billing.*"};
  CHECK(list_faults(billing(), billing(), settings).catalogue.steps.empty());
}

TEST_CASE("a request that the test sends too gets no fault") {
  History history = billing();
  history.requests.push_back(history.requests.front());
  history.requests.back().topics = {"invoices"};
  const SearchState state = list_faults(history, history);
  for (const Step& step : state.catalogue.steps) CHECK(step.fault.site.api != "Produce");
  CHECK_THAT(state.summary.limits.at(0), Catch::Contains("the test sends the same request"));
}

TEST_CASE("names that differ between runs stay out of the faults") {
  History second = billing(kService, "orders-7fb2");
  for (ClientRequest& request : second.requests) request.client_id = "host-4711";
  CHECK_THAT(names_of(class_trials(list_faults(billing(kService, "orders-7a31"), second).catalogue)),
             Catch::VectorContains(std::string("evict before OffsetCommit orders-* #2")));
}

TEST_CASE("every planned fault can be named, and kills come first") {
  const Catalogue catalogue = list_faults(billing(), billing()).catalogue;
  Settings settings;
  settings.pairs = true;
  const std::vector<Trial> trials = Plan::make(catalogue, settings)->listed();
  CHECK(trials.front().name() == "kill before Produce invoices by rdkafka #1");
  CHECK(trials.back().faults.size() == 2);
  for (const Trial& trial : trials) {
    const std::vector<Fault> found = find_trials(catalogue, trial.name()).first.at(0).faults;
    CHECK(faults::to_json(found) == faults::to_json(trial.faults));
    CHECK(faults::to_json(faults::faults_from_json(faults::to_json(found))) == faults::to_json(found));
  }
  for (const char* wrong :
       {"", "kill before Produce orders by rdkafka #1", "slow Produce invoices by rdkafka #0"})
    CHECK(find_trials(catalogue, wrong).first.empty());
  Texts shared;
  for (settings.shards = 3; settings.shard < settings.shards; ++settings.shard) {
    const Texts part = names_of(Plan::make(catalogue, settings)->listed());
    CHECK_FALSE(part.empty());
    shared.insert(shared.end(), part.begin(), part.end());
  }
  CHECK_THAT(shared, Catch::Matchers::UnorderedEquals(names_of(trials)));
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

}  // namespace
}  // namespace wt::harness::search::planning_test
