// Explore's oracle in a campaign on a process.
#if __has_include(<librdkafka/rdkafka.h>) && defined(__x86_64__)
#include "tests/catch.h"
#include "wavetank/explore.h"
#include "wavetank/process.h"

namespace campaign_oracle_test {
namespace {

namespace sim = wavetank::sim;

TEST_CASE("A campaign's oracle finds a loss, and knows the defects of clients") {
  sim::Campaign campaign;
  campaign.explain = false;
  campaign.cluster.broker_configs["offsets.topic.num.partitions"] = "1";
  const auto program = sim::with_oracle(campaign, [](sim::Run& run) {
    run.cluster().create_topic("signups");
    run.cluster().create_topic("greetings");
    run.cluster().write("signups", {{"Al", "al"}, {"Bo", "bo"}});
    const std::string script = WT_SOURCE_DIR "/tests/explore/greeter.py";
    const sim::Process greeter(run, "greeter", {"python3", script, "buggy"});
    sim::Process::settle(run);
    return "";
  });
  CHECK(campaign.run_with(program, {{"greeter: crash after Produce"}}).ok());
  CHECK(campaign.run_with(program, {{"greeter: crash before Produce"}}).failures.at(0).check == "lost");
  CHECK_THAT(
      campaign.run_with(program, {{"kafka.request.received", "answer", 1, "Produce", "UNKNOWN_SERVER_ERROR"}})
          .report(),
      Catch::Contains("Fault: refuse Produce #1"));
  const sim::Result stalled = campaign.run_with(
      program, {{"kafka.request.received", "answer", 1, "OffsetFetch", "NOT_COORDINATOR", 200}});
  CHECK_THAT(stalled.report(), Catch::Contains("0 kinds of failure") && Catch::Contains("known defect"));
}

}  // namespace
}  // namespace campaign_oracle_test
#endif
