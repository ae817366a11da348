// Ledgers, and what Pulsar forgets: acknowledged messages, inactive topics and what a cursor has not stored.
#include <map>
#include <string>
#include <vector>

#include "sim/pulsar/topics/topic_properties.h"
#include "tests/catch.h"
#include "tests/unit/pulsar_admin/admin_sim.h"

namespace wt::pulsar::rollover_test {
namespace {

using Settings = std::map<std::string, std::string>;
using Texts = std::vector<std::string>;

const std::string kPath = "persistent/public/default/one";
const Settings kSmallLedgers = {{"managedLedgerMaxEntriesPerLedger", "2"},
                                {"managedLedgerMinLedgerRolloverTimeMinutes", "0"}};

cluster::ClusterOptions with_settings(const Settings& settings) {
  cluster::ClusterOptions options;
  options.brokers = 2;
  options.static_configs = settings;
  return options;
}

struct Tank : test::AdminSim {
  explicit Tank(const Settings& settings = {}) : AdminSim(with_settings(settings)) { must("PUT " + kPath); }

  void must(const std::string& request, const std::string& body = "") {
    INFO(request);
    REQUIRE(ask(request, body).status / 100 == 2);
    run(100 * kMillisecond_ns);
  }
  void leave(Connection& who) {
    cluster.streams().external_reset(who.id);
    run(kMillisecond_ns);
  }
  std::vector<MessageId> write(const Texts& texts) {
    Connection producer = client(leader("one"));
    REQUIRE(produce_to(producer, "one"));
    for (const std::string& text : texts) send(producer, text, sequence++);
    std::vector<MessageId> told;
    while (told.size() < texts.size()) told.push_back(*hear<CommandSendReceipt>(producer).value().message_id);
    leave(producer);
    return told;
  }
  void write_as_kafka() {
    do_command(R"({"do":"write_records","topic":"one","records":[{"value":"k"}]})");
    run(kSecond_ns);
  }
  // Returns what the subscription delivers, after the acknowledgement of some of it.
  Texts consume(const Texts& acknowledged = {}, bool is_durable = true) {
    Connection consumer = client(leader("one"));
    CommandSubscribe command = subscription("one", is_durable ? "s" : "reader");
    command.durable = is_durable;
    REQUIRE(subscribe(consumer, command));
    Texts texts;
    for (std::string text; !(text = next_message(consumer, 50 * kMillisecond_ns)).empty();)
      texts.push_back(text);
    for (const std::string& text : acknowledged) REQUIRE(ack(consumer, text));
    leave(consumer);
    return texts;
  }
  Texts read() { return consume({}, false); }
  std::int64_t stored() { return cluster.partition("one", 0)->leo - cluster.partition("one", 0)->log_start; }
  bool exists() { return cluster.image()->topic("one") != nullptr; }

  std::uint64_t sequence = 0;
};

TEST_CASE("a crash of the owner closes its ledger, and the earlier ids stay") {
  Tank tank;
  tank.consume();
  const MessageId before = tank.write({"a", "b"}).back();
  tank.cluster.crash(tank.leader("one"));
  tank.run(30 * kSecond_ns);
  const MessageId after = tank.write({"c"}).back();
  CHECK(after.ledger_id > before.ledger_id);
  CHECK(after.entry_id == 0);
  CHECK(tank.consume() == Texts{"a", "b", "c"});
  CHECK(tank.ids["b"].ledger_id == before.ledger_id);
  CHECK(tank.ids["b"].entry_id == 1);
  CHECK(tank.ids["c"].ledger_id == after.ledger_id);
}

TEST_CASE("a full ledger rolls over, also in the middle of a burst") {
  Tank tank(kSmallLedgers);
  tank.consume();
  const Texts texts = {"a", "b", "c", "d", "e"};
  const std::vector<MessageId> told = tank.write(texts);
  CHECK(tank.consume() == texts);
  for (std::size_t i = 0; i < told.size(); ++i) {
    CHECK(told[i].entry_id == i % 2);
    CHECK(tank.ids[texts[i]].ledger_id == told[i].ledger_id);
    if (i > 0) CHECK((told[i].ledger_id > told[i - 1].ledger_id) == (i % 2 == 0));
  }
}

TEST_CASE("a full ledger stays open for ten minutes, and any other for four hours") {
  const bool is_full = GENERATE(false, true);
  Tank tank(is_full ? Settings{{"managedLedgerMaxEntriesPerLedger", "1"}} : Settings());
  tank.consume();
  const MessageId first = tank.write({"a"}).back();
  tank.run((is_full ? 9 : 238) * kMinute_ns);
  CHECK(tank.write({"b"}).back().ledger_id == first.ledger_id);
  tank.run(4 * kMinute_ns);
  CHECK(tank.write({"c"}).back().ledger_id > first.ledger_id);
}

TEST_CASE("a closed ledger goes once all of it is acknowledged and that is stored") {
  Tank tank(kSmallLedgers);
  tank.consume();
  tank.write({"a", "b", "c", "d", "e"});
  tank.consume({"a", "b", "c"});
  CHECK(tank.read() == Texts{"a", "b", "c", "d", "e"});
  tank.run(61 * kSecond_ns);
  CHECK(tank.read() == Texts{"c", "d", "e"});
}

TEST_CASE("a retention keeps a closed ledger for its time, counted from the close") {
  Tank tank;
  tank.must("POST " + kPath + "/retention", R"({"retentionTimeInMinutes":10,"retentionSizeInMB":-1})");
  tank.write({"a"});
  tank.consume({"a"});
  tank.run(20 * kMinute_ns);
  tank.must("PUT " + kPath + "/unload");
  tank.run(9 * kMinute_ns);
  CHECK(tank.stored() == 1);
  tank.run(5 * kMinute_ns);
  CHECK(tank.stored() == 0);
}

TEST_CASE("Pulsar's defaults spare a topic once a fixture has written to it") {
  const bool is_shared = GENERATE(false, true);
  SECTION("its acknowledged messages") {
    Tank tank;
    tank.write({"a"});
    if (is_shared) tank.write_as_kafka();
    tank.must("PUT " + kPath + "/subscription/late");
    tank.must("PUT " + kPath + "/unload");
    tank.write({"b"});
    tank.run(5 * kMinute_ns);
    CHECK(tank.stored() == (is_shared ? 3 : 1));
  }
  SECTION("the topic itself") {
    Tank tank;
    tank.write({"a"});
    if (is_shared) tank.write_as_kafka();
    tank.run(100 * kSecond_ns);
    CHECK(tank.exists());
    tank.run(30 * kSecond_ns);
    CHECK(tank.exists() == is_shared);
  }
}

TEST_CASE("a deletion after an unload does not end Pulsar's defaults") {
  const bool resets = GENERATE(false, true);
  Tank tank;
  tank.write({"a"});
  tank.must("PUT " + kPath + "/unload");
  if (resets) {
    tank.do_command(R"({"do":"reset"})");
  } else {
    tank.must("DELETE " + kPath + "/truncate");
  }
  tank.run(kSecond_ns);
  REQUIRE(tank.stored() == 0);
  tank.run(5 * kMinute_ns);
  CHECK_FALSE(tank.exists());
}

TEST_CASE("a write to one partition spares the others at once") {
  const bool by_kafka = GENERATE(false, true);
  Tank tank;
  tank.must("PUT persistent/public/default/two/partitions", "2");
  auto producer = tank.client(tank.leader("two", 1));
  REQUIRE(tank.produce_to(producer, "two-partition-1"));
  REQUIRE(tank.publish(producer, "a", 0));
  if (by_kafka) {
    formats::BatchBuilder builder;
    builder.add(formats::NewRecord());
    auto kafka = tank.connect(tank.leader("two"));
    REQUIRE(tank.call<kafka::ProduceResponse>(kafka, 0, 9, tank.produce_request("two", builder.build())));
  } else {
    tank.do_command(R"({"do":"write_records","topic":"two","records":[{"value":"k","partition":0}]})");
  }
  tank.do_command(R"({"do":"move_leader","topic":"two","partition":1})");
  tank.run(kSecond_ns);
  producer = tank.client(tank.leader("two", 1));
  REQUIRE(tank.produce_to(producer, "two-partition-1"));
  tank.run(5 * kMinute_ns);
  CHECK(tank.cluster.partition("two", 1)->log_start == 0);
}

TEST_CASE("a fixture's topic is deleted as inactive only if a setting says so") {
  const bool is_set = GENERATE(false, true);
  Tank tank(is_set ? Settings{{"brokerDeleteInactiveTopicsEnabled", "true"}} : Settings());
  tank.do_command(R"({"do":"create_topic","name":"two"})");
  tank.run(kSecond_ns);
  tank.do_command(R"({"do":"write_records","topic":"two","records":[{"value":"k"}]})");
  tank.run(10 * kMinute_ns);
  CHECK(tank.cluster.partition("two", 0)->log_start == (is_set ? 1 : 0));
  CHECK(tank.cluster.image()->topic("two")->property(kOnlyPulsarProperty) == nullptr);
}

TEST_CASE("only a crash within a minute repeats acknowledged messages") {
  const std::string end = GENERATE("crash", "late crash", "stop", "unload");
  CAPTURE(end);
  Tank tank;
  tank.write({"a", "b", "c"});
  tank.consume({"a", "b", "c"});
  tank.run((end == "late crash" ? 61 : 58) * kSecond_ns);
  if (end == "stop") {
    tank.cluster.stop(tank.leader("one"));
  } else if (end == "unload") {
    tank.must("PUT " + kPath + "/unload");
  } else {
    tank.cluster.crash(tank.leader("one"));
  }
  tank.run(30 * kSecond_ns);
  CHECK(tank.consume() == (end == "crash" ? Texts{"b", "c"} : Texts()));
}

TEST_CASE("the next owner waits for the cursors of a slow one, but not of one that is stuck") {
  const std::string end = GENERATE("move", "unload");
  const bool is_stuck = GENERATE(false, true);
  CAPTURE(end, is_stuck);
  Tank tank;
  tank.write({"a", "b", "c"});
  tank.consume({"a", "b", "c"});
  FaultRule slow;
  slow.point = "metadata.cas";
  slow.broker = tank.leader("one");
  slow.action = is_stuck ? FaultAction::refuse : FaultAction::delay;
  slow.delay_ns = is_stuck ? 0 : 500 * kMillisecond_ns;
  REQUIRE(tank.cluster.rules().add(slow).ok());
  if (end == "move") {
    tank.do_command(R"({"do":"move_leader","topic":"one"})");
  } else {
    tank.must("PUT " + kPath + "/unload");
  }
  REQUIRE(tank.leader("one") != slow.broker);
  if (is_stuck) tank.run(5 * kSecond_ns);
  CHECK(tank.consume() == (is_stuck ? Texts{"b", "c"} : Texts()));
}

TEST_CASE("without a rate limit, a cursor stores every acknowledgement") {
  Tank tank(Settings{{"managedLedgerDefaultMarkDeleteRateLimit", "0"}});
  tank.write({"a", "b", "c"});
  tank.consume({"a", "b", "c"});
  tank.cluster.crash(tank.leader("one"));
  tank.run(30 * kSecond_ns);
  CHECK(tank.consume().empty());
}

TEST_CASE("a quota on the age counts from the close of a ledger") {
  Tank tank;
  tank.must("POST " + kPath + "/backlogQuota?backlogQuotaType=message_age",
            R"({"limitTime":100,"limitSize":-1,"policy":"consumer_backlog_eviction"})");
  tank.consume();
  tank.write({"a"});
  tank.run(10 * kMinute_ns);
  tank.must("PUT " + kPath + "/unload");
  tank.write({"b"});
  tank.run(90 * kSecond_ns);
  CHECK(tank.consume() == Texts{"a", "b"});
  tank.run(90 * kSecond_ns);
  CHECK(tank.consume() == Texts{"b"});
}

TEST_CASE("a message that is due within the tick is not delayed, unless delivery is strict") {
  const bool is_strict = GENERATE(false, true);
  Tank tank(Settings{{"isDelayedDeliveryDeliverAtTimeStrict", is_strict ? "true" : "false"}});
  auto consumer = tank.client(tank.leader("one"));
  REQUIRE(tank.subscribe(consumer, tank.subscription("one", "s", SubscriptionType::shared)));
  tank.delay_ms = 900;
  tank.write({"a"});
  CHECK(tank.next_message(consumer, 850 * kMillisecond_ns) == (is_strict ? "" : "a"));
  CHECK(tank.next_message(consumer, 2 * kSecond_ns) == (is_strict ? "a" : ""));
}

// Pulsar 4.2.4 delivered 40 such messages at the turns of its wheel, from 337 ms early to 780 ms late.
TEST_CASE("a delayed message comes at a turn of the broker's timer wheel, so mostly after its time") {
  Tank tank;
  auto consumer = tank.client(tank.leader("one"));
  REQUIRE(tank.subscribe(consumer, tank.subscription("one", "s", SubscriptionType::shared)));
  const auto now_ms = [&tank] { return to_ms(tank.cluster.kernel().now()); };
  tank.delay_ms = 3000;
  int early = 0;
  for (int round = 0; round < 40; ++round) {
    tank.run((round * 137 % 1000) * kMillisecond_ns);
    const std::int64_t due_ms = now_ms() + tank.delay_ms;
    tank.write({"a"});
    REQUIRE(tank.next_message(consumer, 5 * kSecond_ns) == "a");
    CHECK(now_ms() % 1000 < 20);
    CHECK(now_ms() - due_ms > -512);
    CHECK(now_ms() - due_ms < 1020);
    early += static_cast<int>(now_ms() < due_ms);
  }
  CHECK(early > 0);
  CHECK(early < 20);
}

TEST_CASE("a consumer joins a loaded subscription while the metadata store is away") {
  Tank tank;
  tank.write({"a"});
  tank.consume();
  tank.do_command(R"({"do":"add_rule","point":"metadata.get","action":"lose_request"})");
  tank.do_command(R"({"do":"add_rule","point":"metadata.cas","action":"lose_request"})");
  CHECK(tank.consume() == Texts{"a"});
}

}  // namespace
}  // namespace wt::pulsar::rollover_test
