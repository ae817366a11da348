// wavetank::explore, with librdkafka in the test's own process.
#if __has_include(<librdkafka/rdkafka.h>)
#include <librdkafka/rdkafka.h>

#include <array>
#include <catch2/catch.hpp>
#include <filesystem>
#include <stdexcept>
#include <string>

#include "harness/explore/exploration.h"
#include "wavetank/explore.h"

namespace wt::harness::explore {
namespace {

// Sends three events. The careless variant does not look at the delivery reports.
bool relay_events(wavetank::Cluster& tank, bool careless) {
  tank.create_topic("events");
  rd_kafka_conf_t* const conf = rd_kafka_conf_new();
  rd_kafka_conf_set(conf, "bootstrap.servers", tank.kafka_bootstrap().c_str(), nullptr, 0);
  rd_kafka_conf_set(conf, "enable.idempotence", "true", nullptr, 0);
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

TEST_CASE("A C++ test finds the producer that ignores its delivery reports") {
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
  CHECK(result.findings[0].message == "events lacks 'b', and the producer went on without it.");
  CHECK(std::filesystem::exists(result.findings[0].recording));
  CHECK_THAT(result.report, Catch::Contains(R"(cluster.on("kafka.request.received").api("Produce"))"));
}

TEST_CASE("A careful producer survives a refusal and the crash of the only broker") {
  wavetank::ExploreOptions options;
  options.cluster.brokers = 1;
  options.only = {"refuse Produce events by rdkafka #2", "crash broker at Produce events by rdkafka #2"};
  const wavetank::ExploreResult result =
      wavetank::explore([](wavetank::Cluster& tank) { return relay_events(tank, false); }, options);
  CHECK(result.ok());
  CHECK_THAT(result.report, Catch::Contains("2 faults: 2 passed"));
}

TEST_CASE("A C++ test that cannot be explored is told why") {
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
}  // namespace wt::harness::explore
#endif
