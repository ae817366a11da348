// Which sentences a diagnosis has, where they appear, and the events that a timeline must not miss or invent.
#include <chrono>
#include <filesystem>

#include "tests/unit/core/diagnosis/rig.h"
#include "wavetank/campaign.h"

namespace wt::harness::diagnosis_test {
namespace {

using Catch::Contains;
using Catch::StartsWith;

}  // namespace

TEST_CASE("an open transaction is named once it has held a partition for long, also under a new leader") {
  Rig rig({}, GENERATE(false, true));
  rig.write();
  rig.begin();
  CHECK(rig.live().empty());
  CHECK_THAT(rig.timeline.failure_text(),
             StartsWith("diagnosis:\n  The LSO of orders-0 has been held at offset 1"));
  rig.run("move_leader", R"("topic":"orders")");
  rig.pass(28);
  CHECK(rig.live() ==
        "diagnosis:\n  The LSO of orders-0 has been held at offset 1 for 30 s by the transaction billing.\n");
  rig.run("commit_transaction", R"("client":"old")");
  CHECK(rig.live().empty());
}

TEST_CASE("a fenced producer is named with the cause, until a reset") {
  Rig rig;
  rig.begin();
  std::string cause = "at 5.0 s by a newer instance";
  SECTION("a successor alone is an ordinary restart") {
    rig.add_producer("new");
    CHECK(rig.live().empty());
  }
  SECTION("a later successor is not blamed for a timeout") {
    rig.pass(80);
    CHECK_THAT(rig.live(), Contains("The transaction billing timed out at "));
    rig.add_producer("new");
    cause = "because its transaction timed out";
  }
  rig.send();
  CHECK_THAT(rig.live(),
             Contains("The producer billing was fenced") && Contains(cause + ". Its client old got "));
  CHECK_THAT(rig.timeline.failure_text(),
             Contains("old              Produce of transaction billing at broker"));
  rig.run("reset");
  CHECK(rig.live().empty());
}

TEST_CASE("neither watching requests nor a diagnosis changes a run") {
  const auto hash_of = [](bool watched) {
    Rig rig({.requests = watched});
    rig.begin();
    if (watched) rig.live();
    rig.add_producer("new");
    rig.send();
    return rig.simulated.kernel().trace().hash();
  };
  CHECK(hash_of(true) == hash_of(false));
}

TEST_CASE("Pulsar's fenced producers, open transactions and idle subscriptions are named") {
  Rig rig;
  rig.run("add_client", R"("name":"c","pulsar_consumer":{"topic":"orders","subscription":"mail"})");
  rig.pass(100);
  rig.write();
  CHECK(rig.live().empty());
  rig.pass(39);
  CHECK_THAT(rig.live(), Contains("mail to orders-0 has made no progress for 40 s with a backlog of 1"));
  rig.run("poll", R"("client":"c","count":1)");
  rig.run("acknowledge", R"("client":"c")");
  rig.run("add_client",
          R"("name":"old","pulsar_producer":{"topic":"orders","transaction_timeout_ms":60000})");
  rig.run("begin_transaction", R"("client":"old")");
  rig.run("send", R"("client":"old","value":["a"])");
  rig.pass(39);
  CHECK_THAT(rig.live(),
             Contains("at offset 1 for 40 s by the Pulsar transaction") && !Contains("subscription"));
  rig.run("add_client",
          R"("name":"new","pulsar_producer":{"topic":"orders","access_mode":"ExclusiveWithFencing"})");
  CHECK_THAT(rig.live(), Contains("The Pulsar producer old") && Contains("on orders-0 by the producer new"));
}

TEST_CASE("a group stands still only while a record waits for it, and a marker is none") {
  Rig rig({}, GENERATE(false, true));
  rig.begin();
  rig.run("commit_transaction", R"("client":"old")");
  rig.run("add_client", R"("name":"admin","kafka_admin":{})");
  rig.join("c");
  rig.run("pause_client", R"("client":"c")");
  rig.run("expire_member", R"("group":"g","member":"c")");
  const auto commit = [&rig] {
    rig.run("request", R"("client":"admin","api":"OffsetCommit","version":8,"group":"g","body":{"groupId":"g",
        "topics":[{"name":"orders","partitions":[{"partitionIndex":0,"committedOffset":1}]}]})");
  };
  commit();
  rig.pass(40);
  CHECK(rig.live().empty());
  if (GENERATE(false, true)) rig.run("move_leader", R"("topic":"orders")");
  CHECK(rig.live().empty());
  rig.write();
  CHECK(rig.live().empty());
  rig.pass(38);
  commit();
  CHECK_THAT(rig.live(), Contains("The group g has made no progress in orders-0 for 40 s: it has no members "
                                  "and is at offset 1, and the HW is 3."));
}

TEST_CASE("a group that never commits is named until it does") {
  Rig rig;
  const bool is_written_first = GENERATE(false, true);
  if (is_written_first) rig.write();
  rig.join("c", GENERATE("classic", "consumer"));
  if (!is_written_first) rig.write();
  rig.pass(40);
  CHECK_THAT(rig.live(), Contains("it has no committed offset, and the HW is 1."));
  rig.consume();
  CHECK(rig.live().empty());
}

TEST_CASE("a group does not settle if it waits for a member or keeps losing them") {
  Rig rig;
  rig.join("c");
  SECTION("a member is silent") {
    rig.run("pause_client", R"("client":"c")");
    rig.join("d");
    CHECK(rig.live().empty());
    rig.pass(7);
    CHECK_THAT(rig.live(), Contains("The group g has not settled for 1") &&
                               Contains("PreparingRebalance with 2 members"));
  }
  SECTION("members that come and go in order are no trouble") {
    for (const std::string name : {"d", "e", "f", "g"}) {
      rig.join(name);
      rig.run("leave", R"("client":")" + name + "\"");
    }
    CHECK(rig.at_the_end().empty());
  }
  SECTION("members time out, and the sentence outlasts the last one") {
    for (const std::string name : {"d", "e", "f", "g"}) {
      CHECK(rig.live().empty());
      rig.join(name);
      rig.run("pause_client", R"("client":")" + name + "\"");
      rig.run("expire_member", R"("group":"g","member":")" + name + "\"");
    }
    rig.run("leave", R"("client":"c")");
    CHECK_THAT(rig.live(), Contains("The group g has lost a member 4 times"));
    rig.pass(60);
    CHECK(rig.live().empty());
  }
}

TEST_CASE("a diagnosis stays short however much is wrong") {
  Rig rig;
  rig.run("create_topic", R"("name":"wide","partitions":40,"replicas":[2])");
  for (const std::string name : {"0", "1", "2", "3", "4"}) {
    rig.run("add_client",
            R"("name":")" + name + R"(","kafka_producer":{"transactional_id":")" + name + "\"}");
    rig.run("begin_transaction", R"("client":")" + name + "\"");
    rig.run("send", R"("client":")" + name + R"(","topic":"wide","value":["a"],"partition":)" + name);
  }
  const std::vector<Trouble> troubles = rig.timeline.diagnose(kAtTheEnd);
  REQUIRE(troubles.size() == 3);
  CHECK(troubles[2].text == "There are 3 more transactions that hold a partition.");
  CHECK(troubles[2].partitions ==
        std::vector<diagnosis::TroubledPartition>{{"wide", 2}, {"wide", 3}, {"wide", 4}});
  rig.run("crash_broker", R"("broker":2)");
  CHECK(rig.live() ==
        "diagnosis:\n  wide-0 has had no leader for 1.0 s: broker 2 is down. No other broker can take over, "
        "because the partition has a single replica. This also affects 39 other partitions.\n");
}

TEST_CASE("a single replica is blamed only if another broker could have taken over") {
  Rig rig({}, GENERATE(false, true));
  const bool is_single = GENERATE(false, true);
  rig.run("create_topic", is_single ? R"("name":"pay","replicas":[2])" : R"("name":"pay","replicas":[2,3])");
  if (!is_single) rig.run("crash_broker", R"("broker":3)");
  rig.run(GENERATE("crash_broker", "pause_broker"), R"("broker":2)");
  CHECK_THAT(rig.at_the_end(), Contains("leader"));
  CHECK(Contains("the partition has a single replica").match(rig.at_the_end()) == is_single);
}

TEST_CASE("the live diagnosis of a large cluster is reused for nine calls, or until a command") {
  Rig rig;
  rig.run("create_topic", R"("name":"wide","partitions":500,"replicas":[2])");
  CHECK(rig.timeline.live_diagnosis().empty());
  rig.simulated.cluster().pause(2);
  for (int call = 0; call < 9; ++call) CHECK(rig.timeline.live_diagnosis().empty());
  CHECK_THAT(cluster::json::serialize(rig.timeline.live_diagnosis()), Contains("broker 2 is paused"));
  rig.run("resume_broker", R"("broker":2)");
  CHECK(rig.timeline.live_diagnosis().empty());
}

TEST_CASE("a dead letter is listed as written or as dropped") {
  Rig rig;
  const bool has_topic = GENERATE(false, true);
  if (has_topic)
    rig.run("create_topic", R"("name":"dlq.o","configs":{"errors.deadletterqueue.group.enable":"true"})");
  rig.run("add_client", R"("name":"admin","kafka_admin":{})");
  rig.run("request", R"("client":"admin","api":"IncrementalAlterConfigs","version":1,"body":{"resources":[
      {"resourceType":32,"resourceName":"g","configs":[
      {"name":"errors.deadletterqueue.topic.name","value":"dlq.o"}]}]})");
  rig.write();
  rig.run("add_client", R"("name":"c","kafka_share_consumer":{"group":"g","topics":["orders"]})");
  rig.run("poll", R"("client":"c","count":1)");
  rig.run("acknowledge", R"("client":"c","type":"reject")");
  rig.pass(10);
  CHECK_THAT(rig.timeline.failure_text(), Contains((has_topic ? "writes" : "drops") +
                                                   std::string(" the dead letter for offset 0 of orders-0")));
  CHECK((rig.live().find("has dropped 1 dead letter for dlq.o") == std::string::npos) == has_topic);
}

TEST_CASE("a duplicate is listed, and outlasts ordinary events") {
  Rig rig({.most_events = 5, .requests = true});
  rig.run("add_client", R"("name":"old","kafka_producer":{})");
  rig.run("add_rule", R"("point":"kafka.request.answered","api":"Produce","action":"close","once":true)");
  for (int i = 0; i < 10; ++i) rig.send();
  const EventList& events = rig.timeline.events();
  CHECK_THAT(rig.timeline.failure_text(), Contains("receives a duplicate"));
  CHECK_THAT(cluster::json::serialize(describe_events(events, 0, 0, 2)),
             Contains("orders-0 receives a duplicate of the batch at offset 0") && !Contains("offset 1"));
  CHECK(describe_events(events, 0, events.last_change(), 2).empty());
}

TEST_CASE("each outcome of a Fetch stands beside its own partition") {
  Rig rig({.requests = true});
  rig.run("create_topic", R"("name":"t","partitions":2,"replicas":[1])");
  rig.run("write_records", R"("topic":"t","records":[{"value":"a","partition":1}])");
  rig.run("add_client", R"("name":"admin","kafka_admin":{})");
  for (const std::string offset : {"0", "7"}) {
    rig.run("request",
            R"("client":"admin","api":"Fetch","version":11,"broker":1,"body":{"topics":[{"topic":"t",
        "partitions":[{"partition":0,"fetchOffset":)" +
                offset + R"(},{"partition":1,"partitionMaxBytes":999}]}]})");
  }
  CHECK_THAT(rig.timeline.failure_text(),
             Contains("Fetch t-1 at broker 1: 1 record from offset 0\n") &&
                 Contains(": OFFSET_OUT_OF_RANGE in t-0; 1 record from offset 0 in t-1\n"));
}

TEST_CASE("the report of a wait and the timeline of an embedded cluster open with the diagnosis") {
  wavetank::Cluster cluster;
  cluster.execute(R"({"do":"create_topic","name":"orders","replicas":[2]})");
  CHECK_THAT(cluster.waiting_report(), !Contains("diagnosis"));
  cluster.crash(2);
  CHECK_THAT(cluster.waiting_report(), StartsWith("diagnosis:\n  orders-0 has "));
  CHECK(cluster.timeline().rfind("diagnosis:\n  orders-0 has ") == 0);
}

TEST_CASE("a campaign's failure has the diagnosis, and none of the campaign's own steps") {
  namespace sim = wavetank::sim;
  const auto program = [](sim::Run& run) {
    run.cluster().create_topic("orders");
    run.cluster().crash(1);
    run.heal();
    run.cluster().advance(std::chrono::seconds(7));
    sim::Producer shop(run, "shop");
    run.expect(shop.begin() && shop.send("orders", "a").has_value(), "sends");
    run.expect(false, "on.purpose");
  };
  const sim::Failure failure = sim::Campaign().run_with(program, {}).failures.at(0);
  std::filesystem::remove(failure.recording);
  CHECK_THAT(failure.timeline,
             StartsWith("diagnosis:\n  The LSO of orders-0 is held at offset 0 by the transaction shop.\n"));
  CHECK_THAT(failure.timeline,
             Contains("crash broker 1") && Contains("heal the cluster") && Contains("skips 7 s"));
  for (const char* const step : {"crashes", "the port", "skips 100 ms", "remove all rules", "restart broker"})
    CHECK_THAT(failure.timeline, !Contains(step));
}

}  // namespace wt::harness::diagnosis_test
