// wavetank::explore, with librdkafka in the test's own process.
#if __has_include(<librdkafka/rdkafka.h>)
#include <librdkafka/rdkafka.h>

#include <array>
#include <chrono>
#include <filesystem>
#include <stdexcept>
#include <string>
#include <thread>

#include "harness/search/run_folder.h"
#include "tests/catch.h"
#include "wavetank/explore.h"

namespace wt::harness::search {
namespace {

// Sends three events. The careless variant does not look at the delivery reports.
bool relay_events(wavetank::Cluster& tank, bool careless, bool acks_all = true,
                  const wavetank::TopicSpec& spec = {}) {
  tank.create_topic("events", spec);
  rd_kafka_conf_t* const conf = rd_kafka_conf_new();
  rd_kafka_conf_set(conf, "bootstrap.servers", tank.kafka_bootstrap().c_str(), nullptr, 0);
  rd_kafka_conf_set(conf, "enable.idempotence", acks_all ? "true" : "false", nullptr, 0);
  rd_kafka_conf_set(conf, "acks", acks_all ? "all" : "1", nullptr, 0);
  rd_kafka_conf_set(conf, "log_level", "0", nullptr, 0);
  bool delivered = false;
  rd_kafka_conf_set_opaque(conf, &delivered);
  rd_kafka_conf_set_dr_msg_cb(conf, [](rd_kafka_t*, const rd_kafka_message_t* message, void* opaque) {
    *static_cast<bool*>(opaque) = message->err == RD_KAFKA_RESP_ERR_NO_ERROR;
  });
  rd_kafka_t* const producer = rd_kafka_new(RD_KAFKA_PRODUCER, conf, nullptr, 0);
  rd_kafka_topic_t* const topic = rd_kafka_topic_new(producer, "events", nullptr);
  for (char event : std::array{'a', 'b', 'c'}) {
    delivered = false;
    for (int attempt = 0; attempt < (careless ? 1 : 3) && !delivered; ++attempt) {
      rd_kafka_produce(topic, 0, RD_KAFKA_MSG_F_COPY, &event, 1, nullptr, 0, nullptr);
      rd_kafka_flush(producer, 60'000);
    }
  }
  rd_kafka_topic_destroy(topic);
  rd_kafka_destroy(producer);
  return true;
}

TEST_CASE("A C++ test finds the producer that ignores its delivery reports", "[merge]") {
  const Scratch out;
  wavetank::ExploreOptions options;
  options.only = {"refuse Produce events by rdkafka #2"};
  options.repeats = 1;
  options.out = out.folder_of(0);
  const wavetank::ExploreResult result =
      wavetank::explore([](wavetank::Cluster& tank) { return relay_events(tank, true); }, options);
  INFO(result.report);
  REQUIRE(result.findings.size() == 1);
  CHECK(result.findings[0].verdict == "lost");
  CHECK(result.findings[0].message == "events lacks 'b', and its producer went on without it.");
  CHECK(std::filesystem::exists(result.findings[0].recording));
  CHECK_THAT(result.report, Catch::Contains(R"(cluster.on("kafka.request.received").api("Produce"))"));
}

TEST_CASE("A careful producer survives a refusal and the crash of the only broker", "[long]") {
  wavetank::ExploreOptions options;
  options.cluster.brokers = 1;
  options.only = {"refuse Produce events by rdkafka #2", "crash broker at Produce events by rdkafka #2"};
  const wavetank::ExploreResult result =
      wavetank::explore([](wavetank::Cluster& tank) { return relay_events(tank, false); }, options);
  CHECK(result.ok());
  CHECK_THAT(result.report, Catch::Contains("2 faults: 2 passed"));
}

TEST_CASE("A finding can be allowed only for a topic that the service uses", "[long]") {
  const auto careless = [](wavetank::Cluster& tank) { return relay_events(tank, true); };
  wavetank::ExploreOptions options;
  options.only = {"refuse Produce events by rdkafka #2"};
  options.allow = {"lost:event"};
  CHECK_THROWS_WITH(wavetank::explore(careless, options), Catch::Contains("'event' is neither an input nor"));
  options.allow = {"lost:events"};
  CHECK_THAT(wavetank::explore(careless, options).report, Catch::Contains("allowed: events lacks 'b'"));
}

// Returns the report on one fault of a replicated log, which a careful producer meets.
std::string replication_report(const std::string& fault, bool acks_all,
                               const wavetank::TopicSpec& spec = {}) {
  const Scratch out;
  wavetank::ExploreOptions options;
  options.cluster.log_kind = wavetank::LogKind::replicated;
  options.only = {fault + " at Produce events by rdkafka #2"};
  options.repeats = 0;
  options.out = out.folder_of(0);
  const auto test = [&](wavetank::Cluster& tank) {
    relay_events(tank, false, acks_all, spec);
    // A run without faults has no rule. A fault is over when only its own rule is left and a new leader
    // works.
    const auto is_over = [&tank] {
      const wavetank::Partition events = tank.partition("events", 0);
      const json::value listed = parse_or_null(tank.query(R"({"get":"rules"})"));
      const std::size_t rules = items(member(listed, "rules")).size();
      return rules == 0 || (rules == 1 && events.writable && events.leader_epoch > 0);
    };
    for (int look = 0; look < 3000 && !is_over(); ++look)
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    return true;
  };
  return wavetank::explore(test, options).report;
}

TEST_CASE("Lagging followers cost a producer with acks=1 its records, and one with acks=all nothing",
          "[long]") {
  const std::string report = replication_report("lagging followers", false);
  CHECK_THAT(report,
             Catch::Contains("LOST      events lacks 'b'") && Catch::Contains("acks=all prevents this"));
  CHECK_THAT(report,
             Catch::Contains("events-0 loses offsets 1 to") && Catch::Contains("Then:     When it holds"));
  CHECK_THAT(replication_report("lagging followers", true), Catch::Contains("1 fault: 1 passed"));
}

TEST_CASE("An unclean election and a power failure cost records even with acks=all", "[long]") {
  CHECK_THAT(
      replication_report("unclean election", true, {1, 3, {{"unclean.leader.election.enable", "true"}}}),
      Catch::Contains("LOST      events lacks 'b'") && Catch::Contains("made a stale replica the leader"));
  CHECK_THAT(replication_report("power failure", true, {1, 1, {}}),
             Catch::Contains("LOST      events lacks 'a'") && Catch::Contains("more replicas prevent this"));
}

TEST_CASE("A write with acks=0 that a fault has refused is lost", "[long]") {
  const Scratch out;
  wavetank::ExploreOptions options;
  options.only = {"refuse Produce events by rdkafka #1"};
  options.repeats = 0;
  options.out = out.folder_of(0);
  const auto test = [](wavetank::Cluster& tank) {
    tank.create_topic("events");
    rd_kafka_conf_t* const conf = rd_kafka_conf_new();
    rd_kafka_conf_set(conf, "bootstrap.servers", tank.kafka_bootstrap().c_str(), nullptr, 0);
    rd_kafka_conf_set(conf, "acks", "0", nullptr, 0);
    rd_kafka_conf_set(conf, "log_level", "0", nullptr, 0);
    // Each event has a producer of its own, because the refusal closes the connection unnoticed.
    for (char event : std::array{'a', 'b'}) {
      rd_kafka_t* const producer = rd_kafka_new(RD_KAFKA_PRODUCER, rd_kafka_conf_dup(conf), nullptr, 0);
      rd_kafka_topic_t* const topic = rd_kafka_topic_new(producer, "events", nullptr);
      rd_kafka_produce(topic, 0, RD_KAFKA_MSG_F_COPY, &event, 1, nullptr, 0, nullptr);
      rd_kafka_flush(producer, 60'000);
      rd_kafka_topic_destroy(topic);
      rd_kafka_destroy(producer);
    }
    rd_kafka_conf_destroy(conf);
    const std::size_t rules = items(member(parse_or_null(tank.query(R"({"get":"rules"})")), "rules")).size();
    for (int look = 0; look < 3000 && tank.partition("events", 0).hw < (rules == 0 ? 2 : 1); ++look)
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    return true;
  };
  CHECK_THAT(wavetank::explore(test, options).report, Catch::Contains("LOST      events lacks 'a'"));
}

TEST_CASE("A C++ check is compared with that of the runs without faults", "[long]") {
  const Scratch out;
  wavetank::ExploreOptions options;
  options.only = {"refuse Produce events by rdkafka #2"};
  options.allow = {"lost"};
  options.repeats = 0;
  options.out = out.folder_of(0);
  options.check = [](wavetank::Cluster& tank) {
    return "events " + std::to_string(tank.partition("events", 0).hw);
  };
  const wavetank::ExploreResult result =
      wavetank::explore([](wavetank::Cluster& tank) { return relay_events(tank, true); }, options);
  CHECK_FALSE(result.ok());
  CHECK_THAT(result.report,
             Catch::Contains("CHECK-DIFFERS") && Catch::Contains("    - events 3\n    + events 2\n"));
}

TEST_CASE("A C++ exploration starts and kills a declared service, whose folder the check can read",
          "[long]") {
  const Scratch out;
  wavetank::ExploreOptions options;
  options.only = {"kill before OffsetCommit input by rdkafka #1"};
  options.repeats = 0;
  options.out = out.folder_of(0);
  options.service = "cd '" WT_SOURCE_DIR "/tests/search/explore' && python3 -B -m effects.archive";
  options.check = [](wavetank::Cluster&) { return read_file(wavetank::explore_run_dir() + "/archive"); };
  const auto feed = [](wavetank::Cluster& tank) {
    tank.create_topic("input");
    tank.write("input", {{"a", "k"}, {"b", "k"}});
    return true;
  };
  const wavetank::ExploreResult result = wavetank::explore(feed, options);
  CHECK_THAT(result.report, Catch::Contains("CHECK-DIFFERS") && Catch::Contains("    + a\n"));
  CHECK(wavetank::explore_run_dir().empty());
}

TEST_CASE("A C++ exploration whose only fault never strikes is not ok", "[long]") {
  wavetank::ExploreOptions options;
  options.only = {"refuse Produce events by rdkafka #99"};
  const wavetank::ExploreResult result =
      wavetank::explore([](wavetank::Cluster& tank) { return relay_events(tank, false); }, options);
  CHECK(result.findings.empty());
  CHECK_FALSE(result.ok());
}

TEST_CASE("A C++ test that cannot be explored is told why", "[long]") {
  const auto passes = [](wavetank::Cluster&) { return true; };
  CHECK_THROWS_WITH(wavetank::explore(passes), Catch::Contains("no client connected"));
  CHECK_THROWS_WITH(
      wavetank::explore([](wavetank::Cluster&) -> bool { throw std::runtime_error("No stock."); }),
      "The test fails without faults. No stock.");
  wavetank::ExploreOptions options;
  options.allow = {"everything"};
  CHECK_THROWS_WITH(wavetank::explore(passes, options), Catch::Contains("'everything' is none of"));
  options.cluster.drive = wavetank::Drive::caller;
  CHECK_THROWS_WITH(wavetank::explore(passes, options), Catch::Contains("Drive::thread"));
}

}  // namespace
}  // namespace wt::harness::search
#endif
