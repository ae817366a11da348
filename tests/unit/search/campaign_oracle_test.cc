// Explore's oracle in a campaign on a process.
#if __has_include(<librdkafka/rdkafka.h>) && (defined(__x86_64__) || defined(__aarch64__))
#include <cstdlib>
#include <regex>

#include "harness/core/text/text.h"
#include "harness/search/run_folder.h"
#include "tests/catch.h"
#include "wavetank/campaign.h"
#include "wavetank/process.h"

namespace campaign_oracle_test {
namespace {

namespace sim = wavetank::sim;
namespace search = wt::harness::search;
using Catch::Contains;

constexpr const char* kGreeter = WT_SOURCE_DIR "/tests/search/explore/greeter.py";
constexpr const char* kSignups =
    R"({"topic":"signups","partition":0,"offset":0,"key":"al","payload":"Al"}
       {"topic":"signups","partition":0,"offset":1,"key":"bo","payload":"Bo"})";

struct Greeting {
  Greeting() {
    campaign.explain = campaign.print_progress = false;
    campaign.cluster.broker_configs["offsets.topic.num.partitions"] = "1";
    campaign.cluster.topics = {{"signups", {}}, {"greetings", {}}};
    search::write_file(input, kSignups);
  }

  // It does what the command does.
  void serve(sim::Run& run, const std::string& name, const std::string& twin) const {
    run.cluster().advance(std::chrono::milliseconds(500));
    run.cluster().load(input, {true});
    const sim::Process greeter(run, name, {"python3", kGreeter, twin});
    sim::Process::settle(run);
  }

  std::function<void(sim::Run&)> judged(const std::string& name) const {
    return sim::with_oracle(campaign, [this, name](sim::Run& run) {
      serve(run, name, "buggy");
      return "";
    });
  }

  std::function<void(sim::Run&)> asserted(const std::string& twin) const {
    return [this, twin](sim::Run& run) {
      serve(run, "greeter", twin);
      run.expect(run.records("greetings").size() >= 2, "greeting.lost");
    };
  }

  search::Scratch folder;
  std::string input = folder.path() + "/input.jsonl";
  sim::Campaign campaign;
};

std::string between(const std::string& text, const std::string& first, const std::string& end) {
  const std::size_t from = text.find(first);
  REQUIRE(from != std::string::npos);
  return text.substr(from, text.find(end, from) - from);
}

// The command starts a shell first, which takes some milliseconds and random numbers.
std::string without_times(const std::string& text) {
  return std::regex_replace(text, std::regex(R"(\.[0-9]{3,}|[-0-9a-f]{36})"), "");
}

TEST_CASE("The command and a campaign try the same faults on a service, and report the same finding",
          "[long]") {
  Greeting greeting;
  // Only the command knows its input, and can offer it in other ways.
  greeting.campaign.without = {"cluster:", "outages"};
  const sim::Result result = greeting.campaign.run(greeting.judged("greeter.py"));
  const std::string command = "cd " + wt::harness::shell_quoted(greeting.folder.path()) +
                              " && '" WT_BUILD_DIR
                              "/bin/wavetank' explore --without outages --repeats 1 --topic signups --topic "
                              "greetings --load input.jsonl "
                              "--set offsets.topic.num.partitions=1 --service 'python3 " +
                              kGreeter + " buggy' >report 2>&1";
  CHECK(WEXITSTATUS(std::system(command.c_str())) == 5);
  const std::string report = search::read_file(greeting.folder.path() + "/report");
  INFO(report << result.report());
  const sim::Failure& failure = result.failures.at(0);
  CHECK(failure.check == "lost");
  CHECK(without_times(between(report, "LOST ", "    Repeat:")) ==
        without_times("LOST      " + failure.what + "\n" + failure.evidence));
  CHECK_THAT(report, Contains("Repeat:   --only '" + failure.injected.at(0).point + " #1' --seed 1\n"));
  CHECK_THAT(result.summary, Contains(between(report, "coverage  ", " --every")));
  CHECK_THAT(result.summary, Contains(report.substr(report.rfind('\n', report.size() - 2))));
  const sim::Result again =
      sim::Campaign(greeting.campaign).run_with(greeting.judged("greeter.py"), failure.injected);
  CHECK(again.failures.at(0).what == failure.what);
}

TEST_CASE("A campaign with the oracle has outages, after which a correct service works on", "[long]") {
  const Greeting greeting;
  const auto verdict_on = [&greeting](const std::string& twin) {
    const auto program = sim::with_oracle(greeting.campaign, [&](sim::Run& run) {
      greeting.serve(run, "greeter", twin);
      return "";
    });
    const sim::Result result =
        greeting.campaign.run_with(program, {{"outage: retriable error to Produce greetings by rdkafka"}});
    CHECK(result.unreached.empty());
    return result.ok() ? "passed" : result.failures.at(0).check;
  };
  CHECK(verdict_on("corrected") == "passed");
  CHECK(verdict_on("buggy") == "lost");
}

TEST_CASE("A campaign's oracle judges the calls of a test by their responses", "[long]") {
  const auto verdict_on = [](const std::string& habit) {
    sim::Campaign campaign;
    campaign.explain = campaign.print_progress = false;
    campaign.cluster.topics = {{"orders", {}}};
    const sim::ProcessOptions options{
        .environment = {{"PYTHONPATH", WT_SOURCE_DIR "/tests/search/explore"}, {"WAVETANK_RUN_DIR", "."}}};
    const auto program = sim::with_oracle(campaign, [&](sim::Run& run) {
      const sim::Process shop(run, "shop", {"python3", "-m", "effects.shop", habit}, options);
      sim::Process::run_test(run, {"python3", "-m", "effects.buyer", "give-up"}, options);
      sim::Process::settle(run);
      return "";
    });
    const sim::Result result = campaign.run_with(program, {{"shop: crash before Produce", "", 2}});
    CHECK(result.unreached.empty());
    return result.ok() ? "passed" : result.failures.at(0).check;
  };
  CHECK(verdict_on("plain") == "passed");
  CHECK(verdict_on("eager") == "lost");
}

TEST_CASE("A campaign knows the defects of clients beside the function's own assertions", "[long]") {
  const Greeting greeting;
  const sim::Fault stall =
      GENERATE(sim::Fault{"kafka.request.received", "answer", 1, "OffsetFetch", "NOT_COORDINATOR", 200},
               sim::Fault{"retriable error to OffsetFetch greeter by rdkafka"});
  const sim::Result result = greeting.campaign.run_with(greeting.asserted("corrected"), {stall});
  CHECK_THAT(result.report(), Contains("0 kinds of failure") && Contains("known defect"));
  CHECK(result.unreached.empty());
}

TEST_CASE("A campaign's jobs find the same, and its time and exclusions hold", "[long]") {
  Greeting greeting;
  greeting.campaign.without = {"cluster:", "greeter", "retriable", "lose response",
                               "* at",     "late",    "time out"};
  const std::string alone = greeting.campaign.run(greeting.asserted("buggy")).report();
  CHECK_THAT(alone, Contains("greeting.lost in") && Contains("kill before Produce greetings by rdkafka #1"));
  CHECK(std::ranges::count(alone, '\n') < 25);
  greeting.campaign.jobs = 2;
  CHECK(greeting.campaign.run(greeting.asserted("buggy")).report() == alone);
  greeting.campaign.time = std::chrono::nanoseconds(1);
  const sim::Result cut = greeting.campaign.run(greeting.asserted("corrected"));
  CHECK_THAT(cut.report(), Contains("inconclusive") && Contains("Raise Campaign::time"));
  CHECK_FALSE(cut.ok());
  greeting.campaign.without = {"zombi"};
  CHECK_THROWS_WITH(greeting.campaign.run(greeting.asserted("buggy")),
                    Contains("no fault begins with 'zombi'"));
}

TEST_CASE("A campaign's oracle finds a loss, takes promises, and knows the defects of clients", "[long]") {
  Greeting greeting;
  const sim::Campaign& campaign = greeting.campaign;
  const auto program = greeting.judged("greeter");
  CHECK(campaign.run_with(program, {{"greeter: crash after Produce"}}).ok());
  CHECK(campaign.run_with(program, {{"greeter: crash before Produce"}}).failures.at(0).check == "lost");
  CHECK_THAT(
      campaign.run_with(program, {{"kafka.request.received", "answer", 1, "Produce", "UNKNOWN_SERVER_ERROR"}})
          .report(),
      Catch::Contains("(seed 1: refuse Produce #1)"));
  const sim::Result stalled = campaign.run_with(
      program, {{"kafka.request.received", "answer", 1, "OffsetFetch", "NOT_COORDINATOR", 200}});
  CHECK_THAT(stalled.report(), Catch::Contains("0 kinds of failure") && Catch::Contains("known defect"));
  greeting.campaign.promises = R"(promise { topic: "greetings" allow: "lost" })";
  CHECK(campaign.run_with(greeting.judged("greeter"), {{"greeter: crash before Produce"}}).ok());
}

}  // namespace
}  // namespace campaign_oracle_test
#endif
