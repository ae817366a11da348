// A consumer that starts at the end of a partition, as it does without a committed offset.
#include "tests/catch.h"
#include "tests/unit/check/oracle/histories.h"

namespace wt::harness::oracle::test::skips {
namespace {

// The service stores three orders in a database, and commits them at once.
struct Sink : Script {
  Baseline baseline;
  CheckOutput check{0, "0\n1\n2\n"};

  explicit Sink(bool has_check = true) {
    feed();
    Script usual = static_cast<const Script&>(*this);
    for (int order = 0; order < 3; ++order) usual.read(kService, "orders", order);
    usual.commit(kService, "orders", 3);
    Observation run{usual.history};
    if (has_check) run.check = check;
    baseline = measure({{run, run, run}, {run, run}, run}, {});
    join(kService);
  }
  void join(int pid) { request(pid, "OffsetFetch", "orders").group = "billing"; }
  void receive(int pid, int first, int end) {
    for (int order = first; order < end; ++order) read(pid, "orders", order);
  }
  void restart() {
    history.requests.back().hit = true;
    kill();
    join(kReplacement);
  }
  Verdict verdict() {
    history.end_ns += 30 * kSecond_ns;
    const Observation run{history, {}, baseline.check ? std::optional(check) : std::nullopt};
    return judge(baseline, run, {.count = 1, .at_requests = 1, .is_restartable = true}).verdict;
  }
};

TEST_CASE("a check that lacks skipped input differs, and names the offsets") {
  Sink run;
  run.receive(kService, 0, GENERATE(1, 3));
  run.restart();
  run.check.text = "";
  run.fetch_at_end(kReplacement, "orders");
  const Verdict verdict = run.verdict();
  CHECK(name_of(verdict) == "check-differs");
  CHECK(verdict.symptom == Symptom::skipped_input);
  CHECK_THAT(verdict.sentence, Catch::Contains("at the end of orders. It has skipped offsets 0 to 2 of"));
}

TEST_CASE("a member that joins again can skip what it has received itself") {
  Sink run;
  run.receive(kService, 0, 2);
  run.commit(kService, "orders", 1);
  run.history.requests.back().hit = true;
  run.join(kService);
  run.fetch_at_end(kService, "orders");
  run.check.text = "0\n";
  CHECK_THAT(run.verdict().sentence, Catch::Contains("skipped offsets 1 to 2"));
}

TEST_CASE("input that no instance has received is lost, also without a check") {
  Sink run(GENERATE(false, true));
  run.receive(kService, 0, 2);
  run.restart();
  CHECK(name_of(run.verdict()) == "stuck");
  run.fetch_at_end(kReplacement, "orders");
  CHECK(name_of(run.verdict()) == "lost");
  CHECK(run.verdict().topic == "orders");
}

TEST_CASE("skipping what a former instance has handled is no failure") {
  Sink run;
  run.receive(kService, 0, 3);
  run.restart();
  run.fetch_at_end(kReplacement, "orders");
  CHECK_FALSE(is_failure(run.verdict().kind));
}

TEST_CASE("a consumer that measures its lag, or reads the records later, has skipped nothing") {
  Sink run;
  run.receive(kService, 0, 1);
  run.restart();
  const bool reads_first = GENERATE(false, true);
  if (!reads_first) run.fetch_at_end(kReplacement, "orders");
  run.receive(kReplacement, 1, 3);
  if (reads_first) run.fetch_at_end(kReplacement, "orders");
  run.commit(kReplacement, "orders", 3);
  CHECK(name_of(run.verdict()) == "passed");
  run.check.text = "1\n2\n";
  CHECK(run.verdict().symptom == Symptom::check_lacks_lines);
}

TEST_CASE("a changelog that is resumed at its end is no skipped input") {
  Sink run(false);
  const auto log_changes = [](Script& script) {
    script.request(kService, "Fetch", "changelog");
    for (int order = 0; order < 3; ++order) script.write(kService, "changelog", "k", std::to_string(order));
  };
  Script usual;
  usual.history = run.baseline.first();
  log_changes(usual);
  run.baseline = baseline_of(usual.history);
  run.receive(kService, 0, 3);
  log_changes(run);
  run.commit(kService, "orders", 3);
  run.restart();
  run.fetch_at_end(kReplacement, "changelog");
  CHECK_FALSE(is_failure(run.verdict().kind));
}

}  // namespace
}  // namespace wt::harness::oracle::test::skips
