// The C++ tabs of the manual. Each package has the same tests in its own language.
#include <chrono>
#include <string>

#include "tests/catch.h"
#include "wavetank/api.h"
#include "wavetank/cluster.h"

using namespace std::chrono_literals;

namespace {

wavetank::Options with_orders() {
  wavetank::Options options;
  options.topics["orders"] = {1};
  return options;
}

void run_command(wavetank::Cluster& tank, const std::string& command) {
  REQUIRE_THAT(tank.execute(command), !Catch::Contains(R"("error")"));
}

void produce_order(wavetank::Cluster& tank) {
  run_command(tank, R"({"do":"add_client","name":"shop","kafka_producer":{}})");
  run_command(tank, R"({"do":"send","client":"shop","topic":"orders","value":["a"]})");
}

void commit_order(wavetank::Cluster& tank) {
  run_command(tank, R"({"do":"add_client","name":"shop","kafka_producer":{"transactional_id":"shop"}})");
  run_command(tank, R"({"do":"begin_transaction","client":"shop"})");
  run_command(tank, R"({"do":"send","client":"shop","topic":"orders","value":["a"]})");
  run_command(tank, R"({"do":"commit_transaction","client":"shop"})");
}

}  // namespace

TEST_CASE("A rule crashes the leader") {
  wavetank::Cluster tank(with_orders());
  // sample: rule
  auto crash = tank.on("kafka.produce.appended").topic("orders").once().crash_leader();
  produce_order(tank);
  CHECK(crash.hits() == 1);
  // end of sample
}

TEST_CASE("A held marker keeps the LSO back") {
  wavetank::Cluster tank(with_orders());
  // sample: marker
  auto marker = tank.on("txn.marker.received").topic("orders").once().hold();
  commit_order(tank);
  REQUIRE(marker.wait_held());
  CHECK(tank.partition("orders").lso == 0);
  marker.release();
  // end of sample
  CHECK(tank.wait_until([](const wavetank::View& view) { return view.partition("orders").lso == 2; }, 60s));
}

TEST_CASE("An advance lets retention delete a record") {
  wavetank::Cluster tank;
  // sample: retention
  tank.create_topic("orders", {1, 3, {{"retention.ms", "60000"}}});
  tank.write("orders", {{"a"}});
  tank.advance(15min);
  CHECK(tank.records("orders").empty());
  // end of sample
}

TEST_CASE("A typed command moves a leader") {
  wavetank::Cluster tank(with_orders());
  tank.move_leader("orders", 0, 1);
  // sample: command
  wavetank::api::Client(tank).move_leader({.topic = "orders", .to = 2});
  // end of sample
  CHECK(tank.partition("orders").leader == 2);
}

TEST_CASE("A power failure loses an unflushed record") {
  // sample: loss
  wavetank::Cluster tank({.brokers = 1, .log_kind = wavetank::LogKind::replicated});
  tank.create_topic("orders");
  tank.write("orders", {{"a"}});
  wavetank::api::Client(tank).power_off({1});
  tank.restart(1);
  // end of sample
  CHECK(tank.records("orders").empty());
  CHECK(wavetank::api::Client(tank).get_losses().losses.size() == 1);
}

TEST_CASE("An isolated controller is replaced") {
  wavetank::Cluster tank({.controllers = 3});
  const int before = wavetank::api::Client(tank).get_quorum().leader;
  // sample: quorum
  wavetank::api::Client api(tank);
  api.block({"controller", "controllers"});
  api.block({"controllers", "controller"});
  tank.advance(10s);
  // end of sample
  CHECK(api.get_quorum().leader != before);
  CHECK(api.get_quorum().leader != -1);
}

TEST_CASE("The client settings fit a secured cluster") {
  // sample: login
  wavetank::Cluster tank(
      {.security_protocol = wavetank::SecurityProtocol::sasl_ssl, .sasl_users = {{"alice", "secret"}}});
  auto settings = tank.client_config();
  // end of sample
  CHECK(settings["sasl.username"] == "alice");
  CHECK(settings["ssl.ca.location"] == tank.tls_ca_file());
}

TEST_CASE("A rule fails a request to the registry") {
  wavetank::Cluster tank;
  // sample: registry
  tank.on("registry.request.received").once().answer("503");
  // end of sample
  CHECK(wavetank::api::Client(tank).registry_request({.path = "/subjects"}).status == 503);
}

TEST_CASE("An advance ends a share group's lock") {
  wavetank::Cluster tank(with_orders());
  tank.write("orders", {{"a"}});
  run_command(
      tank,
      R"({"do":"add_client","name":"w","kafka_share_consumer":{"group":"workers","topics":["orders"]}})");
  run_command(tank, R"({"do":"poll","client":"w","count":1})");
  // sample: lock
  tank.advance(31s);
  CHECK(wavetank::api::Client(tank).get_share_group({"workers"}).available == 1);
  // end of sample
}

TEST_CASE("A record keeps repeated headers") {
  wavetank::Cluster tank(with_orders());
  // sample: record
  wavetank::TopicRecord order{.value = "tea", .key = "alice"};
  order.headers = {{"via", "shop"}, {"via", "gateway"}};
  tank.write("orders", {order});
  CHECK(tank.records("orders").at(0).headers.at("via") == "gateway");
  // end of sample
  // sample: wait
  REQUIRE(tank.wait_until([](const wavetank::View& view) { return view.partition("orders").hw == 1; }, 5s));
  // end of sample
}

TEST_CASE("The cleaner keeps the last value of a key") {
  wavetank::Cluster tank;
  // sample: compaction
  tank.create_topic("users", {1, 3, {{"cleanup.policy", "compact"}, {"segment.ms", "1000"}}});
  tank.write("users", {{.value = "old", .key = "alice"}, {.value = "new", .key = "alice"}});
  tank.advance(2s);
  tank.write("users", {{.value = "x", .key = "bob"}});  // This record starts a new segment.
  tank.advance(16s);
  CHECK(tank.records("users").size() == 2);
  // end of sample
}

TEST_CASE("A subject's schema encodes and decodes JSON") {
  wavetank::Cluster tank(with_orders());
  const std::string schema = R"({"schema": "{\"type\": \"map\", \"values\": \"int\"}"})";
  run_command(tank,
              R"({"do":"registry_request","method":"POST","path":"/subjects/orders-value/versions","body":)" +
                  schema + "}");
  // sample: json
  wavetank::TopicRecord order;
  order.value_json = R"({"id": 7})";
  order.encoding = {"orders-value"};
  tank.write("orders", {order});
  CHECK(tank.records("orders").at(0).value_json == R"({"id":7})");
  // end of sample
}
