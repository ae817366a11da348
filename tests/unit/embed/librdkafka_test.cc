// The embedded cluster with librdkafka, the client that most C and C++ users have.
#if __has_include(<librdkafka/rdkafka.h>)
#include <librdkafka/rdkafka.h>

#include <string>

#include "tests/catch.h"
#include "wavetank/cluster.h"

namespace librdkafka_test {

using namespace std::chrono_literals;

namespace {

struct Delivered {
  int acknowledged = 0;
  int failed = 0;
  std::int64_t last_offset = -1;
};

void on_delivery(rd_kafka_t*, const rd_kafka_message_t* message, void* opaque) {
  auto& delivered = *static_cast<Delivered*>(opaque);
  if (message->err == RD_KAFKA_RESP_ERR_NO_ERROR) {
    ++delivered.acknowledged;
    delivered.last_offset = message->offset;
  } else {
    ++delivered.failed;
  }
}

void set(rd_kafka_conf_t* conf, const char* key, const std::string& value) {
  char problem[256];
  INFO(key);
  REQUIRE(rd_kafka_conf_set(conf, key, value.c_str(), problem, sizeof problem) == RD_KAFKA_CONF_OK);
}

class Producer {
 public:
  explicit Producer(const std::string& bootstrap, const std::map<std::string, std::string>& settings = {}) {
    rd_kafka_conf_t* conf = rd_kafka_conf_new();
    set(conf, "bootstrap.servers", bootstrap);
    for (const auto& [key, value] : settings) set(conf, key.c_str(), value);
    set(conf, "enable.idempotence", "true");
    set(conf, "retry.backoff.ms", "20");
    set(conf, "reconnect.backoff.ms", "10");
    set(conf, "log_level", "0");
    rd_kafka_conf_set_dr_msg_cb(conf, on_delivery);
    rd_kafka_conf_set_opaque(conf, &delivered);
    char problem[256];
    client_ = rd_kafka_new(RD_KAFKA_PRODUCER, conf, problem, sizeof problem);
    REQUIRE(client_ != nullptr);
  }
  Producer(const Producer&) = delete;
  Producer& operator=(const Producer&) = delete;
  ~Producer() { rd_kafka_destroy(client_); }

  bool send_and_flush(const char* topic, const std::string& value) {
    const auto error = rd_kafka_producev(client_, RD_KAFKA_V_TOPIC(topic), RD_KAFKA_V_PARTITION(0),
                                         RD_KAFKA_V_VALUE(const_cast<char*>(value.data()), value.size()),
                                         RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY), RD_KAFKA_V_END);
    return error == RD_KAFKA_RESP_ERR_NO_ERROR &&
           rd_kafka_flush(client_, 20'000) == RD_KAFKA_RESP_ERR_NO_ERROR;
  }
  Delivered delivered;

 private:
  rd_kafka_t* client_ = nullptr;
};

}  // namespace

TEST_CASE("the client settings reach a secured cluster, and the timeline shows the request") {
  wavetank::Options options;
  options.security_protocol = wavetank::SecurityProtocol::sasl_ssl;
  options.sasl_mechanisms = {"SCRAM-SHA-256"};
  options.sasl_users = {{"app", "secret"}};
  options.tls.client_auth = wavetank::ClientAuth::required;
  options.topics["orders"] = {};
  wavetank::Cluster sim(options);
  Producer producer(sim.kafka_bootstrap(), sim.client_config());
  REQUIRE(producer.send_and_flush("orders", "a"));
  REQUIRE(sim.records("orders").size() == 1);
  CHECK(sim.records("orders").front().value == "a");
  CHECK_THAT(sim.timeline(), Catch::Contains("Produce"));
  CHECK(sim.client_config("readers").at("group.id") == "readers");
}

TEST_CASE("librdkafka produces across a leader that dies before it answers, without a duplicate") {
  wavetank::Options options;
  options.seed = 42;
  options.brokers = 3;
  options.clock = wavetank::Clock::frozen;
  wavetank::Cluster sim(options);
  sim.create_topic("orders", {1});
  auto cut = sim.on("kafka.produce.appended").topic("orders").once().crash_leader();
  Producer producer(sim.kafka_bootstrap());
  REQUIRE(producer.send_and_flush("orders", "a"));
  REQUIRE(producer.send_and_flush("orders", "b"));
  CHECK(cut.hits() == 1);
  CHECK(producer.delivered.acknowledged == 2);
  CHECK(producer.delivered.failed == 0);
  const wavetank::Partition partition = sim.partition("orders", 0);
  CHECK(partition.leader_epoch == 1);
  CHECK(partition.leo == 2);
  CHECK(partition.hw == 2);
  sim.advance(15min);
  CHECK(producer.send_and_flush("orders", "c"));
  CHECK(sim.partition("orders", 0).leo == 3);
  CHECK_FALSE(sim.finding());
}

namespace {

class Consumer {
 public:
  Consumer(const std::string& bootstrap, const std::string& name) {
    rd_kafka_conf_t* conf = rd_kafka_conf_new();
    set(conf, "bootstrap.servers", bootstrap);
    set(conf, "client.id", name);
    set(conf, "group.id", "totals");
    set(conf, "heartbeat.interval.ms", "100");
    set(conf, "log_level", "0");
    char problem[256];
    client_ = rd_kafka_new(RD_KAFKA_CONSUMER, conf, problem, sizeof problem);
    REQUIRE(client_ != nullptr);
    rd_kafka_poll_set_consumer(client_);
    rd_kafka_topic_partition_list_t* topics = rd_kafka_topic_partition_list_new(1);
    rd_kafka_topic_partition_list_add(topics, "orders", RD_KAFKA_PARTITION_UA);
    rd_kafka_subscribe(client_, topics);
    rd_kafka_topic_partition_list_destroy(topics);
  }
  Consumer(const Consumer&) = delete;
  Consumer& operator=(const Consumer&) = delete;
  // As if it were killed: without a word to the group.
  ~Consumer() { rd_kafka_destroy_flags(client_, RD_KAFKA_DESTROY_F_NO_CONSUMER_CLOSE); }
  void poll() {
    if (rd_kafka_message_t* message = rd_kafka_consumer_poll(client_, 20)) rd_kafka_message_destroy(message);
  }

 private:
  rd_kafka_t* client_ = nullptr;
};

}  // namespace

TEST_CASE(
    "one killed consumer is expired alone, and until then the report names the group that waits for it") {
  wavetank::Options options;
  options.brokers = 1;
  options.clock = wavetank::Clock::frozen;
  wavetank::Cluster sim(options);
  sim.create_topic("orders", {2});
  auto survivor = std::make_unique<Consumer>(sim.kafka_bootstrap(), "survivor");
  auto victim = std::make_unique<Consumer>(sim.kafka_bootstrap(), "victim");
  std::unique_ptr<Consumer> heir;
  const auto until = [&](const std::string& state, std::size_t members) {
    for (int i = 0; i < 500; ++i) {
      for (Consumer* each : {survivor.get(), victim.get(), heir.get()}) {
        if (each != nullptr) each->poll();
      }
      const auto ids = sim.groups();
      if (ids.empty()) continue;
      const wavetank::Group group = sim.group("totals");
      if (group.state == state && group.members.size() == members) return true;
    }
    return false;
  };
  REQUIRE(until("Stable", 2));
  victim.reset();
  heir = std::make_unique<Consumer>(sim.kafka_bootstrap(), "heir");
  REQUIRE(until("PreparingRebalance", 3));
  const std::string report = sim.waiting_report();
  INFO(report);
  CHECK(report.find("group totals is PreparingRebalance and waits for its members (") != std::string::npos);
  CHECK(report.find("victim") != std::string::npos);
  sim.expire_member("totals", "victim");
  CHECK(until("Stable", 2));
  for (const auto& member : sim.group("totals").members) CHECK(member.client_id != "victim");
  CHECK_THROWS_AS(sim.expire_member("totals", "victim"), wavetank::Error);
  CHECK_THROWS_AS(sim.expire_member("others", "victim"), wavetank::Error);
  // What a member reads is behind, also before anything is committed.
  CHECK(sim.group("totals").lag() == 0);
  sim.execute(R"({"do":"write_records","topic":"orders","records":[{"value":"1"}]})");
  CHECK(sim.group("totals").lag() == 1);
}
}  // namespace librdkafka_test

#endif
