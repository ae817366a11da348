// Lists of topics, patterns, and clients that are told of changes; a topic without a schema.

#include "sim/pulsar/topics/topic_list.h"
#include "sim/pulsar/wire/commands_schema.h"
#include "tests/catch.h"
#include "tests/unit/pulsar_handlers/pulsar_sim.h"

namespace topic_list_test {

using namespace wt;
using namespace wt::pulsar;
using wt::test::PulsarSim;

namespace {

std::string full(const std::string& name) {
  return "persistent://public/default/" + name;
}
using Names = std::vector<std::string>;

}  // namespace

TEST_CASE("the hash of a list is the one that clients reckon") {
  CHECK(topics_hash({}) == "00000000");
  CHECK(topics_hash({full("a"), full("b")}) == "c7559e98");  // by Pulsar's own library, 4.2.4
}

TEST_CASE("a pattern is asked for names without scheme and partition") {
  CHECK(TopicPattern("persistent://public/default/a.*").matches(full("ab-partition-3")));
  CHECK(TopicPattern("public/default/a").matches(full("a-partition-0")));
  CHECK(TopicPattern("^persistent://public/default/a$").matches(full("a")));
  CHECK_FALSE(TopicPattern("public/default/a").matches(full("ab")));
  CHECK_FALSE(TopicPattern("public/default/(").matches(full("(")));
}

TEST_CASE("clients list the topics of a pattern, and only what they do not know") {
  PulsarSim sim;
  sim.create_topic("orders", 2);
  auto client = sim.client(1);
  REQUIRE(sim.produce_to(client, "other"));
  CommandGetTopicsOfNamespace command;
  command.request_id = 7;
  command.namespace_name = "public/default";
  sim.say(client, command);
  CHECK(sim.hear<CommandGetTopicsOfNamespaceResponse>(client)->topics ==
        Names{full("orders-partition-0"), full("orders-partition-1"), full("other")});
  command.topics_pattern = full("oth.*");
  sim.say(client, command);
  const auto some = sim.hear<CommandGetTopicsOfNamespaceResponse>(client);
  REQUIRE(some);
  CHECK(some->filtered);
  CHECK(some->topics == Names{full("other")});
  command.topics_hash = some->topics_hash;
  sim.say(client, command);
  const auto same = sim.hear<CommandGetTopicsOfNamespaceResponse>(client);
  REQUIRE(same);
  CHECK_FALSE(same->changed);
  CHECK(same->topics.empty());
}

TEST_CASE("a client is told of topics that come and go, until it has enough") {
  PulsarSim sim;
  auto client = sim.client(1);
  CommandLookupTopic lookup;  // where the watcher goes
  lookup.topic = full("orders.*");
  lookup.request_id = 1;
  sim.say(client, lookup);
  CHECK(sim.hear<CommandLookupTopicResponse>(client)->response == LookupOutcome::connect);
  CommandWatchTopicList watch;
  watch.request_id = 2;
  watch.watcher_id = 9;
  watch.namespace_name = "public/default";
  watch.topics_pattern = full("orders.*");
  sim.say(client, watch);
  const auto begun = sim.hear<CommandWatchTopicListSuccess>(client);
  REQUIRE(begun);
  CHECK(begun->topics.empty());
  sim.create_topic("payments", 1);
  sim.create_topic("orders", 1);
  const auto update = sim.hear<CommandWatchTopicUpdate>(client);
  REQUIRE(update);
  CHECK(update->new_topics == Names{full("orders-partition-0")});
  CHECK(update->topics_hash == topics_hash(update->new_topics));
  CommandWatchTopicListClose close;
  close.request_id = 3;
  close.watcher_id = 9;
  sim.say(client, close);
  CHECK(sim.hear<CommandSuccess>(client));
  sim.create_topic("orders2", 1);
  CHECK_FALSE(sim.hear<CommandWatchTopicUpdate>(client));
  watch.topics_pattern = full("a-pattern-of-more-than-fifty-bytes");
  sim.say(client, watch);
  CHECK(sim.hear<CommandError>(client)->error == ServerError::not_allowed);
}

TEST_CASE("a topic has no schema at first, and a message without one gets an empty version") {
  PulsarSim sim;
  auto client = sim.client(1);
  CommandGetSchema ask;
  ask.request_id = 4;
  ask.topic = full("orders");
  sim.say(client, ask);
  CHECK(sim.hear<CommandGetSchemaResponse>(client)->error == ServerError::topic_not_found);
  REQUIRE(sim.produce_to(client, "orders"));
  CommandGetOrCreateSchema bring;
  bring.request_id = 5;
  bring.topic = full("orders");
  sim.say(client, bring);
  const auto answer = sim.hear<CommandGetOrCreateSchemaResponse>(client);
  REQUIRE(answer);
  CHECK_FALSE(answer->error);
  REQUIRE(answer->schema_version);
  CHECK(answer->schema_version->empty());
}

}  // namespace topic_list_test
