// The ports at which admin clients reach the controllers.

#include "harness/core/runner/addresses.h"
#include "sim/cluster/controllers.h"
#include "sim/cluster/option_table.h"
#include "sim/kafka/wire/messages/cluster.h"
#include "sim/kafka/wire/messages/configs.h"
#include "sim/kafka/wire/messages/metadata.h"
#include "sim/kafka/wire/messages/quorum.h"
#include "sim/kafka/wire/messages/topics.h"
#include "tests/catch.h"
#include "tests/unit/kafka_handlers/kafka_sim.h"

namespace wt::kafka {
namespace {

cluster::ClusterOptions with_controller_ports(std::int32_t controllers, bool has_acls = false) {
  cluster::ClusterOptions options;
  options.controllers = controllers;
  REQUIRE(cluster::take_file_config(options, "wavetank.controller.port", "0").value());
  if (has_acls) {
    options.security.configs["authorizer.class.name"] =
        "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
  }
  return options;
}

struct ControllerPorts : test::KafkaSim {
  explicit ControllerPorts(const cluster::ClusterOptions& options) : KafkaSim(options) { run(kSecond_ns); }

  Connection connect_to(std::int32_t controller) {
    Connection connection;
    const NodeId node = cluster.controllers().all().at(static_cast<std::size_t>(controller - 3000)).node;
    const auto id = cluster.streams().external_connect(cluster.outside_node(), node);
    connection.closed = !id.ok();
    if (id.ok()) connection.id = *id;
    return connection;
  }
  template <class Response, class Body>
  Response ask(std::int32_t controller, std::int16_t key, Version version, const Body& request) {
    Connection connection = connect_to(controller);
    REQUIRE_FALSE(connection.closed);
    return call<Response>(connection, key, version, request).value();
  }
  DescribeClusterResponse describe(std::int32_t controller, std::int8_t endpoint_type = 2) {
    return ask<DescribeClusterResponse>(controller, 60, 1,
                                        DescribeClusterRequest{false, endpoint_type, false});
  }
  DescribeQuorumResponse quorum(std::int32_t controller) {
    return ask<DescribeQuorumResponse>(controller, 55, 2,
                                       DescribeQuorumRequest{{{"__cluster_metadata", {{0}}}}});
  }
  ErrorCode create(std::int32_t controller, const std::string& name) {
    CreateTopicsRequest request;
    request.timeout_ms = 5000;
    request.topics.push_back({name, 1, 1, {}, {}});
    return ask<CreateTopicsResponse>(controller, 19, 7, request).topics.at(0).error_code;
  }
};

TEST_CASE("a controller offers the admin APIs and no others", "[controller_ports]") {
  ControllerPorts sim(with_controller_ports(1));
  std::vector<int> keys;
  for (const auto& api : sim.ask<ApiVersionsResponse>(3000, 18, 0, ApiVersionsRequest()).api_keys)
    keys.push_back(api.api_key);
  // Kafka 4.4.0 lists these, and those that only brokers and voters call.
  CHECK(keys == std::vector{17, 18, 19, 20, 29, 30, 31, 32, 33, 36, 37, 38, 39, 40, 41,
                            43, 44, 45, 46, 49, 50, 51, 55, 57, 60, 64, 80, 81, 94});
  auto connection = sim.connect_to(3000);
  CHECK_FALSE(sim.call<MetadataResponse>(connection, 3, 12, MetadataRequest()));
  CHECK(sim.describe(3000, 1).error_code == ErrorCode::kMismatchedEndpointType);
  CHECK(sim.cluster.image()->brokers().size() == 3);
  CHECK(sim.finding() == "");
}

TEST_CASE("a controller changes the metadata while all brokers are down", "[controller_ports]") {
  ControllerPorts sim(with_controller_ports(1));
  REQUIRE(sim.create(3000, "t") == ErrorCode::kNone);
  for (const std::int32_t broker : {1, 2, 3}) sim.cluster.crash(broker);
  sim.do_command(R"({"do":"restart_controller"})");
  IncrementalAlterConfigsRequest change;
  change.resources.push_back({2, "t", {{"retention.ms", 0, "123"}}});
  change.resources.push_back({4, "2", {{"max.connections", 0, "50"}}});
  for (const auto& result : sim.ask<IncrementalAlterConfigsResponse>(3000, 44, 1, change).responses)
    CHECK(result.error_code == ErrorCode::kNone);
  DescribeConfigsRequest read;
  read.resources.push_back({2, "t", std::vector<std::string>{"retention.ms"}});
  read.resources.push_back({4, "3000", std::vector<std::string>{"process.roles"}});
  const auto configs = sim.ask<DescribeConfigsResponse>(3000, 32, 4, read);
  CHECK(configs.results.at(0).configs.at(0).value == "123");
  CHECK(configs.results.at(1).configs.at(0).value == "controller");
}

TEST_CASE("a standby names the active controller, also after a failover", "[controller_ports]") {
  ControllerPorts sim(with_controller_ports(3));
  const DescribeClusterResponse before = sim.describe(3001);
  REQUIRE(before.controller_id == 3000);
  CHECK(before.endpoint_type == 2);
  CHECK(before.brokers.size() == 3);
  CHECK(sim.create(3001, "t") == ErrorCode::kNotController);
  CHECK(sim.quorum(3001).topics.at(0).partitions.at(0).error_code == ErrorCode::kNotLeaderOrFollower);
  sim.do_command(
      R"({"do":"add_rule","point":"kafka.request.received","broker":3000,"action":"crash","count":1})");
  auto connection = sim.connect_to(3000);
  CHECK_FALSE(sim.call<ApiVersionsResponse>(connection, 18, 0, ApiVersionsRequest()));
  sim.run(kSecond_ns);
  CHECK(sim.connect_to(3000).closed);
  const std::int32_t leader = sim.describe(3001).controller_id;
  CHECK(leader > 3000);
  CHECK(sim.create(leader, "t") == ErrorCode::kNone);
  sim.do_command(R"({"do":"reset"})");
  CHECK(sim.describe(3000).controller_id == leader);
  CHECK(sim.finding() == "");
}

TEST_CASE("DescribeQuorum gives each voter a directory and its endpoint", "[controller_ports]") {
  ControllerPorts sim(with_controller_ports(3));
  const DescribeQuorumResponse quorum = sim.quorum(3000);
  const auto& voters = quorum.topics.at(0).partitions.at(0).current_voters;
  CHECK(voters.at(0).replica_directory_id != voters.at(1).replica_directory_id);
  CHECK(quorum.nodes.at(2).node_id == 3002);
  CHECK(quorum.nodes.at(2).listeners.at(0).name == "CONTROLLER");
  CHECK(quorum.nodes.at(2).listeners.at(0).port == sim.describe(3000).brokers.at(2).port);
}

TEST_CASE("ACLs apply at a controller", "[controller_ports]") {
  ControllerPorts sim(with_controller_ports(1, true));
  CHECK(sim.describe(3000).error_code == ErrorCode::kClusterAuthorizationFailed);
  CHECK(sim.create(3000, "t") == ErrorCode::kTopicAuthorizationFailed);
}

TEST_CASE("the controllers' listeners come last, and only when they are asked for", "[controller_ports]") {
  const auto names = [](harness::SimulatedCluster& simulated) {
    std::string text;
    for (const harness::ListenerSpec& listener : simulated.listeners()) text += listener.name + " ";
    return text;
  };
  cluster::ClusterOptions options = with_controller_ports(2);
  options.brokers = 1;
  options.registry = true;
  options.security.configs["listeners"] = "A://:1,CONTROLLER://:2,B://:3";
  options.security.configs["listener.security.protocol.map"] = "A:PLAINTEXT,B:PLAINTEXT";
  harness::SimulatedCluster simulated(options);
  REQUIRE(names(simulated) == "kafka:1 registry kafka:1:B kafka:3000 kafka:3001 ");
  std::vector<harness::ListenerAddress> addresses;
  for (std::uint16_t i = 0; i < 5; ++i) {
    addresses.push_back({"", "host", static_cast<std::uint16_t>(10 + i)});
    simulated.set_address(i, "host", addresses.back().port);
  }
  CHECK(harness::describe_addresses(simulated, options, addresses)["controllers"] == "host:13,host:14");
  CHECK_THAT(simulated.query(R"({"get":"quorum"})"), Catch::Contains(R"("host:13,host:14")"));
  simulated.kernel().run_ready();
  CHECK(simulated.listening(4));
  simulated.execute(R"({"do":"crash_controller","controller":3001})");
  CHECK_FALSE(simulated.listening(4));
  options.security.configs.erase("wavetank.controller.port");
  harness::SimulatedCluster without(options);
  CHECK(names(without) == "kafka:1 registry kafka:1:B ");
}

}  // namespace
}  // namespace wt::kafka
