// The options of the simulated clients have their effects, in a campaign and on a test's own cluster.
#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "tests/catch.h"
#include "wavetank/campaign.h"

namespace client_settings_test {
namespace {

namespace sim = wavetank::sim;
using std::chrono::milliseconds;
using std::chrono::minutes;
using std::chrono::seconds;

sim::Result play(const std::function<void(sim::Run&)>& program, const std::vector<sim::Fault>& faults = {}) {
  sim::Campaign campaign{.explain = false};
  campaign.cluster.topics["orders"] = {};
  campaign.cluster.broker_configs = {{"offsets.topic.num.partitions", "1"},
                                     {"transaction.state.log.num.partitions", "1"}};
  return campaign.run_with(program, faults);
}

void check_passes(const std::function<void(sim::Run&)>& program, const std::vector<sim::Fault>& faults = {}) {
  const sim::Result result = play(program, faults);
  INFO(result.report());
  CHECK(result.ok());
  CHECK(result.unreached.empty());
}

// Returns the whole seconds that the call takes.
std::int64_t seconds_of(wavetank::Cluster& cluster, const std::function<void()>& call) {
  const wavetank::TimePoint began = cluster.now();
  call();
  return (cluster.now() - began) / seconds(1);
}

}  // namespace

TEST_CASE("A consumer sees an open transaction only with read_uncommitted") {
  const auto level = GENERATE(sim::IsolationLevel::read_committed, sim::IsolationLevel::read_uncommitted);
  check_passes([level](sim::Run& run) {
    sim::Producer shop(run, "shop");
    run.expect(shop.begin() && shop.send("orders", "open"), "sent");
    const std::size_t visible = level == sim::IsolationLevel::read_uncommitted ? 1 : 0;
    run.expect(sim::Consumer(run, "billing", {"orders"}, {.isolation_level = level}).poll().size() == visible,
               "group");
    run.expect(
        sim::ShareConsumer(run, "work", {"orders"}, {.isolation_level = level}).poll().size() == visible,
        "share group");
  });
}

TEST_CASE("A send gives up after its delivery timeout, and is sent again after its request timeout") {
  check_passes(
      [](sim::Run& run) {
        sim::Producer shop(
            run, {.idempotent = false, .request_timeout = minutes(4), .delivery_timeout = minutes(10)});
        shop.send("orders", "first");
        run.expect(seconds_of(run.cluster(), [&] { shop.send("orders", "tea"); }) / 60 == 12,
                   "three requests");
        run.expect(run.records("orders").size() == 1 + 3, "three copies");
      },
      {{"outage: lose responses to Producer::send", "", 2}});
}

TEST_CASE("A transaction stays open for its timeout, which the judge outwaits") {
  const seconds timeout = GENERATE(seconds(3), seconds(600));
  check_passes([timeout](sim::Run& run) {
    run.expect_exactly_once();
    sim::Producer shop(run, {.transactional_id = "shop", .transaction_timeout = timeout});
    sim::PulsarProducer till(run, "bills", {.transactional = true, .transaction_timeout = timeout});
    run.expect(shop.begin() && shop.send("orders", "tea") && till.begin() && till.send("tea"), "sent");
    run.cluster().advance(timeout == seconds(3) ? seconds(15) : seconds(100));
    run.expect(shop.commit() == (timeout != seconds(3)), "kafka");
    run.expect(till.commit() == (timeout != seconds(3)), "pulsar");
    if (shop.begin()) shop.send("orders", "left open");
  });
}

TEST_CASE("heal() outwaits the timeout of an abandoned transaction") {
  check_passes([](sim::Run& run) {
    sim::Producer shop(run, {.transactional_id = "shop", .transaction_timeout = minutes(6)});
    run.expect(shop.begin() && shop.send("orders", "left open"), "sent");
    run.heal();
  });
}

TEST_CASE("A dead member keeps its partitions for its session timeout, which a poll outwaits") {
  check_passes([](sim::Run& run) {
    run.cluster().write("orders", {{"tea"}});
    sim::Consumer(run, "billing", {"orders"}, {.session_timeout = seconds(45)}).poll();
    sim::Consumer successor(run, "billing", {"orders"});
    std::size_t count = 0;
    const std::int64_t took_s = seconds_of(run.cluster(), [&] { count = successor.poll().size(); });
    run.expect(count == 1 && took_s >= 44 && took_s <= 46, "session", std::to_string(took_s));
  });
}

TEST_CASE("The other timeouts decide when a call gives up") {
  const auto takes = [](sim::Run& run, std::int64_t wanted_s, const std::function<void()>& call) {
    const std::int64_t took_s = seconds_of(run.cluster(), call);
    run.expect(took_s == wanted_s, "timeout", std::to_string(took_s));
  };
  check_passes(
      [&](sim::Run& run) {
        std::optional<sim::PulsarProducer> shop;
        takes(run, 4, [&] {
          shop.emplace(
              run, "orders",
              sim::PulsarProducerOptions{.operation_timeout = seconds(4), .send_timeout = seconds(7)});
        });
        run.cluster().advance(seconds(1));
        takes(run, 7, [&] { shop->send("lost"); });
        run.expect(shop->send("tea").has_value(), "sent");
        sim::PulsarConsumer audit(run, "orders", "audit", {.operation_timeout = seconds(5)});
        audit.poll();
        takes(run, 5, [&] { audit.acknowledge(); });
        sim::ShareConsumer worker(run, "work", {"orders"}, {.request_timeout = seconds(9)});
        worker.poll();
        takes(run, 9, [&] { worker.acknowledge(); });
        sim::Consumer billing(run, "billing", {"orders"}, {.request_timeout = seconds(70)});
        billing.poll();
        takes(run, 70, [&] { billing.commit(); });
      },
      {{"outage: lose requests of PulsarProducer::PulsarProducer"},
       {"outage: lose requests of PulsarProducer::send"},
       {"outage: lose requests of PulsarConsumer::acknowledge"},
       {"outage: lose requests of ShareConsumer::acknowledge"},
       {"outage: lose requests of Consumer::commit"}});
}

TEST_CASE("A frozen clock advances for a long timeout") {
  wavetank::Options options;
  options.clock = wavetank::Clock::frozen;
  options.topics["orders"] = {};
  wavetank::Cluster cluster(options);
  sim::Producer shop(cluster, {.request_timeout = seconds(70)});
  cluster.on("kafka.request.received").api("Produce").drop_request();
  CHECK(seconds_of(cluster, [&] { shop.send("orders", "tea"); }) / 10 == 7);
  CHECK(shop.error() == "REQUEST_TIMED_OUT");
}

TEST_CASE("A reset forgets the timeouts of the clients that have ended") {
  const bool has_ended = GENERATE(false, true);
  const bool uses_json = GENERATE(false, true);
  wavetank::Cluster cluster({.clock = wavetank::Clock::virtual_time, .topics = {{"orders", {}}}});
  std::optional<sim::Producer> shop;
  shop.emplace(cluster, sim::ProducerOptions{.request_timeout = seconds(70)});
  if (has_ended) shop.reset();
  uses_json ? static_cast<void>(cluster.execute(R"({"do":"reset"})")) : cluster.reset();
  cluster.on("kafka.request.received").api("JoinGroup").drop_request();
  sim::Consumer billing(cluster, "billing", {"orders"});
  CHECK(seconds_of(cluster, [&] { CHECK_FALSE(billing.try_poll()); }) == (has_ended ? 30 : 140));
}

TEST_CASE("A timeout that cannot have its effect is refused") {
  const auto refusal = [](const std::function<void(sim::Run&)>& program) {
    return play(program).failures.at(0).what;
  };
  CHECK_THAT(refusal([](sim::Run& run) { const sim::Producer shop(run, {.request_timeout = seconds(0)}); }),
             Catch::Contains("request_timeout must be between 1 ms and 1 hour"));
  CHECK_THAT(refusal([](sim::Run& run) {
               const sim::PulsarProducer shop(run, "orders", {.send_timeout = minutes(61)});
             }),
             Catch::Contains("send_timeout must be between"));
  CHECK_THAT(refusal([](sim::Run& run) { const sim::Producer shop(run, {.delivery_timeout = seconds(1)}); }),
             Catch::Contains("less than the request_timeout"));
  CHECK_THAT(
      refusal([](sim::Run& run) { const sim::Producer shop(run, {.transaction_timeout = milliseconds(5)}); }),
      Catch::Contains("Only a transactional producer"));
}

}  // namespace client_settings_test
