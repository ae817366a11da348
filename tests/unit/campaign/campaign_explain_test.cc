// What a campaign tells about a failure, and which recordings it leaves.
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <iterator>
#include <string>
#include <system_error>
#include <vector>

#include "tests/catch.h"
#include "wavetank/campaign.h"

namespace sim = wavetank::sim;

namespace {

struct RecordedCampaign {
  RecordedCampaign() {
    campaign.recording_folder =
        (std::filesystem::temp_directory_path() / ("wavetank-explain-test-" + std::to_string(::getpid())))
            .string();
  }
  RecordedCampaign(const RecordedCampaign&) = delete;
  RecordedCampaign& operator=(const RecordedCampaign&) = delete;
  ~RecordedCampaign() {
    std::error_code ignored;
    std::filesystem::remove_all(campaign.recording_folder, ignored);
  }
  std::ptrdiff_t recordings() const {
    std::error_code missing;
    return std::distance(std::filesystem::directory_iterator(campaign.recording_folder, missing), {});
  }
  sim::Campaign campaign;
};

void send_orders(sim::Run& run, int count) {
  run.cluster().create_topic("orders");
  run.heal();  // The first Produce would reach the leader too early, and be sent twice.
  sim::Producer shop(run);
  bool is_lost = false;
  for (int i = 0; i < count; ++i) {
    if (!shop.send("orders", "order " + std::to_string(i)) && run.fault("forgets \"it\"")) is_lost = true;
  }
  run.expect(!is_lost, "order.lost");
}

void send_few_orders(sim::Run& run) {
  send_orders(run, 3);
}

sim::Fault refused_send(std::uint64_t nth) {
  return {"kafka.request.received", "answer", nth, "Produce", "UNKNOWN_SERVER_ERROR"};
}

sim::Fault forgetting() {
  return {"forgets \"it\"", "", 1};
}

}  // namespace

TEST_CASE("A search's diagnosis leaves out what also holds without faults") {
  const auto program = [](sim::Run& run) {
    run.cluster().create_topic("orders");
    run.cluster().create_topic("drafts");
    run.heal();
    sim::Producer habit(run.named("habit"), "habit");
    sim::Producer victim(run.named("victim"), "victim");
    if (!habit.begin() || !habit.send("drafts", "a") || !victim.begin() || !victim.send("orders", "a"))
      return;
    const bool forgets = run.fault("forgets to commit");
    if (!forgets) (void)victim.commit();
    run.expect(!forgets, "uncommitted");
  };
  RecordedCampaign recorded;
  const sim::Result searched = recorded.campaign.run(program);
  const auto failure = std::ranges::find(searched.failures, "uncommitted", &sim::Failure::check);
  REQUIRE(failure != searched.failures.end());
  CHECK_THAT(failure->timeline,
             Catch::Contains("by the transaction victim") && !Catch::Contains("by the transaction habit"));
  CHECK_THAT(recorded.campaign.run_with(program, failure->injected).failures.at(0).timeline,
             Catch::Contains("by the transaction habit"));
}

TEST_CASE("A failure has the account of deliveries") {
  const auto program = [](sim::Run& run) {
    run.cluster().create_topic("orders");
    run.cluster().write("orders", {{"tea"}, {"jam"}});
    sim::Consumer billing(run, "billing", {"orders"});
    run.expect(billing.poll().empty(), "unexpected");
  };
  RecordedCampaign recorded;
  CHECK_THAT(recorded.campaign.run_with(program, {}).failures.at(0).timeline,
             Catch::Contains("deliveries:\n  group billing, orders-0: received offsets 0 to 1; has not "
                             "committed offsets 0 to 1"));
}

TEST_CASE("A failure has its faults, its timeline, its code and a recording") {
  RecordedCampaign recorded;
  const sim::Result result = recorded.campaign.run_with(send_few_orders, {refused_send(2), forgetting()});
  REQUIRE(result.failures.size() == 1);
  const sim::Failure& failure = result.failures.front();
  CHECK(failure.injected == std::vector{refused_send(2), forgetting()});
  CHECK(failure.repeat == R"(campaign.cluster.seed = 1; const auto result = campaign.run_with(program, )"
                          R"({{"refuse Produce #2"}, {"forgets \"it\" #1"}});)");
  const std::size_t own_fault = failure.timeline.find("forgets \"it\" #1");
  CHECK(failure.timeline.find("sends order 1") < own_fault);
  CHECK(own_fault < failure.timeline.find("sends order 2"));
  const wavetank::Replay replay = wavetank::replay_file(failure.recording);
  CHECK((replay.equal && replay.complete));
  CHECK_THAT(wt::test::stringify(result), Catch::Contains(failure.timeline) &&
                                              Catch::Contains(failure.repeat) &&
                                              Catch::Contains(failure.recording));
}

TEST_CASE("A long timeline keeps the lines around its faults") {
  RecordedCampaign recorded;
  const sim::Result result = recorded.campaign.run_with([](sim::Run& run) { send_orders(run, 200); },
                                                        {refused_send(50), forgetting()});
  REQUIRE(result.failures.size() == 1);
  CHECK_THAT(result.failures.front().timeline,
             Catch::Contains("sends order 49 ") && Catch::Contains("sends order 199 ") &&
                 Catch::Contains("lines left out") && !Catch::Contains("sends order 120 "));
}

TEST_CASE("Shrinking leaves only the recording of its last step") {
  RecordedCampaign recorded;
  CHECK(recorded.campaign.run_with(send_few_orders, {refused_send(1)}).ok());
  CHECK(recorded.recordings() == 0);
  CHECK_FALSE(
      recorded.campaign.run_with(send_few_orders, {refused_send(3), forgetting(), {"unused", "", 1}}).ok());
  CHECK_FALSE(recorded.campaign.run_with(send_few_orders, {refused_send(3), forgetting()}).ok());
  const sim::Result last = recorded.campaign.run_with(send_few_orders, {refused_send(1), forgetting()});
  CHECK(recorded.recordings() == 1);
  CHECK_FALSE(recorded.campaign.run_with([](sim::Run& run) { run.expect(false, "other.program"); }, {}).ok());
  CHECK(recorded.recordings() == 2);
  CHECK(std::filesystem::exists(last.failures.at(0).recording));
}

TEST_CASE("A failure without a timeline says why") {
  RecordedCampaign recorded;
  int runs = 0;
  const auto fails_once = [&runs](sim::Run& run) { run.expect(++runs > 1, "first"); };
  CHECK_THAT(recorded.campaign.run_with(fails_once, {}).report(),
             Catch::Contains("did not fail in the same way"));
  CHECK(recorded.recordings() == 0);
  sim::Campaign unwritable;
  unwritable.recording_folder = WT_SOURCE_DIR "/LICENSE/recordings";
  CHECK_THAT(unwritable.run_with([](sim::Run& run) { run.expect(false, "always"); }, {}).report(),
             Catch::Contains("no recording can be created in '" +
                             std::filesystem::absolute(unwritable.recording_folder).string() + "'"));
}

TEST_CASE("A fault of the program's own is listed even if only a recovery passes it") {
  const sim::Campaign campaign;
  const std::vector<sim::Fault> faults = campaign.faults(send_few_orders);
  CHECK(std::ranges::count(faults, forgetting()) == 1);
  CHECK(std::ranges::count(faults, refused_send(3)) == 1);
  const sim::Result result = campaign.run_with(send_few_orders, {forgetting()});
  CHECK(result.unreached == std::vector{forgetting()});
  CHECK_THAT(result.report(), Catch::Contains("did not reach this fault: forgets"));
  CHECK_THROWS_WITH(campaign.run_with(send_few_orders, {{"kafka.request.received", "close", 1, "Prodce"}}),
                    Catch::Contains("Prodce"));
}

TEST_CASE("A fault of the cluster is unreached unless its rule has fired, however the run ends") {
  sim::Campaign campaign;
  campaign.explain = false;
  const std::string ending = GENERATE("returns", "heals", "fails", "removes the rules");
  CAPTURE(ending);
  const auto program = [&ending](sim::Run& run) {
    run.cluster().create_topic("orders");
    (void)sim::Producer(run).send("orders", "a");
    if (ending == "heals") run.heal();
    if (ending == "removes the rules") run.cluster().remove_rules();
    run.expect(ending != "fails", "planted");
  };
  CHECK(campaign.run_with(program, {refused_send(1), refused_send(9)}).unreached ==
        std::vector{refused_send(9)});
}

TEST_CASE("A campaign that has no fault to try is inconclusive") {
  const sim::Campaign campaign;
  const auto does_nothing = [](sim::Run&) {};
  const sim::Result result = campaign.run(does_nothing);
  CHECK(result.failures.at(0).check == "inconclusive");
  CHECK_THAT(result.report(), Catch::Contains("has no fault to try"));
  CHECK_THROWS_WITH(campaign.faults(does_nothing), Catch::Contains("has no fault to try"));
}

TEST_CASE("A campaign accepts neither a misspelt fault nor a rule without an action") {
  sim::Campaign campaign;
  campaign.explain = false;
  const auto forgets_action = [](sim::Run& run) { (void)run.cluster().on("kafka.request.received"); };
  CHECK(campaign.run_with(forgets_action, {}).failures.at(0).check == "warning");
  const sim::Result result = campaign.run_with(send_few_orders, {refused_send(1), {"forgts", "", 1}});
  CHECK(result.failures.at(0).check == "inconclusive");
  CHECK_THAT(result.report(), Catch::Contains("'forgts'"));
  REQUIRE_FALSE(campaign.faults(send_few_orders).empty());
  CHECK(campaign.run_with(send_few_orders, {refused_send(9), forgetting()}).unreached.size() == 2);
}

TEST_CASE("A timeline keeps its order when the times get more digits") {
  RecordedCampaign recorded;
  const auto ship = [](sim::Run& run) {
    run.cluster().create_topic("orders");
    run.cluster().advance(std::chrono::hours(2 * 24));
    (void)sim::Producer(run).send("orders", "tea");
    run.cluster().advance(std::chrono::hours(10 * 24));
    run.expect(!run.fault("dies"), "order.lost");
  };
  const std::string timeline = recorded.campaign.run_with(ship, {{"dies"}}).failures.at(0).timeline;
  REQUIRE_THAT(timeline, Catch::Contains("dies #1"));
  CHECK(timeline.find("Produce orders-0") < timeline.find("dies #1"));
}

TEST_CASE("A report escapes the name and the text of an expectation") {
  RecordedCampaign recorded;
  const auto fails = [](sim::Run& run) {
    run.expect(!run.fault("it\x1b[1m"), "lost\x1b[2J\nok", "one\r\xff\ntwo");
  };
  const sim::Result result = recorded.campaign.run(fails);
  CHECK(result.failures.at(0).check == "lost\x1b[2J\nok");
  CHECK_THAT(result.report(), Catch::Contains("lost\\x1b[2J\\nok") && Catch::Contains("one\\r") &&
                                  Catch::Contains("\ntwo\n") && !Catch::Contains("\x1b") &&
                                  !Catch::Contains("\xff"));
}
