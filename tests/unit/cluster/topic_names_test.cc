// StreamNative's dotted names in commands, fault rules and loaded files.
#include "tests/catch.h"
#include "tests/unit/cluster/dump_sim.h"

namespace wt::topic_names_test {
namespace {

using Catch::Contains;

constexpr const char* kFullName = "persistent://acme/shop/orders";
constexpr const char* kTopicLine = R"({"type":"topic","topic":"acme/shop/orders"})";
constexpr const char* kDottedRecord = R"({"type":"record","topic":"acme.shop.orders","value":"tea"})";

void write_tea(test::DumpSim& sim, const std::string& topic) {
  sim.must("write_records", R"("records":[{"value":"tea"}],"topic":")" + topic + "\"");
}

void observe(test::DumpSim& sim, const std::string& topic) {
  sim.must("add_rule", R"("point":"append.admitted","action":"observe","topic":")" + topic + "\"");
}

}  // namespace

TEST_CASE("commands and queries take a dotted name") {
  test::DumpSim sim;
  sim.load(kTopicLine);
  observe(sim, "acme.shop.orders");
  write_tea(sim, "acme.shop.orders");
  CHECK(sim.cluster.rules().state(1)->hits == 1);
  CHECK_THAT(sim.dump(R"("topics":["acme.shop.orders"])"), Contains("tea"));
  for (const std::string query : {"topic", "partition", "subscriptions"})
    CHECK_THAT(sim.commands.query(R"({"topic":"acme.shop.orders","get":")" + query + "\"}"),
               !Contains("error"));
  sim.must(
      "registry_request",
      R"("method":"POST","path":"/subjects/acme.shop.orders-value/versions","body":{"schema":"\"int\""})");
  sim.must("write_records", R"("topic":"acme.shop.orders","records":[{"value_json":"7"}])");
  for (const char* const command : {"read_records", "clear_topic", "move_leader"})
    sim.must(command, R"("topic":"acme.shop.orders")");
  sim.must("set_configs", R"("type":"topic","name":"acme.shop.orders","configs":{"retention.ms":"-1"})");
  sim.must("add_rule", R"("point":"registry.written","action":"observe","topic":"acme.shop.orders")");
  CHECK(sim.cluster.rules().state(2)->rule.topic == "acme.shop.orders");
  sim.must("delete_topic", R"("name":"acme.shop.orders")");
  CHECK(!sim.cluster.partition(kFullName, 0));
}

TEST_CASE("a rule says that its dotted filter misses a topic") {
  const auto [filter, count] = GENERATE(table<std::string, int>({{"acme.shop.orders", 1},
                                                                 {"acme.shop.*", 1},
                                                                 {"acme.*", 1},
                                                                 {"public.default.*", 1},
                                                                 {"acme.shop.carts", 0},
                                                                 {"public.*", 0}}));
  test::DumpSim sim;
  observe(sim, filter);
  sim.load(kTopicLine);
  write_tea(sim, kFullName);
  sim.load("jam", R"("topic":"stock")");
  const Warnings& warnings = sim.cluster.kernel().warnings();
  CHECK(std::ranges::count(warnings.all(), "rule.topic." + filter, &Warning::name) == count);
  CHECK((warnings.failures() > 0) == (count > 0));
}

TEST_CASE("a load finds a dotted name in the cluster or in its own file") {
  test::DumpSim sim;
  sim.load(std::string(kTopicLine) + "\n" + kDottedRecord);
  sim.load("jam", R"("topic":"acme.shop.orders")");
  sim.load(R"({"topic":"acme.shop.orders","key":"a","value":"egg"}
              {"topic":"acme/shop/orders","key":"a","value":"ham"}
              {"type":"committed_offset","group":"g","topic":"acme.shop.orders","offset":1})");
  CHECK(sim.cluster.partition(kFullName, 0)->leo == 4);
  CHECK_THAT(sim.dump(), !Contains("acme.shop.orders") && Contains("committed_offset"));
}

TEST_CASE("commands and dumps keep a Kafka topic apart from the one whose dotted name it has") {
  test::DumpSim first;
  first.load(kTopicLine);
  first.must("create_topic", R"("name":"acme.shop.orders")");
  write_tea(first, "acme.shop.orders");
  first.load(kDottedRecord);
  test::DumpSim second;
  second.load(kTopicLine);
  second.load(first.dump());
  CHECK(second.cluster.partition("acme.shop.orders", 0).value().leo == 2);
  CHECK(second.cluster.partition(kFullName, 0)->leo == 0);
}

}  // namespace wt::topic_names_test
