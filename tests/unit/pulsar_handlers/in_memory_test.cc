// Non-persistent topics: messages go to whoever is there.

#include "tests/catch.h"
#include "tests/unit/pulsar_handlers/pulsar_sim.h"

namespace in_memory_test {

using namespace wt;
using namespace wt::pulsar;
using wt::test::PulsarSim;

namespace {

const std::string kTopic = "non-persistent://public/default/news";

struct News : PulsarSim {
  // The broker whose name a look-up gives.
  std::int32_t owner() {
    Connection anybody = client(1);
    CommandLookupTopic command;
    command.topic = kTopic;
    command.request_id = 1;
    say(anybody, command);
    const auto found = hear<CommandLookupTopicResponse>(anybody);
    REQUIRE(found);
    const std::string url = *found->broker_service_url;
    return std::stoi(url.substr(url.rfind(':') + 1)) - 6649;
  }
  Connection consumer(SubscriptionType type, std::uint32_t permits = 100) {
    Connection connection = client(owner());
    CommandSubscribe command = subscription("", "s", type);
    command.topic = kTopic;
    say(connection, command);
    REQUIRE(hear<CommandSuccess>(connection));
    allow(connection, permits);
    return connection;
  }
  Connection producer() {
    Connection connection = client(owner());
    CommandProducer command;
    command.topic = kTopic;
    command.producer_id = 1;
    command.request_id = 2;
    say(connection, command);
    REQUIRE(hear<CommandProducerSuccess>(connection));
    return connection;
  }
  std::vector<std::string> drain(Connection& from) {
    std::vector<std::string> texts;
    for (std::string text = next_message(from); !text.empty(); text = next_message(from))
      texts.push_back(text);
    return texts;
  }
};

using Texts = std::vector<std::string>;

}  // namespace

TEST_CASE("who is there gets the messages, and nobody gets old ones") {
  News sim;
  auto producer = sim.producer();
  const auto receipt = sim.publish(producer, "lost", 0);
  REQUIRE(receipt);
  CHECK(receipt->message_id->ledger_id == 0);
  auto reader = sim.consumer(SubscriptionType::exclusive);
  REQUIRE(sim.publish(producer, "seen", 1));
  CHECK(sim.drain(reader) == Texts{"seen"});
}

TEST_CASE("what a consumer has not allowed is lost") {
  News sim;
  auto producer = sim.producer();
  auto reader = sim.consumer(SubscriptionType::shared, 2);
  for (std::uint64_t i = 0; i < 4; ++i) REQUIRE(sim.publish(producer, std::to_string(i), i));
  sim.allow(reader, 2);
  REQUIRE(sim.publish(producer, "4", 4));
  CHECK(sim.drain(reader) == Texts{"0", "1", "4"});
}

TEST_CASE("another broker serves the topic when its own is gone, and Kafka knows nothing of it") {
  News sim;
  auto producer = sim.producer();
  const std::int32_t first = sim.owner();
  auto elsewhere = sim.client(first % 3 + 1);
  CommandProducer command;
  command.topic = kTopic;
  command.producer_id = 1;
  command.request_id = 2;
  sim.say(elsewhere, command);
  CHECK(sim.hear<CommandError>(elsewhere)->error == ServerError::service_not_ready);
  sim.do_command(R"({"do":"crash_broker","broker":)" + std::to_string(first) + "}");
  sim.run(kSecond_ns);
  auto anybody = sim.client(first % 3 + 1);
  CommandLookupTopic look;
  look.topic = kTopic;
  look.request_id = 1;
  sim.say(anybody, look);
  const auto found = sim.hear<CommandLookupTopicResponse>(anybody);
  REQUIRE(found);
  CHECK(found->response == LookupOutcome::connect);
  CHECK(found->broker_service_url->ends_with(std::to_string(6649 + first)) == false);
  CHECK(sim.cluster.image()->topic("news") == nullptr);
}

TEST_CASE("nobody reads the compacted form of a topic that is in memory only") {
  News sim;
  auto client = sim.client(sim.owner());
  CommandSubscribe command = sim.subscription("", "s");
  command.topic = kTopic;
  command.read_compacted = true;
  sim.say(client, command);
  const auto refused = sim.hear<CommandError>(client);
  REQUIRE(refused);
  CHECK(refused->error == ServerError::not_allowed);
  CHECK(refused->message == "readCompacted only valid on persistent topics");
}

}  // namespace in_memory_test
