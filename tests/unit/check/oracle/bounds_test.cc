// Where each excuse ends.
#include "harness/check/oracle/decision.h"
#include "harness/check/oracle/replays.h"
#include "tests/catch.h"
#include "tests/unit/check/oracle/histories.h"

namespace wt::harness::oracle::bounds_test {
namespace {

using test::kReplacement;
using test::kService;
using test::Script;

Judgement decided(const Baseline& baseline, const Script& run, FaultFacts faults = {}) {
  faults.count = 1;
  faults.struck_ns = 0;
  return decide(&baseline, {.history = run.history}, faults);
}

Script billed() {
  Script run;
  run.feed();
  for (int order = 0; order < 3; ++order) run.bill(order);
  return run;
}

TEST_CASE("Copies after a peer's failure must end") {
  const Baseline baseline = test::baseline_of(billed().history);
  Script run = billed();
  run.history.is_restless = true;
  for (int copy = 0; copy < 5; ++copy, run.history.end_ns += kSecond_ns) run.invoice(1);
  CHECK(decided(baseline, run, {.fails_peer = true}).verdict.symptom == Symptom::endless_copies);
  run.history.end_ns += 10 * kSecond_ns;
  CHECK(decided(baseline, run, {.fails_peer = true}).verdict.kind == VerdictKind::redelivered);
}

TEST_CASE("A redelivery excuses no copy of what was written before that input came") {
  const Baseline baseline = test::baseline_of(billed().history);
  Script run = billed();
  run.bill(2);
  CHECK(decided(baseline, run).verdict.kind == VerdictKind::redelivered);
  run.invoice(0);
  CHECK(decided(baseline, run).verdict.kind == VerdictKind::duplicate);
}

TEST_CASE("A member may go back behind its commit only to a checkpoint") {
  const bool resets = GENERATE(false, true);
  const std::string checkpoint = GENERATE("none", "ahead", "written");
  Script run = billed();
  const RunEvent write{.kind = RunEvent::Kind::file,
                       .time_ns = run.history.end_ns,
                       .service = "billing.py",
                       .writes = true,
                       .is_sought = true};
  run.history.events = std::make_shared<std::vector<RunEvent>>(checkpoint == "none" ? 0 : 1, write);
  const Baseline baseline = test::baseline_of(run.history);
  if (checkpoint == "ahead") run.history.events.reset();
  run.kill();
  for (const char* api : {"JoinGroup", "SyncGroup"})
    run.request(kReplacement, api, "orders").group = "billing";
  if (resets) run.request(kReplacement, "ListOffsets", "orders").wants_earliest = true;
  for (int order = 0; order < 3; ++order) run.bill(order, kReplacement);
  const char* const otherwise = resets || checkpoint == "none" ? "duplicate" : "unexplained";
  CHECK(verdict_name(decided(baseline, run).verdict.kind) ==
        (checkpoint == "ahead" ? "redelivered" : otherwise));
}

TEST_CASE("A Pulsar consumer that seeks to the start replays what it has acknowledged") {
  Script run = billed();
  const std::size_t seek = run.history.requests.size();
  run.request(kService, "Fetch", "orders").wants_earliest = true;
  run.bill(0);
  History history = test::with_pulsar(run.history);
  history.commits.clear();
  for (ClientRequest& request : history.requests) request.group = "billing";
  CHECK(find_replays(history, history).empty());
  history.requests[seek].api = "SEEK";
  CHECK(find_replays(history, history).size() == 1);
}

TEST_CASE("A peer's failure excuses no copy of finished work") {
  Script run = billed();
  run.history.events = std::make_shared<std::vector<RunEvent>>();
  const Baseline baseline = test::baseline_of(run.history);
  const FaultFacts faults{.count = 1, .struck_ns = run.history.end_ns, .fails_peer = true};
  run.invoice(2);
  CHECK(decide(&baseline, {run.history}, faults).verdict.kind == VerdictKind::redelivered);
  run.invoice(0);
  CHECK(decide(&baseline, {run.history}, faults).verdict.kind == VerdictKind::duplicate);
}

TEST_CASE("A front whose calls fail long after the fault is stuck") {
  const Baseline baseline = test::baseline_of(billed().history);
  const Controls controls{
      .calls = {.failures = {"POST / #5 got the status 500"}, .fails_after_recovery = true}};
  CHECK(decide(&baseline, {billed().history}, {.count = 1}, controls).verdict.kind == VerdictKind::stuck);
}

TEST_CASE("An old copy must not be the last of its key in a compacted topic") {
  const bool is_compacted = GENERATE(false, true);
  Script run = billed();
  if (is_compacted) run.history.compacted_topics = {"prices"};
  for (const char* price : {"old", "new"}) run.write(kService, "prices", "tea", price);
  const Baseline baseline = test::baseline_of(run.history);
  run.write(kService, "prices", "tea", "old");
  CHECK((decided(baseline, run, {.fails_peer = true}).verdict.symptom == Symptom::stale_value) ==
        is_compacted);
  run.write(kService, "prices", "tea", "new");
  CHECK(decided(baseline, run, {.fails_peer = true}).verdict.kind == VerdictKind::redelivered);
}

TEST_CASE("A periodic key must come back after a restart") {
  const auto beat = [](Script run, int pid, int seconds, const std::vector<std::string>& keys) {
    for (; seconds > 0; --seconds) {
      run.history.end_ns += kSecond_ns;
      for (const std::string& key : keys) run.write(pid, "stock", key, "5");
    }
    return run;
  };
  Script run = beat(billed(), kService, 2, {"tea", "jam"});
  const Baseline baseline =
      measure({{{run.history}}, {}, Observation{beat(run, kService, 9, {"tea", "jam"}).history}});
  run.history.end_ns += kMillisecond_ns;
  run.kill();
  CHECK(is_survival(decided(baseline, beat(run, kReplacement, 4, {"tea", "jam"})).verdict.kind));
  CHECK(decided(baseline, beat(run, kReplacement, 4, {"tea"})).verdict.kind == VerdictKind::lost);
}

TEST_CASE("Records that share an id must keep sharing it, and each part has its own proposal") {
  const auto leg = [](Script& run, const std::string& key, const std::string& id,
                      const std::string& request) {
    run.write(kService, "legs", key, R"({"cents":1,"id":"transfer-)" + id + "\"}").headers = {
        {"request", "request-" + request}};
  };
  const auto transfers = [&leg](const std::string& salt, const std::string& last) {
    Script run = billed();
    for (const std::string key : {"a1", "a2", "b1", "b2"})
      leg(run, key, salt + (key == "b2" ? last : key.substr(0, 1)), salt + key);
    return run;
  };
  const Baseline baseline = measure({{{transfers("x", "b").history}, {transfers("y", "b").history}}});
  Script run = transfers("z", "b");
  CHECK(decided(baseline, run).verdict.kind == VerdictKind::passed);
  CHECK(decided(baseline, transfers("z", "c")).verdict.symptom == Symptom::split_id);
  leg(run, "a1", "new", "new");
  const std::vector<Proposal> proposals = decided(baseline, run, {.fails_peer = true}).proposals;
  REQUIRE(proposals.size() == 2);
  CHECK(proposals[0].promise.varies == std::vector<std::string>{"headers.request"});
  CHECK(proposals[1].promise.varies == std::vector<std::string>{"value.id"});
}

TEST_CASE("A service that commits nothing after a failed write is stuck, and has lost nothing") {
  const Baseline baseline = test::baseline_of(billed().history);
  Script run;
  run.feed();
  for (int order = 0; order < 3; ++order) run.read(kService, "orders", order);
  run.invoice(1);
  CHECK(decided(baseline, run).verdict.kind == VerdictKind::stuck);
  run.commit(kService, "orders", 2);
  CHECK(decided(baseline, run).verdict.kind == VerdictKind::lost);
}

TEST_CASE("Harm without faults is a doubt until a promise accepts it") {
  const auto doubts = [](const History& history, const std::string& promise = "") {
    const Observation run{history};
    return measure({{run}, {}, run}, test::promised(promise)).doubts.size();
  };
  History refused = billed().history;
  CHECK(doubts(refused) == 0);
  for (ClientRequest& request : refused.requests)
    request.error = request.commits() ? "GROUP_AUTHORIZATION_FAILED" : "";
  CHECK(doubts(refused) == 1);
  History pulsar = test::with_pulsar(billed().history);
  for (ClientRequest& request : pulsar.requests) request.group = request.writes() ? "" : "billing";
  pulsar.backlogs[{"orders", "billing"}] = 0;
  CHECK(doubts(pulsar) == 0);
  pulsar.backlogs[{"orders", "billing"}] = 1;
  CHECK(doubts(pulsar) == 1);
  CHECK(doubts(pulsar, R"(topic: "orders" allow: "unexplained")") == 0);
}

}  // namespace
}  // namespace wt::harness::oracle::bounds_test
