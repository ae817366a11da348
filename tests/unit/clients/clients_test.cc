// Clients inside the simulation, driven by commands as a story drives them.

#include "tests/catch.h"
#include "tests/unit/clients/client_sim.h"

namespace wt::test {
namespace {

TEST_CASE("A producer sends what a consumer reads") {
  ClientSim sim;
  sim.create_topic("orders", 2);
  sim.ask(R"({"do":"add_client","name":"shop","kafka_producer":{}})");
  sim.ask(R"({"do":"add_client","name":"audit","kafka_consumer":{}})");
  CHECK(sim.ask(
            R"({"do":"send","client":"shop","topic":"orders","partition":1,"key":"k","value":["a","b"]})") ==
        R"({"ok":true,"base_offset":0})");
  CHECK(sim.ask(R"({"do":"poll","client":"audit","topic":"orders","partition":1})") ==
        R"({"ok":true,"count":2,"records":[)"
        R"({"topic":"orders","partition":1,"offset":0,"key":"k","value":"a"},)"
        R"({"topic":"orders","partition":1,"offset":1,"key":"k","value":"b"}]})");
  CHECK(sim.ask(R"({"do":"poll","client":"audit","topic":"orders","partition":1})") ==
        R"({"ok":true,"count":0,"records":[]})");
  CHECK_FALSE(sim.cluster.kernel().finding());
}

TEST_CASE("A producer whose answer is lost sends again, and the record is there once") {
  ClientSim sim;
  sim.create_topic("orders");
  sim.ask(R"({"do":"add_client","name":"shop","kafka_producer":{}})");
  sim.ask(R"({"do":"add_rule","point":"kafka.produce.appended","action":"crash_leader","count":1})");
  CHECK(sim.ask(R"({"do":"send","client":"shop","topic":"orders","value":["a"]})") ==
        R"({"ok":true,"base_offset":0})");
  CHECK(sim.cluster.partition("orders", 0)->leo == 1);
  CHECK(sim.cluster.partition("orders", 0)->leader_epoch == 1);
}

TEST_CASE("A transactional producer fences the one before it") {
  const int version = GENERATE(1, 2);
  cluster::ClusterOptions options;
  options.features["transaction.version"] = static_cast<std::int16_t>(version);
  ClientSim sim(options);
  sim.create_topic("payments");
  const auto add = [&](const std::string& name) {
    return sim.ask(R"({"do":"add_client","name":")" + name +
                   R"(","kafka_producer":{"transactional_id":"billing"}})");
  };
  CHECK(add("old") == R"({"ok":true})");
  sim.ask(R"({"do":"begin_transaction","client":"old"})");
  CHECK(sim.ask(R"({"do":"send","client":"old","topic":"payments","value":["1"]})") ==
        R"({"ok":true,"base_offset":0})");
  CHECK(add("new") == R"({"ok":true})");
  CHECK(sim.ask(R"({"do":"commit_transaction","client":"old"})").find("PRODUCER_FENCED") !=
        std::string::npos);
  sim.ask(R"({"do":"begin_transaction","client":"new"})");
  CHECK(sim.ask(R"({"do":"send","client":"new","topic":"payments","value":["2"]})") ==
        R"({"ok":true,"base_offset":2})");
  CHECK(sim.ask(R"({"do":"commit_transaction","client":"new"})") == R"({"ok":true})");
  sim.run(kSecond_ns);
  sim.ask(R"({"do":"add_client","name":"audit","kafka_consumer":{"isolation":"read_committed"}})");
  CHECK(sim.ask(R"({"do":"poll","client":"audit","topic":"payments"})") ==
        R"({"ok":true,"count":1,"records":[)"
        R"({"topic":"payments","partition":0,"offset":2,"key":null,"value":"2"}]})");
}

TEST_CASE("A transactional producer gives up on a topic that it cannot create") {
  const int version = GENERATE(1, 2);
  const bool is_denied = GENERATE(false, true);
  CAPTURE(version, is_denied);
  cluster::ClusterOptions options;
  options.features["transaction.version"] = static_cast<std::int16_t>(version);
  options.auto_create_topics = is_denied;
  ClientSim sim(options);
  sim.ask(R"({"do":"add_client","name":"shop","kafka_producer":{"transactional_id":"billing"}})");
  if (is_denied) {
    sim.do_command(
        R"({"do":"add_rule","point":"kafka.request.received","api_key":3,"action":"answer","error_code":29})");
  }
  sim.ask(R"({"do":"begin_transaction","client":"shop"})");
  const TimeNs begun_ns = sim.cluster.kernel().now();
  CHECK_THAT(sim.ask(R"({"do":"send","client":"shop","topic":"payments","value":["1"]})"),
             Catch::Contains(is_denied ? "TOPIC_AUTHORIZATION_FAILED" : "REQUEST_TIMED_OUT"));
  if (is_denied) CHECK(sim.cluster.kernel().now() - begun_ns < kSecond_ns);
  CHECK(sim.ask(R"({"do":"abort_transaction","client":"shop"})") == R"({"ok":true})");
}

TEST_CASE("Members of a group share its partitions, and take over those of a dead one") {
  const std::string protocol = GENERATE("classic", "consumer");
  ClientSim sim;
  sim.create_topic("orders", 4);
  const auto add = [&](const std::string& name) {
    sim.ask(R"({"do":"add_client","name":")" + name +
            R"(","kafka_consumer":{"group":"g","topics":["orders"],)" + R"("protocol":")" + protocol +
            R"("}})");
  };
  const auto has = [&](const std::string& name, int partitions) {
    const std::string said = sim.commands.query(R"({"get":"client","client":")" + name + "\"}");
    return said.find(R"("count":)" + std::to_string(partitions) + ",") != std::string::npos;
  };
  add("one");
  add("two");
  sim.run(kMinute_ns);
  CHECK(has("one", 2));
  CHECK(has("two", 2));
  sim.ask(R"({"do":"add_client","name":"shop","kafka_producer":{}})");
  for (const char* partition : {"0", "1", "2", "3"})
    sim.ask(R"({"do":"send","client":"shop","topic":"orders","value":["a"],"partition":)" +
            std::string(partition) + "}");
  CHECK(sim.ask(R"({"do":"poll","client":"one"})").find(R"("count":2)") != std::string::npos);
  CHECK(sim.ask(R"({"do":"commit","client":"one"})") == R"({"ok":true})");
  sim.ask(R"({"do":"remove_client","client":"one"})");
  sim.run(2 * kMinute_ns);
  CHECK(has("two", 4));
  // What the dead one has committed is not read again.
  CHECK(sim.ask(R"({"do":"poll","client":"two"})").find(R"("count":2)") != std::string::npos);
}

TEST_CASE("A program does anew what fails, and the history tells what became of it") {
  ClientSim sim;
  const clients::History& history = sim.history;
  sim.create_topic("orders");
  sim.ask(R"({"do":"add_client","name":"shop","kafka_producer":{"transactional_id":"x"}})");
  sim.ask(R"({"do":"add_rule","point":"kafka.request.received","api_key":26,"action":"answer",)"
          R"("error_code":48,"count":1})");
  const std::string answer =
      sim.ask(R"({"do":"run_program","client":"shop","rounds":2,"operations":[{"do":"begin_transaction"},)"
              R"({"do":"send","topic":"orders","value":["shop-%"]},{"do":"commit_transaction"}]})");
  CHECK(answer == R"({"ok":true,"failures":1})");
  REQUIRE(history.writes.size() == 3);
  CHECK(history.writes[2].value == "shop-2");
  using clients::Fate;
  std::vector<Fate> fates;
  for (const auto& transaction : history.transactions) fates.push_back(transaction.fate);
  CHECK(fates == std::vector<Fate>{Fate::refused, Fate::done, Fate::done});
}

}  // namespace
}  // namespace wt::test
