// Fault rules on the commands of Pulsar clients and on their responses.
#include <string>

#include "sim/cluster/commands.h"
#include "sim/faults/points.h"
#include "tests/catch.h"
#include "tests/unit/pulsar_handlers/pulsar_sim.h"

namespace pulsar_handlers_faults_test {

using namespace wt;
using namespace wt::pulsar;
using Catch::Contains;
using wt::test::PulsarSim;

namespace {

std::string add_rule(PulsarSim& sim, const std::string& fields) {
  return cluster::Commands(sim.cluster).execute(std::string_view(R"({"do":"add_rule",)" + fields + "}"));
}

void arm(PulsarSim& sim, const std::string& point, const std::string& fields) {
  REQUIRE_THAT(add_rule(sim, R"("once":true,"point":"pulsar.command.)" + point + "\"," + fields),
               Contains(R"("rule":)"));
}

std::string first_message(PulsarSim& sim, std::int32_t broker = 1) {
  auto reader = sim.client(broker);
  REQUIRE(sim.subscribe(reader, sim.subscription("orders", "check")));
  return sim.next_message(reader);
}

}  // namespace

TEST_CASE("a rule fails the Pulsar commands that its filters select, each in its own kind of response") {
  PulsarSim sim;
  auto client = sim.client(1);
  arm(sim, "received", R"("command":"PRODUCER","client_id":"b","action":"answer","error":"UnknownError")");
  CHECK(sim.produce_to(client, "orders", 1, "a"));
  CHECK(sim.produce_to<CommandError>(client, "orders", 2, "b").value().error == ServerError::unknown);

  arm(sim, "received", R"("topic":"orders","group":"b","action":"answer","error":"ConsumerBusy")");
  CHECK(sim.subscribe(client, sim.subscription("orders", "a")));
  sim.say(client, sim.subscription("orders", "b", SubscriptionType::exclusive, 2));
  CHECK(sim.hear<CommandError>(client).value().error == ServerError::consumer_busy);

  arm(sim, "received", R"("command":"LOOKUP","topic":"orders","action":"answer","error":"TooManyRequests")");
  CommandLookupTopic lookup;
  lookup.topic = "persistent://public/default/orders";
  lookup.request_id = 9;
  sim.say(client, lookup);
  const CommandLookupTopicResponse response = sim.hear<CommandLookupTopicResponse>(client).value();
  CHECK(response.request_id == 9);
  CHECK(response.response == LookupOutcome::failed);
  CHECK(response.error == ServerError::too_many_requests);
}

TEST_CASE("no message overtakes one that a rule has failed") {
  PulsarSim sim;
  auto client = sim.client(1);
  REQUIRE(sim.produce_to(client, "orders"));
  arm(sim, "received", R"("command":"SEND","action":"answer","error":"PersistenceError")");
  sim.send(client, "m0", 0);
  sim.send(client, "m1", 1);
  CHECK(sim.hear<CommandSendError>(client).value().error == ServerError::persistence);
  CHECK(sim.hear<CommandCloseProducer>(client));
  CHECK(first_message(sim).empty());
}

TEST_CASE("a rule changes, drops or cuts off the receipt of a message that is in the log") {
  const std::string point = GENERATE("received", "answered");
  PulsarSim sim;
  auto client = sim.client(1);
  REQUIRE(sim.produce_to(client, "orders"));
  SECTION("answer_after") {
    arm(sim, point, R"("command":"SEND","action":"answer_after","error":"PersistenceError")");
    sim.send(client, "m0", 7);
    CHECK(sim.hear<CommandSendError>(client).value().sequence_id == 7);
  }
  SECTION("drop_answer") {
    arm(sim, point, R"("command":"SEND","action":"drop_answer")");
    sim.send(client, "m0", 0);
    CHECK(sim.publish(client, "m1", 1).value().sequence_id == 1);
  }
  SECTION("close_after") {
    arm(sim, point, R"("command":"SEND","action":"close_after")");
    CHECK_FALSE(sim.publish(client, "m0", 0));
    CHECK(client.closed);
  }
  CHECK(first_message(sim) == "m0");
  CHECK(sim.finding().empty());
}

TEST_CASE("a held Pulsar response keeps its place") {
  PulsarSim sim;
  auto client = sim.client(1);
  REQUIRE(sim.produce_to(client, "orders"));
  arm(sim, "answered", R"("command":"SEND","action":"hold")");
  sim.send(client, "m0", 0);
  CHECK_FALSE(sim.publish(client, "m1", 1));
  CHECK(first_message(sim) == "m0");
  sim.cluster.rules().remove_all();
  CHECK(sim.hear<CommandSendReceipt>(client).value().sequence_id == 0);
  CHECK(sim.hear<CommandSendReceipt>(client).value().sequence_id == 1);
}

TEST_CASE("a held or delayed Pulsar command delays only its own producer") {
  const std::string point = GENERATE("received", "answered");
  const std::string action = GENERATE(R"("hold")", R"("delay","delay_us":10000000)");
  PulsarSim sim;
  auto client = sim.client(1);
  REQUIRE(sim.produce_to(client, "orders", 1, "slow"));
  arm(sim, point, R"("command":"SEND","action":)" + action);
  sim.send(client, "m0", 0);
  sim.send(client, "m1", 1);
  CommandCloseProducer close;
  close.producer_id = 1;
  close.request_id = 7;
  sim.say(client, close);

  REQUIRE(sim.produce_to(client, "orders", 2, "fast"));
  sim.send(client, "other", 0, "", 2);
  CHECK(sim.hear<CommandSendReceipt>(client).value().producer_id == 2);

  sim.cluster.rules().remove_all();
  CHECK(sim.hear<CommandSendReceipt>(client, 11 * kSecond_ns).value().sequence_id == 0);
  CHECK(sim.hear<CommandSendReceipt>(client).value().sequence_id == 1);
  CHECK(sim.hear<CommandSuccess>(client).value().request_id == 7);
}

TEST_CASE("a held Pulsar command outlives its connection, whose other clients leave at once") {
  PulsarSim sim;
  auto client = sim.client(1);
  REQUIRE(sim.produce_to(client, "orders"));
  REQUIRE(sim.subscribe(client, sim.subscription("orders", "check")));
  arm(sim, "received", R"("command":"SEND","action":"hold")");
  CHECK_FALSE(sim.publish(client, "late", 0));
  sim.cluster.streams().external_reset(client.id);
  auto reader = sim.client(1);
  REQUIRE(sim.subscribe(reader, sim.subscription("orders", "check")));
  sim.cluster.rules().remove_all();
  CHECK(sim.next_message(reader) == "late");
}

TEST_CASE("a Pulsar consumer subscribes again while the response to its seek is held") {
  PulsarSim sim;
  auto client = sim.client(1);
  REQUIRE(sim.subscribe(client, sim.subscription("orders", "check")));
  arm(sim, "answered", R"("command":"SEEK","action":"hold")");
  CommandSeek seek;
  seek.consumer_id = 1;
  seek.request_id = 7;
  seek.message_publish_time = 0;
  sim.say(client, seek);
  REQUIRE(sim.hear<CommandCloseConsumer>(client));
  CHECK(sim.subscribe(client, sim.subscription("orders", "check")));
  sim.cluster.rules().remove_all();
  CHECK(sim.hear<CommandSuccess>(client).value().request_id == 7);
}

TEST_CASE("expire_member closes a Pulsar consumer before its acknowledgement counts") {
  PulsarSim sim;
  auto client = sim.client(1);
  REQUIRE(sim.produce_to(client, "orders"));
  REQUIRE(sim.publish(client, "m0", 0));
  REQUIRE(sim.subscribe(client, sim.subscription("orders", "check")));
  REQUIRE(sim.next_message(client) == "m0");
  arm(sim, "received", R"("command":"ACK","action":"expire_member")");
  CHECK_FALSE(sim.ack(client, "m0"));
  CHECK(first_message(sim) == "m0");
}

TEST_CASE("a rule that can never match or act is refused") {
  PulsarSim sim;
  const auto at_command = [&sim](const std::string& fields) {
    return add_rule(sim, R"("point":"pulsar.command.received",)" + fields);
  };
  CHECK_THAT(at_command(R"("command":"MESSAGE","action":"close")"), Contains("sent by brokers"));
  CHECK_THAT(at_command(R"("command":"LOOKUP","group":"g","action":"close")"), Contains("no subscription"));
  CHECK_THAT(at_command(R"("command":"FLOW","action":"drop_answer")"), Contains("has no response"));
  CHECK_THAT(at_command(R"("action":"answer","error":"NOT_COORDINATOR")"),
             Contains("name of a Pulsar error"));
  CHECK_THAT(add_rule(sim, R"("point":"kafka.request.received","action":"answer","error":"ProducerBusy")"),
             Contains("A Pulsar error needs"));
  CHECK_THAT(add_rule(sim, R"("point":"registry.*","action":"crash_leader")"),
             Contains("does not support this action"));
  CHECK_THAT(add_rule(sim, R"("point":"controller.log.read","action":"move_leader")"),
             Contains("never acts"));
  CHECK_THAT(add_rule(sim, R"("point":"controller.heartbeat","action":"crash_leader")"), !Contains("error"));
  CHECK_FALSE("controller.log.read"_point.carries_out(FaultAction::move_leader));
}

}  // namespace pulsar_handlers_faults_test
