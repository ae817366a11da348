// The cases that test_clusters.py runs under `wavetank test`. Some must fail.
#include <wavetank/catch2.h>
#include <wavetank/process.h>
#include <wavetank/rapidcheck.h>
#include <wavetank/scenario.h>

#include <filesystem>
#include <future>
#include <iostream>
#include <thread>

#include "examples/cpp-catch2/till.h"

namespace {

using namespace std::chrono_literals;
using Steady = std::chrono::steady_clock;

// The times show any difference in the schedule, even one that doubles no record.
void print_race(const wavetank::Options& options) {
  wavetank::Cluster tank(options);
  const Steady::time_point began = Steady::now();
  tank.create_topic("orders");
  auto crash = tank.on("kafka.produce.appended").nth(3).crash_leader();
  Till till(tank.client_config(), false);
  std::string line = "course";
  for (int order = 0; order < 12; ++order) {
    till.send(std::to_string(order));
    if (order % 4 != 1) till.flush();
    line += " " + std::to_string((Steady::now() - began) / 1ms) + "ms";
  }
  for (const auto& record : tank.records("orders")) line += " " + record.value.value_or("");
  std::cout << line << "\n";
  CHECK(crash.hits() == 1);
}

}  // namespace

TEST_CASE("equal") {
  for (int count = 0; count < 5; ++count) print_race({});
}

TEST_CASE("options", "[features]") {
  wavetank::Options options;
  SECTION("frozen") {
    options.clock = wavetank::Clock::frozen;
  }
  SECTION("replicated") {
    options.log_kind = wavetank::LogKind::replicated;
  }
  SECTION("TLS") {
    options.security_protocol = wavetank::SecurityProtocol::ssl;
  }
  print_race(options);
}

TEST_CASE("hold and reset", "[features]") {
  wavetank::Cluster tank;
  tank.create_topic("orders");
  Till till(tank.client_config(), true);
  auto held = tank.on("kafka.produce.received").once().hold();
  till.send("tea");
  REQUIRE(held.wait_held());
  std::this_thread::sleep_for(10s);
  CHECK(tank.records("orders").empty());
  held.release();
  till.flush();
  CHECK(tank.records("orders").size() == 1);
  tank.reset();
  CHECK(tank.records("orders").empty());
  std::cout << "recording " << tank.keep_recording("held") << "\n";
}

TEST_CASE("advance", "[features]") {
  wavetank::Cluster tank;
  const Steady::time_point began = Steady::now();
  tank.advance(2h);
  CHECK((Steady::now() - began) / 1min == 120);
  const wavetank::Cluster second;
  tank.advance(2h);
  CHECK((Steady::now() - began) / 1min == 120);
}

TEST_CASE("scenario", "[features]") {
  CHECK(wavetank::run_scenario("failover.textproto").ok());
}

TEST_CASE("campaigns", "[features]") {
  namespace sim = wavetank::sim;
  const sim::Campaign campaign;
  CHECK(campaign.run_with([](sim::Run& run) { run.cluster().create_topic("orders"); }, {}).ok());
  const sim::Result refused =
      campaign.run_with([](sim::Run& run) { const sim::Process tool(run, "tool", {"true"}); }, {});
  CHECK(refused.report().find("cannot run below the scheduler") != std::string::npos);
  // Here equal recordings have one name, so the second failure must not delete the first one's.
  const auto fails = [](sim::Run& run) { run.expect(false, "order.lost"); };
  const std::string first = campaign.run_with(fails, {}).failures.at(0).recording;
  REQUIRE(campaign.run_with(fails, {}).failures.at(0).recording == first);
  CHECK(std::filesystem::exists(first));
}

TEST_CASE("stuck") {
  wavetank::Cluster tank;
  const Till till(tank.client_config(), true);
  std::promise<void> never;
  never.get_future().wait();
}

TEST_CASE("lone failure") {
  int cases = 0;
  CHECK(rc::check([&cases] {
    const std::string size = std::to_string(*rc::gen::inRange(0, 4));
    wavetank::Cluster tank;
    tank.create_topic((++cases == 3 ? "failed-case" : "passed-case") + size);
    RC_ASSERT(cases != 3);
  }));
}

TEST_CASE("steady failure") {
  CHECK(rc::check([] {
    const int size = *rc::gen::inRange(0, 40);
    wavetank::Cluster tank;
    tank.create_topic("case-" + std::to_string(size));
    RC_ASSERT(size < 2);
  }));
}
