// The judge that ends each run of a campaign, and what a campaign says when it has shown nothing.
#include "harness/api/cluster_impl.h"
#include "sim/clients/history.h"
#include "tests/catch.h"
#include "wavetank/campaign.h"

namespace wavetank::campaign_judge_test {
namespace {

std::string check_of(const sim::Result& result) {
  UNSCOPED_INFO(result.report());
  return result.ok() ? "" : result.failures.front().check;
}

TEST_CASE("a campaign finds a broken guarantee without an assertion") {
  const bool is_broken = GENERATE(false, true);
  const auto program = [is_broken](sim::Run& run) {
    sim::Producer shop(run, "shop");
    run.expect(shop.begin() && shop.send("orders", "tea") && shop.commit(), "refused");
    // So it would look if the broker had committed what the producer has aborted.
    if (is_broken) detail::ClusterImpl::of(run.cluster()).history->transactions.back() = {};
  };
  CHECK(check_of(sim::Campaign{.explain = false}.run_with(program, {})) ==
        (is_broken ? "history.aborted-read" : ""));
}

TEST_CASE("what settings permit fails a campaign only after expect_exactly_once") {
  const bool is_strict = GENERATE(false, true);
  sim::Campaign campaign{.explain = false};
  const auto doubles = [is_strict](sim::Run& run) {
    if (is_strict) run.expect_exactly_once();
    sim::Producer(run, {.idempotent = false}).send("orders", "tea");
  };
  CHECK(check_of(campaign.run_with(doubles, {})).empty());
  CHECK(check_of(campaign.run_with(doubles, {{"kafka.produce.appended", "crash_leader"}})) ==
        (is_strict ? "history.duplicate" : ""));
  const auto loses = [is_strict](sim::Run& run) {
    if (is_strict) run.expect_exactly_once();
    run.cluster().create_topic("orders");
    run.cluster().execute(R"({"do":"add_rule","point":"replica.fetch","action":"refuse"})");
    run.cluster().advance(std::chrono::seconds(1));
    sim::Producer(run, {.acks = sim::ProducerOptions::Acks::leader}).send("orders", "tea");
    run.cluster().crash_leader("orders");
  };
  campaign.cluster.log_kind = LogKind::replicated;
  CHECK(check_of(campaign.run_with(loses, {})) == (is_strict ? "history.lost" : ""));
}

TEST_CASE("an error that a rule has forged is a note and no failure") {
  const auto program = [](sim::Run& run) {
    sim::Producer shop(run);
    shop.send("orders", "tea");
    run.cluster().execute(R"({"do":"add_rule","point":"kafka.request.received","action":"answer_after",)"
                          R"("api":"Produce","error":"INVALID_RECORD"})");
    shop.send("orders", "jam");
  };
  const sim::Result result = sim::Campaign().run_with(program, {});
  CHECK(check_of(result).empty());
  CHECK_THAT(result.report(), Catch::Contains("despite history.refused-read, because a rule has forged"));
}

TEST_CASE("a campaign says that no real client can connect, and that no record was written") {
  const sim::Result empty =
      sim::Campaign().run_with([](sim::Run& run) { (void)run.cluster().client_config(); }, {});
  CHECK(empty.ok());
  CHECK_THAT(empty.report(), Catch::Contains("has no sockets") && Catch::Contains("No record was written"));
  const auto writes = [](sim::Run& run) { sim::Producer(run).send("orders", "tea"); };
  CHECK(sim::Campaign{.without = {"cluster:"}}.run(writes).notes.empty());
}

}  // namespace
}  // namespace wavetank::campaign_judge_test
