// wavetank::sim::Campaign: what it says of programs that are wrong in themselves.
// tests/consumer/project/campaign.cc finds a mistake in one that only a fault shows.
#include "wavetank/campaign.h"

#include <chrono>
#include <stdexcept>

#include "tests/catch.h"

namespace sim = wavetank::sim;

namespace {

sim::Failure only_failure(const std::function<void(sim::Run&)>& program) {
  sim::Campaign campaign;
  campaign.explain = false;
  const sim::Result result = campaign.run(program);
  REQUIRE(result.failures.size() == 1);
  CHECK(result.runs == 1);  // without a fault it fails already
  return result.failures.front();
}

}  // namespace

TEST_CASE("A program that depends on more than its run is told so") {
  int runs = 0;
  const sim::Failure failure = only_failure([&](sim::Run& run) {
    if (++runs % 2 == 0) run.cluster().create_topic("orders");
  });
  CHECK(failure.check == "repeatable");
}

TEST_CASE("What a program throws is a failure") {
  const sim::Failure failure = only_failure([](sim::Run&) { throw std::runtime_error("no stock"); });
  CHECK(failure.check == "exception");
  CHECK(failure.what == "no stock");
  CHECK(only_failure([](sim::Run&) { throw 42; }).check == "exception");
}

TEST_CASE("A program that never gives up ends all the same", "[merge]") {
  const sim::Failure failure = only_failure([](sim::Run& run) {
    run.cluster().create_topic("orders");
    sim::Producer shop(run, "shop");
    while (!shop.send("orders", "order")) CHECK(shop.error() == "INVALID_TXN_STATE");  // nobody began one
  });
  CHECK(failure.check == "liveness.program");
}

TEST_CASE("So does one that only looks at the cluster") {
  const sim::Failure failure = only_failure([](sim::Run& run) {
    run.cluster().create_topic("orders");
    while (run.cluster().partition("orders", 0).leo < 1) {
    }
  });
  CHECK(failure.check == "liveness.program");
}

TEST_CASE("The example of the guide holds, whatever fault there is") {
  const sim::Result result = sim::Campaign().run([](sim::Run& run) {
    run.cluster().create_topic("orders");
    sim::Producer shop(run);
    const bool accepted = shop.send("orders", "order 1").has_value();
    run.heal();
    run.expect(!accepted || !run.records("orders").empty(), "order.lost");
  });
  INFO(result.report());
  CHECK(result.ok());
  CHECK(result.runs > 50);
}

TEST_CASE("Healing brings back what is down, and leaves alone what runs") {
  sim::Campaign campaign;
  campaign.only = 0;
  const sim::Result result = campaign.run([](sim::Run& run) {
    wavetank::Cluster& cluster = run.cluster();
    cluster.create_topic("orders");
    const int epoch = cluster.partition("orders", 0).leader_epoch;
    run.heal();
    run.expect(cluster.partition("orders", 0).leader_epoch == epoch, "left alone");
    cluster.crash(1);
    cluster.pause(2);
    cluster.crash_controller();
    run.heal();
    run.expect(cluster.topics().size() == 1 && cluster.partition("orders", 0).writable, "well");
    for (const int broker : cluster.brokers())
      run.expect(cluster.broker_status(broker) == wavetank::BrokerStatus::running, "running");
  });
  INFO(result.report());
  CHECK(result.ok());
}

TEST_CASE("Healing restarts bookies and frees full disks") {
  const bool replicated = GENERATE(false, true);
  sim::Campaign campaign;
  campaign.only = 0;
  if (replicated) campaign.cluster.log_kind = wavetank::LogKind::replicated;
  if (!replicated) campaign.cluster.bookies = 2;
  if (!replicated) campaign.cluster.storage_profile = "BOOKKEEPER_WAL_ONLY";
  const sim::Result result = campaign.run([replicated](sim::Run& run) {
    run.cluster().create_topic("orders", {1, 1});
    const std::string leader = std::to_string(run.cluster().partition("orders", 0).leader);
    const std::string response =
        run.cluster().execute(replicated ? R"({"do":"set_disk_bytes","size_bytes":1,"broker":)" + leader + "}"
                                         : R"({"do":"crash_bookie","bookie":2})");
    run.expect(response.find(R"("ok":true)") != std::string::npos, "broken", response);
    run.heal();
    sim::Producer shop(run);
    run.expect(shop.send("orders", "order 1").has_value(), "accepted");
    run.expect(run.cluster().warnings().empty(), "no warning about the points that the campaign observes");
  });
  INFO(result.report());
  CHECK(result.ok());
}

TEST_CASE("Each single fault has a run, and one can be looked at alone", "[merge]") {
  sim::Campaign campaign;
  campaign.passes = 1;
  campaign.explain = false;
  const auto program = [](sim::Run& run) {
    run.cluster().create_topic("orders");
    sim::Producer shop(run, "shop");
    shop.begin();
    const bool dies = run.fault("dies in the middle");
    run.heal();
    run.expect(!dies, "alive", "It died.");
  };
  const sim::Result result = campaign.run(program);
  CHECK(result.runs > 50);
  REQUIRE(result.failures.size() == 1);
  CHECK(result.failures.front().times == 1);
  CHECK(result.report().find("dies in the middle #1") != std::string::npos);

  campaign.only = result.failures.front().run;
  const sim::Result again = campaign.run(program);
  CHECK(again.runs == 2);  // it looks first where faults can be
  CHECK(again.failures.size() == 1);

  campaign.only = result.runs;  // they begin with 0
  CHECK_THROWS_AS(campaign.run(program), wavetank::Error);
}
