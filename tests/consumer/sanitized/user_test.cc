// What a user's tests do with a library that was compiled without their sanitizer. test_sanitized.py runs
// each case in a process of its own, so that the library initializes its tables in it.
#include <librdkafka/rdkafka.h>
#include <wavetank/campaign.h>
#include <wavetank/gtest.h>

#include <array>
#include <functional>
#include <memory>
#include <stdexcept>
#include <string>
#include <thread>

namespace {

using namespace std::chrono_literals;
using wavetank::Cluster;
using wavetank::View;
namespace sim = wavetank::sim;

// A shorter string would not be on the heap.
constexpr const char* kValue = "a value that is longer than a small string";

void on_three_threads(const std::function<void()>& work) {
  const std::array threads{std::jthread(work), std::jthread(work), std::jthread(work)};
}

void produce_with_librdkafka(const Cluster& tank) {
  rd_kafka_conf_t* const conf = rd_kafka_conf_new();
  for (const auto& [key, setting] : tank.client_config())
    rd_kafka_conf_set(conf, key.c_str(), setting.c_str(), nullptr, 0);
  rd_kafka_conf_set(conf, "enable.idempotence", "true", nullptr, 0);
  const std::unique_ptr<rd_kafka_t, void (*)(rd_kafka_t*)> producer(
      rd_kafka_new(RD_KAFKA_PRODUCER, conf, nullptr, 0), rd_kafka_destroy);
  std::string value = kValue;
  rd_kafka_topic_t* const topic = rd_kafka_topic_new(producer.get(), "orders", nullptr);
  rd_kafka_produce(topic, 0, RD_KAFKA_MSG_F_COPY, value.data(), value.size(), nullptr, 0, nullptr);
  EXPECT_EQ(rd_kafka_flush(producer.get(), 60'000), RD_KAFKA_RESP_ERR_NO_ERROR);
  rd_kafka_topic_destroy(topic);
}

void use_both_protocols(Cluster& tank) {
  tank.create_topic("orders");
  sim::Producer producer(tank, "billing");
  EXPECT_TRUE(producer.begin() && producer.send("orders", kValue) && producer.commit());
  sim::Consumer consumer(tank, "shipping", {"orders"});
  EXPECT_EQ(consumer.poll().size(), 1U);
  sim::PulsarProducer pulsar(tank, "events", {.schema = {"AVRO", R"({"type":"string"})"}});
  EXPECT_TRUE(pulsar.send(kValue));
  tank.advance(1min);
  EXPECT_TRUE(tank.judge().anomalies.empty());
  EXPECT_FALSE(tank.timeline().empty());
}

void run_a_campaign(int jobs) {
  sim::Campaign campaign;
  campaign.passes = 1;
  campaign.jobs = jobs;
  const sim::Result result = campaign.run([](sim::Run& run) {
    run.cluster().create_topic("orders");
    sim::Producer producer(run, {.idempotent = false});
    producer.send("orders", kValue);
    run.heal();
    run.expect(run.records("orders").size() < 2, "duplicate");
  });
  ASSERT_EQ(result.failures.size(), 1U) << result.report();
  EXPECT_EQ(result.failures[0].check, "duplicate");
}

TEST(Quiet, ResultsAndErrorsCrossThreads) {
  Cluster tank;
  tank.create_topic("orders");
  on_three_threads([&tank] {
    for (int round = 0; round < 10; ++round) {
      tank.write("orders", kValue);
      EXPECT_EQ(tank.records("orders").front().value, kValue);
      EXPECT_THROW(tank.group(kValue), wavetank::Error);
    }
  });
  EXPECT_EQ(tank.partition("orders").hw, 30);
}

TEST(Quiet, APredicateSharesVariablesWithItsCaller) {
  Cluster tank;
  std::string seen = kValue;
  EXPECT_TRUE(tank.wait_until([&seen](const View&) { return (seen += kValue).size() > 100; }));
  EXPECT_TRUE(seen.ends_with(kValue));
  EXPECT_FALSE(tank.wait_until([&seen](const View&) { return (seen += kValue).empty(); }, 10ms));
  seen.clear();
  EXPECT_THROW((void)tank.wait_until([](const View&) -> bool { throw std::range_error(kValue); }),
               std::range_error);
}

TEST(Quiet, ARealClientIsHeldAndFailsOver) {
  Cluster tank;
  tank.create_topic("orders");
  const wavetank::Rule hold = tank.on("kafka.produce.received").once().hold();
  const wavetank::Rule crash = tank.on("kafka.produce.appended").once().crash_leader();
  std::jthread client([&tank] { produce_with_librdkafka(tank); });
  EXPECT_TRUE(hold.wait_held(1, 1min));
  hold.release();
  client.join();
  EXPECT_EQ(crash.hits(), 1U);
  on_three_threads([&tank] {
    EXPECT_FALSE(tank.incidents().empty());
    for (const wavetank::Trouble& trouble : tank.diagnosis()) EXPECT_FALSE(trouble.text.empty());
  });
  EXPECT_EQ(tank.records("orders").size(), 1U);
}

TEST(Quiet, ClustersStartSideBySide) {
  on_three_threads([] {
    Cluster tank;
    use_both_protocols(tank);
  });
}

TEST(Quiet, ACampaignFindsItsBug) {
  run_a_campaign(1);
}

TEST(Quiet, ACampaignForks) {
  run_a_campaign(2);
}

TEST(Quiet, CampaignsRunSideBySide) {
  on_three_threads([] { run_a_campaign(1); });
}

// The predicate runs on the cluster's thread, and nothing orders it with the writer.
TEST(Racy, APredicateReadsWhatAnotherThreadWrites) {
  Cluster tank;
  int unguarded = 0;
  const std::jthread writer([&unguarded] { unguarded = 1; });
  EXPECT_TRUE(tank.wait_until([&unguarded](const View&) { return unguarded == 1; }, 1min));
}

// Only the library reads the string.
TEST(Racy, AnArgumentChangesDuringItsCall) {
  Cluster tank;
  std::string topic(40, 'a');
  const std::jthread writer([&topic] { topic[8] = 'b'; });
  std::this_thread::sleep_for(50ms);
  tank.create_topic(topic);
}

}  // namespace
