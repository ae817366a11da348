// Kafka's clients as Pulsar's administrators see them.

#include "tests/catch.h"
#include "tests/unit/pulsar_admin/admin_sim.h"

namespace kafka_clients_test {

using namespace wt;
using namespace wt::pulsar;
using wt::test::AdminSim;

namespace {

const std::string kTopics = "persistent/public/default/";
const std::string kSubscription = "__ksn_internal_subscription";

struct Watched : AdminSim {
  explicit Watched(const cluster::ClusterOptions& options = {}) : AdminSim(options) {
    REQUIRE(ask("PUT " + kTopics + "one").status == 204);
  }

  // A client that writes a record to a partition, or reads it from its start.
  Connection writer(const std::string& topic = "one", std::int32_t partition = 0) {
    Connection client = connect(leader(topic, partition));
    write(client, topic, partition);
    return client;
  }
  void write(Connection& client, const std::string& topic = "one", std::int32_t partition = 0) {
    kafka::ProduceRequest request = produce_request(topic, batch("k"));
    request.topic_data[0].partition_data[0].index = partition;
    const auto answer = call<kafka::ProduceResponse>(client, 0, 9, request);
    REQUIRE(answer);
    REQUIRE(answer->responses[0].partition_responses[0].error_code == kafka::ErrorCode::kNone);
  }
  Connection reader(const std::string& topic = "one", std::int32_t partition = 0) {
    Connection client = connect(leader(topic, partition));
    kafka::FetchRequest request = fetch_request(topic, 0, 0);
    request.topics[0].partitions[0].partition = partition;
    REQUIRE(call<kafka::FetchResponse>(client, 1, 11, request));
    return client;
  }
  void leave(Connection& who) {
    cluster.streams().external_reset(who.id);
    run(kSecond_ns);
  }
  std::string stats(const std::string& topic = "one", const std::string& kind = "stats") {
    return ask("GET " + kTopics + topic + "/" + kind).body;
  }
};

std::size_t count(const std::string& text, const std::string& part) {
  std::size_t found = 0;
  for (std::size_t at = text.find(part); at != std::string::npos; at = text.find(part, at + 1)) ++found;
  return found;
}
bool has(const std::string& text, const std::string& part) {
  return count(text, part) > 0;
}

}  // namespace

TEST_CASE("Kafka's clients are one producer and a subscription of their own, as long as they are there") {
  Watched sim;
  auto writer = sim.writer();
  auto other_writer = sim.writer();
  auto reader = sim.reader();
  auto other_reader = sim.reader();
  const std::string stats = sim.stats();
  CHECK(count(stats, R"("producerName":"standalone-0-)") == 1);
  CHECK(has(stats, "\"" + kSubscription + "\":{"));
  CHECK(count(stats, R"("consumerName":"__KSN__internal_consumer_/127.0.0.1:)") == 2);
  CHECK(sim.ask("DELETE " + kTopics + "one").status == 412);
  sim.leave(reader);
  CHECK(count(sim.stats(), R"("consumerName":)") == 1);
  sim.leave(other_reader);
  CHECK_FALSE(has(sim.stats(), kSubscription));
  sim.leave(writer);
  CHECK(has(sim.stats(), R"("producerName":)"));
  sim.leave(other_writer);
  CHECK_FALSE(has(sim.stats(), R"("producerName":)"));
  CHECK(has(sim.stats(), R"("msgInCounter":2)"));
  CHECK(sim.ask("DELETE " + kTopics + "one").status == 204);
}

TEST_CASE("counters and rates are those of both protocols' clients") {
  Watched sim;
  auto kafka_writer = sim.writer();
  auto producer = sim.client(sim.leader("one"));
  REQUIRE(sim.produce_to(producer, "one"));
  REQUIRE(sim.publish(producer, "p", 0));
  auto reader = sim.reader();
  sim.run(2 * kSecond_ns);
  const std::string stats = sim.stats();
  INFO(stats);
  CHECK(has(stats, R"({"msgRateIn":1.0,)"));
  CHECK(has(stats, R"("msgInCounter":2)"));
  CHECK(has(stats, R"("msgOutCounter":2)"));
  CHECK(count(stats, R"("producerName":)") == 2);
}

TEST_CASE("the subscription of Kafka's clients holds nothing back") {
  Watched sim;
  sim.do_command(R"({"do":"set_configs","type":"topic","name":"one","configs":{"retention.ms":"1000"}})");
  auto writer = sim.writer();
  auto reader = sim.reader();
  const std::string stats = sim.stats();
  CHECK(count(stats, R"("msgBacklog":0)") == 1);
  sim.run(6 * kMinute_ns);
  CHECK(has(sim.stats(), kSubscription));
  CHECK(sim.cluster.partition("one", 0)->log_start == 1);
}

TEST_CASE("nobody else has a subscription of that name") {
  Watched sim;
  auto reader = sim.reader();
  const std::string path = kTopics + "one/subscription/" + kSubscription;
  for (const std::string& request :
       {"PUT " + path, "DELETE " + path, "POST " + path + "/skip_all", "POST " + path + "/skip/1",
        "POST " + path + "/resetcursor/0", "POST " + path + "/expireMessages/1"}) {
    const AdminSim::Answer answer = sim.ask(request);
    INFO(request);
    CHECK(answer.status == 412);
    CHECK(answer.body == R"({"reason":"Subscription name is reserved for Kafka clients"})");
  }
  auto consumer = sim.client(sim.leader("one"));
  sim.say(consumer, sim.subscription("one", kSubscription));
  CHECK(sim.hear<CommandError>(consumer)->error == ServerError::not_allowed);
}

TEST_CASE("in all partitions together Kafka's producers are still one") {
  Watched sim;
  sim.create_topic("many", 3);
  auto writer = sim.writer("many", 0);
  auto other = sim.writer("many", 2);
  auto reader = sim.reader("many", 2);
  const std::string stats = sim.stats("many", "partitioned-stats?perPartition=false");
  INFO(stats);
  CHECK(count(stats, R"("producerName":)") == 1);
  CHECK(count(stats, R"("consumerName":)") == 1);
  CHECK(has(stats, R"("msgInCounter":2)"));
  CHECK(has(stats, R"("msgOutCounter":1)"));
}

TEST_CASE("a broker forgets Kafka's clients of what it serves no longer") {
  Watched sim;
  auto writer = sim.writer();
  auto reader = sim.reader();
  const std::int32_t before = sim.leader("one");
  const std::int32_t next = before % 3 + 1;
  const auto move = [&sim](std::int32_t to) {
    sim.do_command(R"({"do":"move_leader","topic":"one","partition":0,"to":)" + std::to_string(to) + "}");
    sim.run(kSecond_ns);
    REQUIRE(sim.leader("one") == to);
  };
  move(next);
  CHECK_FALSE(has(sim.stats(), kSubscription));
  move(before);
  CHECK_FALSE(has(sim.stats(), kSubscription));
  sim.write(writer);
  CHECK(has(sim.stats(), R"("producerName":)"));
  CHECK(sim.ask("DELETE " + kTopics + "one?force=true").status == 204);
  sim.leave(writer);
  sim.leave(reader);
  CHECK(sim.finding().empty());
}

TEST_CASE("the engine Ursa knows no clients of a topic") {
  cluster::ClusterOptions options;
  options.ursa = true;
  Watched sim(options);
  auto writer = sim.writer();
  auto reader = sim.reader();
  CHECK_FALSE(has(sim.stats(), kSubscription));
  CHECK_FALSE(has(sim.stats(), R"("producerName":)"));
}

}  // namespace kafka_clients_test
