// Subscriptions, single messages and statistics over HTTP, beside clients of the binary protocol.

#include "tests/catch.h"
#include "tests/unit/pulsar_admin/admin_sim.h"

namespace pulsar_admin_subscriptions_test {

using namespace wt;
using wt::test::AdminSim;

namespace {

const std::string kPath = "persistent/public/default/one";

bool has(const AdminSim::Answer& answer, const std::string& part) {
  return (answer.head + answer.body).find(part) != std::string::npos;
}

// Of the members with this name, in their order.
std::vector<std::int64_t> numbers_of(const AdminSim::Answer& answer, const std::string& name) {
  const std::string member = "\"" + name + "\":";
  std::vector<std::int64_t> numbers;
  for (std::size_t at = answer.body.find(member); at != std::string::npos;
       at = answer.body.find(member, at + 1)) {
    numbers.push_back(std::stoll(answer.body.substr(at + member.size())));
  }
  return numbers;
}

// A topic "one" with messages m0 … and a client of its leader.
struct Story {
  explicit Story(int messages) {
    REQUIRE(sim.ask("PUT " + kPath).status == 204);
    client = sim.client(sim.leader("one"));
    REQUIRE(sim.produce_to(client, "one", 1, "producer"));
    for (int i = 0; i < messages; ++i)
      REQUIRE(sim.publish(client, "m" + std::to_string(i), static_cast<std::uint64_t>(i), "key"));
  }
  AdminSim sim;
  AdminSim::Connection client;
};

}  // namespace

TEST_CASE("a subscription is made at a position, and its messages wait for a consumer") {
  Story story(3);
  AdminSim& sim = story.sim;
  CHECK(sim.ask("GET " + kPath + "/subscriptions").body == "[]");
  REQUIRE(sim.ask("PUT " + kPath + "/subscription/old", R"({"ledgerId":-1,"entryId":-1})").status == 204);
  REQUIRE(sim.ask("PUT " + kPath + "/subscription/new").status == 204);
  CHECK(sim.ask("PUT " + kPath + "/subscription/new").status == 409);
  CHECK(sim.ask("GET " + kPath + "/subscriptions").body == R"(["new","old"])");
  REQUIRE(sim.subscribe(story.client, sim.subscription("one", "old")));
  CHECK(sim.next_message(story.client) == "m0");
  CHECK(sim.ask("DELETE " + kPath + "/subscription/old").status == 412);
  CHECK(sim.ask("DELETE " + kPath + "/subscription/old?force=true").status == 204);
  CHECK(sim.ask("DELETE " + kPath + "/subscription/old").status == 404);
  CHECK(sim.ask("GET " + kPath + "/subscriptions").body == R"(["new"])");
}

TEST_CASE("what is skipped is not delivered, also by the next leader") {
  Story story(5);
  AdminSim& sim = story.sim;
  REQUIRE(sim.ask("PUT " + kPath + "/subscription/s", R"({"ledgerId":-1,"entryId":-1})").status == 204);
  CHECK(sim.ask("POST " + kPath + "/subscription/s/skip/2").status == 204);
  CHECK(sim.ask("PUT " + kPath + "/unload").status == 204);
  sim.run(kSecond_ns);
  auto client = sim.client(sim.leader("one"));
  REQUIRE(sim.subscribe(client, sim.subscription("one", "s")));
  CHECK(sim.next_message(client) == "m2");
  CHECK(sim.ask("POST " + kPath + "/subscription/s/skip_all").status == 204);
  CHECK(has(sim.ask("GET " + kPath + "/stats"), R"("msgBacklog":0)"));
  CHECK(sim.ask("POST " + kPath + "/subscription/none/skip_all").status == 404);
}

TEST_CASE("a cursor is reset to a message or a time, and its consumers come back") {
  Story story(3);
  AdminSim& sim = story.sim;
  REQUIRE(sim.subscribe(story.client, sim.subscription("one", "s")));
  for (int i = 0; i < 3; ++i) sim.next_message(story.client);
  REQUIRE(sim.ack(story.client, "m2", pulsar::AckType::cumulative));
  const std::string ledger = std::to_string(sim.ids["m1"].ledger_id);
  CHECK(sim.ask("POST " + kPath + "/subscription/s/resetcursor",
                R"({"ledgerId":)" + ledger + R"(,"entryId":1})")
            .status == 204);
  CHECK(sim.hear<pulsar::CommandCloseConsumer>(story.client));
  REQUIRE(sim.subscribe(story.client, sim.subscription("one", "s", pulsar::SubscriptionType::exclusive, 2)));
  CHECK(sim.next_message(story.client) == "m1");
  CHECK(sim.ask("POST " + kPath + "/subscription/s/resetcursor/0").status == 204);
  CHECK(has(sim.ask("GET " + kPath + "/stats"), R"("msgBacklog":3)"));
  sim.run(kMinute_ns);
  CHECK(sim.ask("POST " + kPath + "/subscription/s/expireMessages/10").status == 204);
  CHECK(sim.ask("POST " + kPath + "/subscription/s/expireMessages/10").status == 409);
  CHECK(has(sim.ask("GET " + kPath + "/stats"), R"("msgBacklog":0)"));
}

TEST_CASE("messages are looked at without being taken") {
  Story story(3);
  AdminSim& sim = story.sim;
  REQUIRE(sim.ask("PUT " + kPath + "/subscription/s", R"({"ledgerId":-1,"entryId":-1})").status == 204);
  const AdminSim::Answer second = sim.ask("GET " + kPath + "/subscription/s/position/2");
  CHECK(second.body == "m1");
  CHECK(has(second, "X-Pulsar-partition-key: key"));
  CHECK(has(second, ":1\r\n"));
  CHECK(sim.ask("GET " + kPath + "/subscription/s/position/4").status == 404);
  CHECK(sim.ask("GET " + kPath + "/subscription/none/position/1").body == "m0");
  CHECK(sim.ask("GET " + kPath + "/examinemessage?initialPosition=latest&messagePosition=1").body == "m2");
  CHECK(has(sim.ask("GET " + kPath + "/lastMessageId"), R"("entryId":2)"));
  CHECK(has(sim.ask("GET " + kPath + "/messageid/0"), R"("entryId":0)"));
  CHECK(sim.ask("GET " + kPath + "/ledger/999/entry/1").status == 404);
  CHECK(has(sim.ask("GET " + kPath + "/stats"), R"("msgBacklog":3)"));
}

TEST_CASE("statistics count what went through, one topic or all partitions at once") {
  AdminSim sim;
  REQUIRE(sim.ask("PUT persistent/public/default/many/partitions", "2").status == 204);
  for (int partition = 0; partition < 2; ++partition) {
    const std::string topic = "many-partition-" + std::to_string(partition);
    auto client = sim.client(sim.leader("many", partition));
    REQUIRE(sim.produce_to(client, topic, 1, "producer"));
    REQUIRE(sim.subscribe(client, sim.subscription(topic, "s")));
    REQUIRE(sim.publish(client, "m", 0));
    CHECK(sim.next_message(client) == "m");
  }
  const AdminSim::Answer one = sim.ask("GET persistent/public/default/many-partition-1/stats");
  CHECK(has(one, R"("msgInCounter":1)"));
  CHECK(has(one, R"("producerName":"producer")"));
  CHECK(has(one, R"("address":"/127.0.0.1:)"));
  const AdminSim::Answer all =
      sim.ask("GET persistent/public/default/many/partitioned-stats?perPartition=false");
  CHECK(has(all, R"("msgInCounter":2)"));
  CHECK(has(all, R"("msgOutCounter":2)"));
  CHECK(has(all, R"("msgBacklog":2)"));
  const std::int64_t size = numbers_of(one, "backlogSize").at(0);
  CHECK(size > 0);
  CHECK(numbers_of(all, "backlogSize") == std::vector<std::int64_t>{2 * size, 2 * size});
  CHECK(has(all, R"("metadata":{"partitions":2,"deleted":false,"properties":{"kafkaTopicUUID":)"));
  CHECK(has(all, R"("partitions":{}})"));
  CHECK(sim.ask("GET persistent/public/default/many/stats").status == 404);
  CHECK(sim.ask("GET persistent/public/default/many/partitioned-internalStats").status == 200);
  // On all partitions at once.
  CHECK(sim.ask("POST persistent/public/default/many/subscription/s/skip_all").status == 204);
  CHECK(has(sim.ask("GET persistent/public/default/many/partitioned-stats"), R"("msgBacklog":0)"));
  CHECK(sim.ask("POST persistent/public/default/many/subscription/s/skip/1").status == 405);
  CHECK(sim.finding().empty());
}

TEST_CASE("a backlog has the size that a real broker reckons") {
  Story story(0);
  AdminSim& sim = story.sim;
  using Sizes = std::vector<std::int64_t>;
  // The topic's and the subscription's.
  const auto sizes = [&sim](const std::string& parameters = "") {
    return numbers_of(sim.ask("GET " + kPath + "/stats" + parameters), "backlogSize");
  };
  for (std::uint64_t i = 0; i < 10; ++i) REQUIRE(sim.publish(story.client, "m" + std::to_string(i), i));
  const std::int64_t all = numbers_of(sim.ask("GET " + kPath + "/stats"), "storageSize").at(0);
  CHECK(all % 10 == 0);
  CHECK(sizes() == Sizes{0});
  REQUIRE(sim.subscribe(story.client, sim.subscription("one", "s")));
  for (int i = 0; i < 10; ++i) sim.next_message(story.client);
  CHECK(sizes() == Sizes{all, all});
  REQUIRE(sim.ack(story.client, "m6"));
  CHECK(sizes() == Sizes{all, all});
  REQUIRE(sim.ack(story.client, "m4", pulsar::AckType::cumulative));
  CHECK(sizes() == Sizes{all / 2, all / 2});
  CHECK(sizes("?subscriptionBacklogSize=false") == Sizes{all / 2, -1});
  REQUIRE(sim.ack(story.client, "m9", pulsar::AckType::cumulative));
  CHECK(sizes() == Sizes{0, 0});
}

TEST_CASE("statistics tell when things last happened; a topic's creation outlives its leader") {
  Story story(0);
  AdminSim& sim = story.sim;
  const auto time_of = [&sim](const std::string& name) {
    const std::string body = sim.ask("GET " + kPath + "/stats").body;
    const std::size_t at = body.find("\"" + name + "\":");
    REQUIRE(at != std::string::npos);
    return std::stoll(body.substr(at + name.size() + 3));
  };
  const std::int64_t created = time_of("topicCreationTimeStamp");
  CHECK(created > 0);
  CHECK(time_of("lastPublishTimeStamp") == 0);
  REQUIRE(sim.subscribe(story.client, sim.subscription("one", "s")));
  CHECK(time_of("lastConsumedFlowTimestamp") > 0);
  CHECK(time_of("lastConsumedTimestamp") == 0);
  sim.run(kSecond_ns);
  REQUIRE(sim.publish(story.client, "m", 0));
  CHECK(sim.next_message(story.client) == "m");
  CHECK(time_of("lastPublishTimeStamp") >= created + 1'000);
  CHECK(time_of("lastConsumedTimestamp") >= created + 1'000);
  CHECK(time_of("lastAckedTimestamp") == 0);
  REQUIRE(sim.ack(story.client, "m"));
  CHECK(time_of("lastAckedTimestamp") >= created + 1'000);
  CHECK(sim.ask("PUT " + kPath + "/unload").status == 204);
  sim.run(kSecond_ns);
  CHECK(time_of("topicCreationTimeStamp") == created);
  CHECK(sim.ask("GET " + kPath + "/properties").body == "{}");
}

TEST_CASE("a test looks at subscriptions without asking a broker") {
  Story story(2);
  REQUIRE(story.sim.subscribe(story.client, story.sim.subscription("one", "s")));
  for (int i = 0; i < 2; ++i) story.sim.next_message(story.client);
  const std::string seen = story.sim.commands.query(R"({"get":"subscriptions","topic":"one"})");
  CHECK(
      seen.find(
          R"("subscription":"s","partition":0,"type":"Exclusive","durable":true,"next_unacked":0,"backlog":2)") !=
      std::string::npos);
  CHECK(story.sim.do_command(R"({"do":"move_leaders","topic":"one","reopen":true})").find(R"("moved":1)") !=
        std::string::npos);
  CHECK(story.sim.hear<pulsar::CommandCloseProducer>(story.client));
}

TEST_CASE("new partitions get the subscriptions of their topic") {
  AdminSim sim;
  REQUIRE(sim.ask("PUT " + kPath + "/partitions", "1").status == 204);
  REQUIRE(sim.ask("PUT " + kPath + "/subscription/s").status == 204);
  REQUIRE(sim.ask("POST " + kPath + "/partitions", "3").status == 204);
  CHECK(sim.ask("GET " + kPath + "-partition-2/subscriptions").body == R"(["s"])");
  REQUIRE(sim.ask("PUT " + kPath + "-partition-0/subscription/some").status == 204);
  CHECK(sim.ask("PUT " + kPath + "/subscription/some").status == 204);
  CHECK(sim.ask("PUT " + kPath + "/subscription/some").status == 409);
}

TEST_CASE("a reset leaves out only the message that it names") {
  const auto [named, next] = GENERATE(table<std::string, std::string>(
      {{"-1", "m0"}, {"0", "m1"}, {R"(0,"batchIndex":0)", "m1"}, {"99", "m2"}}));
  Story story(2);
  AdminSim& sim = story.sim;
  REQUIRE(sim.ask("PUT " + kPath + "/subscription/s").status == 204);
  const std::int64_t ledger = numbers_of(sim.ask("GET " + kPath + "/lastMessageId"), "ledgerId").at(0);
  const std::string id =
      R"({"excluded":true,"ledgerId":)" + std::to_string(ledger) + R"(,"entryId":)" + named + "}";
  REQUIRE(sim.ask("POST " + kPath + "/subscription/s/resetcursor", id).status == 204);
  REQUIRE(sim.publish(story.client, "m2", 2));
  REQUIRE(sim.subscribe(story.client, sim.subscription("one", "s")));
  const std::string wanted = next;
  CHECK(sim.next_message(story.client) == wanted);
}

TEST_CASE("a broker that is behind with its metadata answers for its partitions") {
  AdminSim sim;
  REQUIRE(sim.ask("PUT " + kPath + "/partitions", "3").status == 204);
  sim.run(kSecond_ns);
  REQUIRE_THAT(
      sim.do_command(R"({"do":"add_rule","point":"broker.metadata.apply","action":"hold","broker":2})"),
      !Catch::Contains("error"));
  REQUIRE(sim.ask("PUT namespaces/public/other").status == 204);
  CHECK(sim.ask("PUT " + kPath + "/subscription/s").status == 204);
}

}  // namespace pulsar_admin_subscriptions_test
