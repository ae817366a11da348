// Named faults in a test's own cluster, the faults and input of a recording, and the wait for a group.
#include <filesystem>

#include "tests/catch.h"
#include "wavetank/campaign.h"

namespace wt::faults_and_waits_test {

namespace sim = wavetank::sim;
using namespace std::chrono_literals;
using Catch::Contains;
using Faults = std::vector<sim::Fault>;

inline wavetank::Options with_two_partitions(wavetank::Clock clock = wavetank::Clock::virtual_time) {
  wavetank::Options options{.clock = clock};
  options.print_timeouts = false;
  options.topics["orders"] = {2};
  return options;
}

inline void pay(sim::Run& run) {
  run.cluster().create_topic("orders");
  sim::Producer shop(run, "shop");
  (void)(shop.begin() && shop.send("orders", "tea") && shop.commit());
  (void)sim::PulsarProducer(run, "orders").send("jam");
}

TEST_CASE("The name of each listed fault is that fault") {
  const Faults faults = sim::Campaign().faults(pay);
  REQUIRE(faults.size() > 300);
  for (const sim::Fault& fault : faults) {
    const sim::Fault named{fault.name()};
    REQUIRE(named.name() == fault.name());
    REQUIRE(std::ranges::count(faults, named) == 1);
  }
  CHECK(sim::Fault{"kafka.request.received", "answer", 2, "Produce", "UNKNOWN_SERVER_ERROR"}.name() ==
        "refuse Produce #2");
}

TEST_CASE("A cluster injects named faults under every clock") {
  using enum wavetank::Clock;
  wavetank::Cluster tank(with_two_partitions(GENERATE(virtual_time, frozen, flow)));
  tank.inject({{"refuse Produce #2"}, {"refuse Produce #9"}});
  tank.write("orders", "input");
  sim::Producer shop(tank);
  CHECK(shop.send("orders", "a"));
  CHECK(!shop.send("orders", "b"));
  CHECK(tank.unreached_faults() == Faults{{"refuse Produce #9"}});
  tank.reset();
  CHECK(tank.unreached_faults().empty());
  CHECK_THROWS_WITH(tank.inject({{"refuse Prodce #1"}}), Contains("has no fault"));
}

TEST_CASE("An injected crash and an injected outage end by themselves") {
  wavetank::Cluster tank(with_two_partitions());
  tank.inject({{"crash broker at Produce #1"}, {"outage: retriable error to Produce #1"}});
  sim::Producer shop(tank);
  CHECK(!shop.send("orders", "a"));
  tank.advance(10min);
  CHECK(tank.unreached_faults().empty());
  for (const int broker : tank.brokers())
    CHECK(tank.broker_status(broker) == wavetank::BrokerStatus::running);
  CHECK(sim::Producer(tank).send("orders", "b"));
  tank.stop_recording();
  CHECK(wavetank::replay_bytes(tank.recording()).ok());
}

TEST_CASE("A recording gives its input, its output and the test's rules as faults") {
  const std::string path =
      (std::filesystem::temp_directory_path() / "wavetank-faults-and-waits.wtj").string();
  {
    wavetank::Options options = with_two_partitions();
    options.recording = wavetank::Recording::file(path);
    wavetank::Cluster tank(options);
    tank.write(
        "orders",
        {{.value = "tea", .key = "ann", .headers = {{"via", "shop"}}, .partition = 1, .timestamp_ms = 1234}});
    tank.on("kafka.request.received").api("Produce").once().answer("UNKNOWN_SERVER_ERROR");
    sim::Producer shop(tank);
    CHECK((!shop.send("orders", "refused") && shop.send("orders", "jam")));
    tank.crash(1);
  }
  const wavetank::RecordedRun run = wavetank::read_recording(path);
  std::filesystem::remove(path);
  CHECK(run.options.topics.at("orders").partitions == 2);
  CHECK(run.input.at("orders") ==
        std::vector<sim::Record>{{.value = "tea", .key = "ann", .headers = {{"via", "shop"}}}});
  CHECK(run.input.at("orders").at(0).partition == 1);
  CHECK(run.input.at("orders").at(0).timestamp_ms == 1234);
  CHECK(run.produced.at("orders") == std::vector<sim::Record>{{"jam"}});
  CHECK(run.faults == Faults{{"refuse Produce #1"}});
  CHECK_THAT(run.left_out.at(0), Contains("crash"));
  CHECK_THROWS_WITH(wavetank::read_recording(path), Contains("Cannot read the recording"));
}

TEST_CASE("A group has drained its topics only when all their committed records are behind it") {
  wavetank::Cluster tank(with_two_partitions());
  const auto is_drained = [&tank] { return tank.wait_drained("billing", {"orders"}, 20s); };
  CHECK(is_drained());
  CHECK(!tank.wait_drained("billing", {"orders", "unknown"}));
  tank.write("orders", {{.value = "a", .partition = 0}});
  CHECK(!is_drained());
  sim::Consumer billing(tank, "billing", {"orders"});
  REQUIRE((billing.poll().size() == 1 && billing.commit()));
  CHECK(is_drained());

  sim::Producer shop(tank, "shop");
  REQUIRE((shop.begin() && shop.send("orders", "b", 1)));
  CHECK(!is_drained());
  REQUIRE(shop.abort());
  CHECK(is_drained());  // Nobody needs to commit past an aborted record.
  REQUIRE((shop.begin() && shop.send("orders", "c", 1) && shop.commit()));
  CHECK(!is_drained());
}

TEST_CASE("A topic is not drained while an acknowledged record waits for its replicas") {
  wavetank::Options options = with_two_partitions();
  options.log_kind = wavetank::LogKind::replicated;
  wavetank::Cluster tank(options);
  tank.pause(tank.partition("orders").leader % 3 + 1);
  REQUIRE(sim::Producer(tank, {.acks = sim::ProducerOptions::Acks::leader}).send("orders", "a"));
  CHECK(!tank.wait_drained("billing", {"orders"}, 1s));
}

TEST_CASE("Null and empty bytes differ, and serve as a string and as an optional one") {
  const wavetank::TopicRecord record{.value = ""};
  CHECK((record.value == "" && record.value != std::nullopt && record.value.has_value()));
  CHECK((record.key != "" && record.key == std::nullopt && record.key.empty()));
  CHECK(record.key.optional() == std::nullopt);
  CHECK((record.key < record.value && !(record.value < record.key)));
  CHECK("<" + record.key + ">" == "<>");
}

TEST_CASE("The code that repeats a run has its input") {
  using Input = std::pair<std::vector<std::string>, std::optional<int>>;
  const auto program = [](sim::Run& run, const Input&) { run.expect(!run.fault("dies"), "alive"); };
  const sim::Result result =
      sim::Campaign{.explain = false}.run_with(program, {{"dies"}}, {{"a\"", "\n"}, 7});
  CHECK_THAT(result.failures.at(0).repeat, Catch::EndsWith(R"({{"dies #1"}}, {{"a\"", "\n"}, 7});)"));
}

TEST_CASE("A run in which no fault fires passes only if its faults were drawn") {
  const sim::Campaign campaign;
  CHECK(campaign.run_with(pay, {{"refuse Produce #9"}}).failures.at(0).check == "inconclusive");
  CHECK(campaign.run_with(pay, {{.point = "refuse Produce #9", .is_drawn = true}}).ok());
}

TEST_CASE("A simulated producer whose abort has failed loses no later record") {
  wavetank::Options options = with_two_partitions();
  options.features["transaction.version"] = 1;  // There an abort needs an InitProducerId.
  wavetank::Cluster tank(options);
  sim::Producer shop(tank, {.transactional_id = "shop"});
  REQUIRE((shop.begin() && shop.send("orders", "withdrawn")));
  tank.on("kafka.request.received").api("Produce").once().answer("MESSAGE_TOO_LARGE");
  REQUIRE(!shop.send("orders", "refused"));
  tank.on("kafka.request.received").api("InitProducerId").drop_request();
  REQUIRE(!shop.abort());
  tank.remove_rules();
  CHECK(!shop.begin());
  CHECK((shop.abort() && shop.begin() && shop.send("orders", "tea") && shop.commit()));
  CHECK(tank.records("orders") == std::vector<sim::Record>{{"tea"}});
}

}  // namespace wt::faults_and_waits_test
