// The outages of calls are ordinary faults, and a pass says what it has covered.
#include <algorithm>
#include <chrono>
#include <filesystem>
#include <string>
#include <vector>

#include "tests/catch.h"
#include "wavetank/campaign.h"

namespace call_outages_test {
namespace {

namespace sim = wavetank::sim;
using Outcome = sim::Coverage::Outcome;
using std::chrono::seconds;

sim::Fault lost_commit() {
  return {"outage: lose responses to Producer::commit"};
}

void books_again(sim::Run& run) {
  sim::Producer first(run, "books");
  const bool is_booked = first.begin() && first.send("ledger", "entry") && first.commit();
  run.heal();
  if (is_booked) return;
  sim::Producer second(run, "books");
  if (second.begin() && second.send("ledger", "entry")) second.commit();
  run.cluster().advance(seconds(1));
  run.expect(run.records("ledger").size() < 2, "booked.twice");
}

sim::Campaign small_campaign() {
  sim::Campaign campaign{.explain = false, .without = {"cluster:"}, .print_progress = false};
  campaign.cluster.topics["ledger"] = {};
  campaign.cluster.broker_configs = {{"offsets.topic.num.partitions", "1"},
                                     {"transaction.state.log.num.partitions", "1"}};
  return campaign;
}

bool is_outage(const sim::Fault& fault) {
  return fault.point.starts_with("outage: ");
}

const sim::Coverage::Call& call_in(const sim::Result& result, std::string_view name) {
  const auto found = std::ranges::find(result.coverage.calls, name, &sim::Coverage::Call::name);
  REQUIRE(found != result.coverage.calls.end());
  return *found;
}

}  // namespace

TEST_CASE("A function that takes a failed commit for an abort fails, after all other faults") {
  sim::Campaign campaign = small_campaign();
  campaign.pairs = 3;
  campaign.jobs = GENERATE(1, 2);
  const sim::Result result = campaign.run(books_again);
  REQUIRE(result.failures.size() == 1);
  const sim::Failure& failure = result.failures.front();
  CHECK(failure.check == "booked.twice");
  CHECK(failure.injected == std::vector{lost_commit()});
  CHECK_THAT(failure.repeat, Catch::Contains(R"({{"outage: lose responses to Producer::commit #1"}})"));
  CHECK(call_in(result, "commit").runs.at(Outcome::failure_with_effect) == 1);

  campaign.without.emplace_back(GENERATE("outages", "outage:"));
  const sim::Result earlier = campaign.run(books_again);
  CHECK(earlier.ok());
  CHECK(failure.run >= earlier.runs);
  CHECK(std::ranges::count(call_in(earlier, "commit").missing, Outcome::failure_with_effect) == 1);

  campaign.without.back() = "outage: lose responses to Producer::commit";
  CHECK(campaign.run(books_again).runs == result.runs - 1);
  campaign.without.pop_back();
  campaign.only = failure.run;
  CHECK(campaign.run(books_again).failures.at(0).injected == failure.injected);
}

TEST_CASE("The outages follow the other candidates, and a list shrinks to the one that matters") {
  const sim::Campaign campaign = small_campaign();
  const std::vector<sim::Fault> candidates = campaign.faults(books_again);
  CHECK(std::ranges::is_partitioned(candidates, std::not_fn(is_outage)));
  CHECK(std::ranges::count_if(candidates, is_outage) == 6);
  std::vector<sim::Fault> faults = {
      {"kafka.request.received", "close", 2}, lost_commit(), {"append.admitted", "delay"}};
  REQUIRE(!campaign.run_with(books_again, faults).ok());
  for (bool shrinks = true; shrinks;) {
    const auto simpler = sim::shrink_faults(faults, candidates);
    const auto failing = std::ranges::find_if(
        simpler, [&](const auto& one) { return !campaign.run_with(books_again, one).ok(); });
    shrinks = failing != simpler.end();
    if (shrinks) faults = *failing;
  }
  CHECK(faults == std::vector{lost_commit()});
}

TEST_CASE("A call that only a recovery makes has outages to draw") {
  const auto program = [](sim::Run& run) {
    sim::Producer shop(run, "books");
    if (shop.begin() && !shop.send("ledger", "entry")) shop.abort();
  };
  CHECK(std::ranges::count(small_campaign().faults(program),
                           sim::Fault{"outage: lose requests of Producer::abort"}) == 1);
}

TEST_CASE("An outage ends with its call, and strikes neither after heal nor without a request") {
  sim::Campaign campaign = small_campaign();
  campaign.cluster.strict = true;
  const sim::Fault lost{"outage: lose requests of Producer::send"};
  const sim::Result retried = campaign.run_with(
      [](sim::Run& run) {
        sim::Producer shop(run);
        run.expect(!shop.send("ledger", "first") && shop.error() == "REQUEST_TIMED_OUT", "fails");
        run.expect(shop.send("ledger", "second").has_value(), "recovers");
      },
      {lost});
  INFO(retried.report());
  CHECK((retried.ok() && retried.unreached.empty()));

  const sim::Result spared = campaign.run_with(
      [](sim::Run& run) {
        sim::Producer shop(run, "books");
        run.expect(shop.begin() && shop.commit(), "empty");
        run.heal();
        run.expect(shop.begin() && shop.send("ledger", "entry") && shop.commit(), "healed");
      },
      {lost, lost_commit()});
  INFO(spared.report());
  CHECK(spared.failures.at(0).check == "inconclusive");
  CHECK(spared.unreached == std::vector{lost, lost_commit()});
}

TEST_CASE("The timeline of a failure has the outage, and what each call has returned") {
  sim::Campaign campaign = small_campaign();
  campaign.explain = true;
  const auto program = [](sim::Run& run) {
    run.cluster().write("ledger", {{"tea"}, {"jam"}});
    sim::Consumer billing(run, "billing", {"ledger"});
    run.expect(billing.poll().size() == 2 && billing.commit(), "committed");
  };
  const sim::Result result = campaign.run_with(program, {{"outage: lose responses to Consumer::commit"}});
  const sim::Failure& failure = result.failures.at(0);
  std::filesystem::remove(failure.recording);
  CHECK_THAT(failure.timeline, Catch::Contains("polls: tea, jam"));
  CHECK_THAT(failure.timeline, Catch::Contains("outage: lose responses to Consumer::commit #1"));
  CHECK_THAT(failure.timeline, Catch::Contains("commits its offsets: REQUEST_TIMED_OUT"));
  CHECK_THAT(failure.timeline, Catch::Contains("the outage ends, after "));
  CHECK(std::ranges::count(failure.timeline, '\n') < 50);
  CHECK_THAT(failure.timeline, !Catch::Contains("ends early"));
}

TEST_CASE("A heal() before the first client only waits for the cluster, and ends no outage") {
  const sim::Result result = small_campaign().run([](sim::Run& run) {
    run.heal();
    books_again(run);
  });
  REQUIRE_FALSE(result.ok());
  CHECK(result.failures.front().check == "booked.twice");
  CHECK(result.failures.front().injected == std::vector{lost_commit()});
}

TEST_CASE("A pass counts the outcomes of each call and the runs that have reached each expectation") {
  const auto program = [](sim::Run& run) {
    sim::Producer shop(run);
    const bool is_sent = shop.send("ledger", "entry").has_value();
    run.heal();
    run.expect(true, "always");
    run.expect(true, "always");
    if (!is_sent) run.expect(true, "after a failure");
  };
  sim::Campaign campaign = small_campaign();
  campaign.without.emplace_back("outage: lose responses to");
  const sim::Result result = campaign.run(program);
  REQUIRE(result.ok());
  const sim::Coverage::Call& send = call_in(result, "send");
  const std::uint64_t failures = send.runs.at(Outcome::failure_without_effect);
  CHECK(send.runs.at(Outcome::success) + failures == result.runs);
  CHECK(send.missing == std::vector{Outcome::failure_with_effect});
  CHECK(call_in(result, "commit").runs.empty());
  CHECK(result.coverage.expectations ==
        std::map<std::string, std::uint64_t>{{"after a failure", failures}, {"always", result.runs}});
  CHECK(std::ranges::all_of(result.notes,
                            [](const std::string& note) { return note.find("never") == note.npos; }));
  CHECK_THAT(result.report(), Catch::Matches(R"([\s\S]*Producer::Producer +\d+ +- +-\n[\s\S]*)"));
  CHECK_THAT(result.report(), Catch::Matches(R"([\s\S]*Producer::send +\d+ +\d+ +never\n[\s\S]*)"));
  CHECK_THAT(result.report(), Catch::Contains("No run called Producer::begin, Producer::send_offset, "));
  CHECK_THAT(result.report(),
             Catch::Contains("run.expect: after a failure " + std::to_string(failures) + ", always "));
}

TEST_CASE("The coverage of checks whose names come from data stays small") {
  const sim::Result result = small_campaign().run_with(
      [](sim::Run& run) {
        for (int order = 0; order < 3000; ++order) run.expect(true, "order \xff" + std::to_string(order));
      },
      {});
  CHECK(result.coverage.expectations.size() == 1000);
  CHECK(
      result.coverage.expectations.contains("order \xff"
                                            "0"));
  CHECK(result.report().size() < 600);
}

}  // namespace call_outages_test
