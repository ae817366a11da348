// Connections, lookups, and what is refused.

#include "sim/kafka/wire/messages/topics.h"
#include "tests/catch.h"
#include "tests/unit/pulsar_handlers/pulsar_sim.h"

namespace connect_test {

using namespace wt;
using namespace wt::pulsar;
using wt::test::PulsarSim;

TEST_CASE("a client is greeted once, and first of all") {
  PulsarSim sim;
  auto early = sim.open_port(1);
  sim.say(early, CommandPing{});
  CHECK(sim.hear<CommandPong>(early));
  sim.say(early, CommandUnsubscribe{});
  CHECK_FALSE(sim.hear<CommandError>(early));
  CHECK(early.closed);

  auto client = sim.client(1);
  sim.say(client, CommandPing{});
  CHECK(sim.hear<CommandPong>(client));
  CommandConnect again;
  again.client_version = "x";
  sim.say(client, again);
  CHECK_FALSE(sim.hear<CommandConnected>(client));
  CHECK(client.closed);
  CHECK(sim.finding().empty());
}

TEST_CASE("clients are told how long a message may be, and longer ones end the connection") {
  cluster::ClusterOptions options;
  options.max_pulsar_message_bytes = 20'000;
  PulsarSim sim(options);
  auto client = sim.open_port(1);
  CommandConnect hello;
  hello.client_version = "test";
  hello.protocol_version = 19;
  sim.say(client, hello);
  const auto greeted = sim.hear<CommandConnected>(client);
  REQUIRE(greeted);
  CHECK(greeted->max_message_size == 20'000);
  REQUIRE(sim.produce_to(client, "orders"));
  CHECK(sim.publish(client, std::string(19'000, 'a'), 0));
  CHECK_FALSE(sim.publish(client, std::string(31'000, 'a'), 1));
  CHECK(client.closed);
  CHECK(sim.finding().empty());
}

TEST_CASE("a silent client is asked, then left") {
  PulsarSim sim;
  auto client = sim.client(1);
  sim.run(31 * kSecond_ns);
  sim.take(client);
  CHECK_FALSE(client.closed);
  REQUIRE(client.frames.state() == FrameBuffer::State::ready);  // a PING
  sim.run(31 * kSecond_ns);
  sim.take(client);
  CHECK(client.closed);
}

TEST_CASE("how long a client may be silent can be set") {
  cluster::ClusterOptions options;
  options.pulsar_keep_alive_ns = kSecond_ns;
  PulsarSim sim(options);
  auto client = sim.client(1);
  sim.run(3 * kSecond_ns);
  sim.take(client);
  CHECK(client.closed);
}

TEST_CASE("a lookup names the broker that leads, and any broker for a topic to come") {
  PulsarSim sim;
  sim.create_topic("orders", 3);
  auto client = sim.client(1);
  const auto ask = [&](const std::string& topic) {
    CommandLookupTopic command;
    command.topic = topic;
    command.request_id = 5;
    sim.say(client, command);
    return sim.hear<CommandLookupTopicResponse>(client);
  };
  for (int partition = 0; partition < 3; ++partition) {
    const auto found = ask("persistent://public/default/orders-partition-" + std::to_string(partition));
    REQUIRE(found);
    CHECK(found->response == LookupOutcome::connect);
    CHECK(found->broker_service_url ==
          "pulsar://127.0.0.1:" + std::to_string(6649 + sim.leader("orders", partition)));
  }
  CHECK(ask("persistent://public/default/new")->broker_service_url == "pulsar://127.0.0.1:6650");
  CHECK(ask("persistent://public/default")->error == ServerError::invalid_topic_name);
}

TEST_CASE("partitions are counted as each side made them") {
  PulsarSim sim;
  sim.create_topic("orders", 3);
  auto client = sim.client(1);
  const auto ask = [&](const std::string& topic, bool may_create) {
    CommandPartitionedTopicMetadata command;
    command.topic = topic;
    command.request_id = 5;
    command.metadata_auto_creation_enabled = may_create;
    sim.say(client, command);
    return *sim.hear<CommandPartitionedTopicMetadataResponse>(client);
  };
  CHECK(ask("persistent://public/default/orders", false).partitions == 3u);
  CHECK(ask("persistent://public/default/new", false).error == ServerError::topic_not_found);
  CHECK(ask("persistent://public/default/new", true).partitions == 0u);
  REQUIRE(sim.produce_to(client, "new"));
  CHECK(ask("persistent://public/default/new", false).partitions == 0u);
  // Kafka sees one partition.
  CHECK(sim.cluster.partition("new", 0));
  CHECK_FALSE(sim.cluster.partition("new", 1));
  // It cannot get more, which Pulsar clients would never read.
  kafka::CreatePartitionsRequest grow;
  grow.topics.emplace_back();
  grow.topics.front().name = "new";
  grow.topics.front().count = 3;
  auto kafka = sim.connect(1);
  const auto refused = sim.call<kafka::CreatePartitionsResponse>(kafka, 37, 3, grow);
  REQUIRE(refused);
  CHECK(refused->results.at(0).error_code == ErrorCode::kInvalidPartitions);
  CHECK(refused->results.at(0).error_message ==
        "The topic new was created in Pulsar without partitions and cannot get more.");
  CHECK_FALSE(sim.cluster.partition("new", 1));
}

TEST_CASE("the topics of a namespace") {
  PulsarSim sim;
  sim.create_topic("orders", 2);
  auto client = sim.client(1);
  REQUIRE(sim.produce_to(client, "single"));
  CommandGetTopicsOfNamespace command;
  command.namespace_name = "public/default";
  sim.say(client, command);
  const auto found = sim.hear<CommandGetTopicsOfNamespaceResponse>(client);
  REQUIRE(found);
  CHECK(found->topics == std::vector<std::string>{"persistent://public/default/orders-partition-0",
                                                  "persistent://public/default/orders-partition-1",
                                                  "persistent://public/default/single"});
}

TEST_CASE("names that do not fit their topic are refused") {
  PulsarSim sim;
  sim.create_topic("orders", 1);
  auto client = sim.client(sim.leader("orders"));
  CHECK(sim.produce_to<CommandError>(client, "orders")->error == ServerError::not_allowed);
  CHECK(sim.produce_to<CommandError>(client, "orders-partition-1")->error == ServerError::topic_not_found);
  CHECK(sim.produce_to<CommandError>(client, "none-partition-0")->error == ServerError::not_allowed);
  CHECK(sim.produce_to(client, "orders-partition-0"));
}

TEST_CASE(
    "a command that is not supported is refused by its request, and bytes that are none end the connection") {
  PulsarSim sim;
  auto client = sim.client(1);
  // END_TXN_ON_PARTITION, which only brokers send to each other, with request id 7.
  const std::uint8_t bytes[] = {0, 0, 0, 11, 0, 0, 0, 7, 8, 58, 0xd2, 3, 2, 8, 7};
  sim.send_bytes(client, Slice::copy_of(bytes));
  const auto refused = sim.hear<CommandError>(client);
  REQUIRE(refused);
  CHECK(refused->request_id == 7);
  CHECK(refused->error == ServerError::not_allowed);
  const std::uint8_t garbage[] = {0, 0, 0, 4, 1, 2, 3, 4};
  sim.send_bytes(client, Slice::copy_of(garbage));
  CHECK_FALSE(sim.hear<CommandError>(client));
  CHECK(client.closed);
  CHECK(sim.finding().empty());
}

}  // namespace connect_test
