// Schemas through crashes, races, lost responses and the deletion of their topic.

#include "tests/catch.h"
#include "tests/unit/pulsar_schemas/schema_sim.h"

namespace wt::test {
namespace {

void delete_topic(SchemaSim& sim) {
  REQUIRE(sim.ask(2, "DELETE persistent/public/default/t?force=true").status == 204);
  sim.run(kSecond_ns);
}

TEST_CASE("a crash during a registration leaves the version whole or absent") {
  const std::string point = GENERATE("pulsar.schema.checked", "pulsar.schema.stored");
  SchemaSim sim;
  REQUIRE(sim.producer(record_with("a")) == 0);
  sim.add_rule(point, FaultAction::crash);
  CHECK(sim.producer(record_with("aB")) == kNoResponse);
  sim.run(20 * kSecond_ns);
  REQUIRE(sim.leader("t") != 1);
  const bool is_stored = point == "pulsar.schema.stored";
  CHECK(sim.producer(record_with("aC")) == (is_stored ? 2 : 1));
  CHECK(sim.producer(record_with("aB")) == (is_stored ? 1 : 2));
  CHECK(sim.producer(record_with("a")) == 0);
}

TEST_CASE("of two leaders that race, the slower one checks its schema against the winner's") {
  const auto [fields, expected] =
      GENERATE(table<std::string, std::int64_t>({{"a", 0}, {"aB", 1}, {"b", kRejected}}));
  SchemaSim sim;
  sim.create_topic("t", 2);
  REQUIRE(sim.leader("t", 0) != sim.leader("t", 1));
  sim.add_rule("pulsar.schema.checked", FaultAction::delay);
  auto slow = sim.begin_producer(sim.leader("t", 0), "t-partition-0", record_with(fields));
  REQUIRE(sim.outcome(slow, 50 * kMillisecond_ns) == kNoResponse);
  auto fast = sim.begin_producer(sim.leader("t", 1), "t-partition-1", record_with("a"));
  CHECK(sim.outcome(fast) == 0);
  CHECK(sim.outcome(slow) == expected);
}

TEST_CASE("a write whose response is lost takes one version number") {
  SchemaSim sim;
  sim.add_rule("metadata.cas", FaultAction::lose_answer);
  CHECK(sim.upload(record_with("a")).body == R"({"version":{"version":0}})");
  sim.add_rule("metadata.cas", FaultAction::lose_answer);
  CHECK(sim.ask("DELETE schemas/public/default/t/schema").body == R"({"version":1})");
  CHECK(sim.upload(record_with("b")).body == R"({"version":{"version":2}})");
  sim.add_rule("metadata.cas", FaultAction::lose_answer);
  CHECK(sim.ask("DELETE schemas/public/default/t/schema?force=true").body == R"({"version":-1})");
  CHECK(sim.stored_keys().empty());
}

TEST_CASE("while schemas cannot be read, only clients with a schema have to try again") {
  SchemaSim sim;
  REQUIRE(sim.producer(record_with("a")) == 0);
  sim.add_rule("metadata.list", FaultAction::refuse, -1);
  CHECK(sim.producer(std::nullopt) == kAdmitted);
  CHECK(sim.consumer(std::nullopt) == kAdmitted);
  auto waiting = sim.begin_producer(1, "t", record_with("a"));
  CHECK(sim.outcome(waiting, kMinute_ns) == kTryAgain);
  CHECK(sim.ask("GET schemas/public/default/t/schema").status == 503);
}

TEST_CASE("deleting a topic frees its schemas, also those that were uploaded before it existed") {
  SchemaSim sim;
  REQUIRE(sim.upload(record_with("a")).status == 200);
  REQUIRE(sim.ask("PUT persistent/public/default/t").status == 204);
  sim.run(kSecond_ns);
  CHECK(sim.stored_keys().size() == 2);
  delete_topic(sim);
  CHECK(sim.stored_keys().empty());
}

TEST_CASE("a topic does not inherit the schemas that nobody has freed") {
  SchemaSim sim;
  REQUIRE(sim.producer(record_with("a")) == 0);
  sim.do_command(R"({"do":"crash_broker","broker":1})");
  sim.run(20 * kSecond_ns);
  delete_topic(sim);
  REQUIRE(sim.stored_keys().size() == 2);
  REQUIRE(sim.ask(2, "PUT persistent/public/default/t").status == 204);
  CHECK(sim.producer(schema_of("STRING")) == 0);
}

TEST_CASE("a broker that has not heard of a topic yet leaves its schemas alone") {
  SchemaSim sim;
  sim.do_command(R"({"do":"clog","from":"controller","to":"broker-3"})");
  REQUIRE(sim.producer(record_with("a")) == 0);
  REQUIRE(sim.cluster.broker(3)->image().topic("t") == nullptr);
  CHECK(sim.upload(record_with("b"), "t", 3).status == 503);
  CHECK(sim.stored_keys().size() == 2);
  sim.do_command(R"({"do":"unclog","from":"controller","to":"broker-3"})");
  CHECK(sim.upload(record_with("aB"), "t", 3).body == R"({"version":{"version":1}})");
}

}  // namespace
}  // namespace wt::test
