// The account of deliveries, as the text below a failure has it. Raw requests stand for real Kafka consumers.
#include "absl/strings/str_cat.h"
#include "harness/core/timeline/delivery_lines.h"
#include "sim/cluster/deliveries/account.h"
#include "sim/cluster/deliveries/watch.h"
#include "sim/kafka/events.h"
#include "tests/unit/core/diagnosis/rig.h"

namespace wt::harness::deliveries_test {
namespace {

using Lines = std::vector<std::string>;
using Catch::Contains;
using Catch::Matches;
using Catch::StartsWith;

struct DeliveryRig : diagnosis_test::Rig {
  explicit DeliveryRig(bool replicated = false) : Rig(TimelineOptions(), replicated) {}

  Lines lines() { return delivery_lines(simulated.cluster()); }
  std::string only_line() {
    const Lines all = lines();
    CAPTURE(all);
    REQUIRE(all.size() == 1);
    return all.front();
  }
  void add(const std::string& name, const std::string& options) {
    run("add_client", absl::StrCat(R"("name":")", name, "\",", options));
  }
  void tell(const std::string& name, const std::string& command, const std::string& more = "") {
    run(command, absl::StrCat(R"("client":")", name, "\"", more.empty() ? "" : ",", more));
  }
  void subscribe(const std::string& name, const std::string& type, const std::string& position = "earliest") {
    add(name, absl::StrCat(R"("pulsar_consumer":{"topic":"orders","subscription":"mail","type":")", type,
                           R"(","initial_position":")", position, "\"}"));
  }
  void look_up(const std::string& client, const std::string& group) {
    tell(client, "request",
         absl::StrCat(R"("api":"OffsetFetch","version":5,"group":")", group, R"(","body":{"groupId":")",
                      group, R"(","topics":[{"name":"orders","partitionIndexes":[0]}]})"));
  }
  void commit(const std::string& client, const std::string& group, int offset) {
    tell(client, "request",
         absl::StrCat(R"("api":"OffsetCommit","version":7,"group":")", group, R"(","body":{"groupId":")",
                      group, R"(","topics":[{"name":"orders","partitions":[{"committedOffset":)", offset,
                      "}]}]}"));
  }
  void fetch(const std::string& client, int offset) {
    attempt(
        "request",
        absl::StrCat(
            R"("client":")", client, R"(","api":"Fetch","version":11,"topic":"orders","wait_ms":900,)",
            R"("body":{"topics":[{"topic":"orders","partitions":[{"partitionMaxBytes":9999,"fetchOffset":)",
            offset, "}]}]}"));
  }
  // The group's coordinator then exists.
  void add_raw_consumer(const std::string& name) {
    add(name, R"("kafka_admin":{})");
    look_up(name, "warm-up");
    pass(11);
  }
};

}  // namespace

TEST_CASE("a group that has received and committed everything once has nothing to tell") {
  DeliveryRig rig(GENERATE(false, true));
  rig.write(3);
  rig.join("c", GENERATE("classic", "consumer"));
  rig.tell("c", "poll", R"("count":1)");
  rig.tell("c", "poll", R"("count":2)");
  CHECK_THAT(rig.only_line(),
             Matches(R"(group g, orders-0: received offsets 0 to 2; has not committed offsets 0 to 2; )"
                     R"(held by c \(last fetch at \d+\.\d{3} s\))"));
  rig.tell("c", "commit");
  CHECK(rig.lines().empty());
  CHECK_THAT(rig.timeline.failure_text(), StartsWith("what happened"));
}

TEST_CASE("the account counts how often each range came, and is no diagnosis") {
  DeliveryRig rig;
  rig.write(4);
  rig.join("c");
  for (const int offset : {0, 1, 3}) {
    if (offset > 0) rig.tell("c", "seek", absl::StrCat(R"("topic":"orders","offset":)", offset));
    rig.tell("c", "poll");
  }
  rig.tell("c", "commit");
  CHECK(rig.at_the_end() == "");
  CHECK_THAT(rig.timeline.failure_text(),
             StartsWith("deliveries:\n  group g, orders-0: received offsets 0 to 3; offset 3 came 3 times "
                        "and offsets 1 to 2 twice; held by c"));
  CHECK(rig.timeline.live_deliveries() == rig.lines());

  rig.run("reset");
  CHECK(cluster::deliveries::account_of(rig.simulated.cluster()).split_keys.empty());
  CHECK(rig.lines().empty());
}

TEST_CASE("the account names a member that holds a partition with records and does not fetch it") {
  DeliveryRig rig;
  rig.join("c");
  CHECK(rig.lines().empty());
  rig.write();
  CHECK(rig.only_line() ==
        "group g, orders-0: received nothing; has yet to fetch offset 0; held by c (no fetch)");
  rig.consume();
  rig.write(2);
  CHECK_THAT(rig.only_line(), StartsWith("group g, orders-0: received offset 0; has yet to fetch offsets 1 "
                                         "to 2; held by c (last fetch at "));
}

TEST_CASE("a transaction's marker is neither repeated nor uncommitted") {
  DeliveryRig rig;
  rig.begin();
  rig.tell("old", "commit_transaction");
  rig.join("c");
  rig.consume();
  rig.tell("c", "poll");
  rig.tell("c", "seek", R"("topic":"orders","offset":1)");
  rig.tell("c", "poll");
  CHECK(rig.lines().empty());
}

TEST_CASE("a lone consumer's start and jumps are told") {
  DeliveryRig rig;
  rig.write(2);
  rig.add_raw_consumer("tail");
  rig.fetch("tail", 2);
  CHECK(rig.only_line() ==
        "consumer tail, orders-0: began at offset 2; received nothing; skipped offsets 0 to 1");
  rig.write(3);
  rig.fetch("tail", 4);
  CHECK(rig.only_line() ==
        "consumer tail, orders-0: began at offset 2; received offset 4; skipped offsets 0 to 3");
  rig.fetch("tail", 0);
  CHECK(rig.only_line() == "consumer tail, orders-0: received offsets 0 to 4; offset 4 came twice");
}

TEST_CASE("a Fetch belongs to the group of its OffsetFetch, also at the next leader") {
  DeliveryRig rig;
  rig.write(2);
  rig.add_raw_consumer("app");
  rig.look_up("app", "billing");
  rig.fetch("app", 0);
  rig.run("crash_leader", R"("topic":"orders")");
  rig.pass(15);
  rig.write();
  rig.fetch("app", 2);
  const auto readings = cluster::deliveries::account_of(rig.simulated.cluster()).readings;
  REQUIRE(readings.size() == 1);
  CHECK(readings[0].key.name == "billing");
  CHECK(readings[0].delivered == cluster::deliveries::Ranges{{0, 3}});
}

TEST_CASE("a Fetch that fits several groups makes nobody skip or wait") {
  DeliveryRig rig;
  rig.write(2);
  rig.add_raw_consumer("app");
  rig.look_up("app", "billing");
  rig.fetch("app", 0);
  for (const char* const group : {"billing", "mail"}) rig.commit("app", group, 2);
  rig.write();
  rig.tell("app", "remove_client");
  rig.add("app", R"("kafka_admin":{})");
  for (const char* const group : {"billing", "mail"}) rig.look_up("app", group);
  rig.fetch("app", 2);
  CHECK(rig.lines().empty());
  const auto readings = cluster::deliveries::account_of(rig.simulated.cluster()).readings;
  REQUIRE(readings.size() == 3);
  for (const std::size_t group : {0U, 1U}) {
    CHECK_FALSE(readings[group].is_complete);
    CHECK(readings[group].waiting.empty());
  }
  CHECK(readings[2].delivered == cluster::deliveries::Ranges{{2, 3}});
}

TEST_CASE("a group that begins at its commit has skipped records only if no lone consumer has read them") {
  DeliveryRig rig;
  rig.write(2);
  for (const char* const name : {"first", "second"}) rig.add_raw_consumer(name);
  const bool has_read = GENERATE(false, true);
  if (has_read) rig.fetch("first", 0);
  rig.commit("first", "billing", 2);
  rig.look_up("second", "billing");
  rig.fetch("second", 2);
  CHECK(
      rig.lines() ==
      (has_read
           ? Lines()
           : Lines{"group billing, orders-0: began at offset 2; received nothing; skipped offsets 0 to 1"}));
}

TEST_CASE("a consumer that outlives a reset stays in its group, and has skipped nothing") {
  DeliveryRig rig;
  rig.write(2);
  rig.add_raw_consumer("app");
  rig.look_up("app", "billing");
  rig.fetch("app", 0);
  rig.run("reset");
  rig.write();
  rig.fetch("app", 2);
  const auto readings = cluster::deliveries::account_of(rig.simulated.cluster()).readings;
  REQUIRE(readings.size() == 1);
  CHECK(readings[0].key.name == "billing");
  CHECK(readings[0].delivered == cluster::deliveries::Ranges{{2, 3}});
  CHECK(readings[0].skipped.empty());
}

TEST_CASE("records in a response that a rule has lost or replaced were not delivered") {
  DeliveryRig rig;
  rig.write(2);
  rig.add_raw_consumer("app");
  const char* const action =
      GENERATE(R"("action":"drop_answer")", R"("action":"answer","error":"NOT_LEADER_OR_FOLLOWER")");
  rig.run("add_rule", absl::StrCat(R"("point":"kafka.request.answered","api":"Fetch","once":true,)", action));
  rig.fetch("app", 0);
  rig.fetch("app", 0);
  const auto account = cluster::deliveries::account_of(rig.simulated.cluster());
  REQUIRE_FALSE(account.readings.empty());
  CHECK(account.readings.back().delivered == cluster::deliveries::Ranges{{0, 2}});
  CHECK(rig.lines().empty());
}

TEST_CASE("other records at the same offsets are no repeats") {
  DeliveryRig rig(true);
  rig.add_raw_consumer("app");
  SECTION("after an unclean election") {
    rig.run("delete_topic", R"("name":"orders")");
    rig.run(
        "create_topic",
        R"("name":"orders","replicas":[1,2],"configs":{"unclean.leader.election.enable":"true","min.insync.replicas":"1"})");
    rig.run("stop_broker", R"("broker":2)");
    rig.write(2);
    rig.fetch("app", 0);
    rig.run("crash_broker", R"("broker":1)");
    rig.run("restart_broker", R"("broker":2)");
    rig.pass(330);
  }
  SECTION("in a new topic of the same name") {
    rig.write(2);
    rig.fetch("app", 0);
    rig.run("delete_topic", R"("name":"orders")");
    CHECK(cluster::deliveries::account_of(rig.simulated.cluster()).readings.empty());
    rig.run("create_topic", R"("name":"orders","partitions":1)");
  }
  rig.write(2);
  rig.fetch("app", 0);
  rig.fetch("app", 2);
  CHECK(cluster::deliveries::account_of(rig.simulated.cluster()).readings.back().delivered ==
        cluster::deliveries::Ranges{{0, 2}});
  CHECK(rig.lines().empty());
}

TEST_CASE("a subscription that began behind a message says so") {
  DeliveryRig rig;
  rig.write();
  const bool is_late = GENERATE(false, true);
  rig.subscribe("c", "Exclusive", is_late ? "latest" : "earliest");
  rig.write();
  rig.tell("c", "poll");
  rig.tell("c", "acknowledge");
  if (is_late) {
    CHECK_THAT(
        rig.only_line(),
        StartsWith(
            "subscription mail, orders-0: began at entry 1; received entry 1; skipped entry 0; held by c ("));
  } else {
    CHECK(rig.lines().empty());
  }
}

TEST_CASE("a subscription that has jumped over a message says so") {
  DeliveryRig rig;
  rig.subscribe("c", "Exclusive");
  rig.write();
  rig.tell("c", "poll");
  rig.tell("c", "acknowledge");
  rig.tell("c", "remove_client");
  rig.write();
  const std::string path =
      R"("path":"/admin/v2/persistent/public/default/orders-partition-0/subscription/mail)";
  SECTION("by a seek") {
    rig.run("pulsar_admin_request", R"("method":"POST",)" + path + R"(/resetcursor/9999999999999")");
  }
  SECTION("as a new one of the same name") {
    rig.run("pulsar_admin_request", R"("method":"DELETE",)" + path + "\"");
  }
  rig.subscribe("c", "Exclusive", "latest");
  CHECK_THAT(rig.only_line(),
             StartsWith("subscription mail, orders-0: received entry 0; skipped entry 1; held"));
}

TEST_CASE("a read_committed consumer has not received the aborted records that it has dropped") {
  using cluster::deliveries::Ranges;
  DeliveryRig rig(GENERATE(false, true));
  rig.add_producer("old");
  for (const char* const end : {"commit_transaction", "abort_transaction", "commit_transaction"}) {
    rig.tell("old", "begin_transaction");
    rig.send();
    rig.tell("old", end);
  }
  for (const char* const isolation : {"read_committed", "read_uncommitted"}) {
    rig.add(isolation, absl::StrCat(R"("kafka_consumer":{"topics":["orders"],"group":")", isolation,
                                    R"(","isolation":")", isolation, "\"}"));
    rig.pass(4);
    rig.tell(isolation, "poll");
  }
  const auto reading = [&rig](const std::string& group) {
    return cluster::deliveries::account_of(rig.simulated.cluster(), {group}).readings.at(0);
  };
  const Ranges committed{{0, 1}, {4, 5}};
  CHECK(reading("read_committed").delivered == committed);
  CHECK(reading("read_committed").unacknowledged == committed);
  CHECK(reading("read_committed").skipped.empty());
  CHECK(reading("read_uncommitted").delivered.size() == 1);
  CHECK_THAT(rig.lines().at(0), Contains("received offsets 0 and 4; has not committed offsets 0 and 4"));

  rig.tell("read_committed", "seek", R"("topic":"orders","offset":0)");
  rig.tell("read_committed", "poll");
  CHECK_THAT(rig.lines().at(0), Contains("offsets 0 and 4 came twice"));
}

TEST_CASE("beyond its limit of aborted ranges, the account says that it lists more than was received") {
  DeliveryRig rig;
  rig.add_producer("old");
  for (std::size_t i = 0; i <= cluster::deliveries::RangeCounts::kMostRuns; ++i) {
    rig.write();
    rig.tell("old", "begin_transaction");
    rig.send();
    rig.tell("old", "abort_transaction");
  }
  rig.add("c", R"("kafka_consumer":{"topics":["orders"],"group":"g","isolation":"read_committed"})");
  rig.pass(4);
  rig.tell("c", "poll", R"("count":257)");
  CHECK_THAT(rig.only_line(), Contains("received the committed records among offsets 0 to "));
}

TEST_CASE("a subscription that began behind an aborted transaction has skipped nothing") {
  DeliveryRig rig;
  rig.run("add_client",
          R"("name":"till","pulsar_producer":{"topic":"orders","transaction_timeout_ms":60000})");
  rig.tell("till", "begin_transaction");
  rig.run("send", R"("client":"till","value":["tea"])");
  rig.tell("till", "abort_transaction");
  rig.subscribe("c", "Exclusive", "latest");
  REQUIRE(cluster::deliveries::account_of(rig.simulated.cluster()).readings.at(0).start == 2);
  CHECK(rig.lines().empty());
}

TEST_CASE("a batch that comes again for one message is told with its messages") {
  DeliveryRig rig;
  rig.subscribe("c", "Shared");
  rig.add("p", R"("pulsar_producer":{"topic":"orders"})");
  rig.tell("p", "send", R"("value":["a","b","c"])");
  rig.tell("c", "poll");
  rig.tell("c", "negative_acknowledge", R"("value":["b"])");
  rig.tell("c", "poll");
  CHECK_THAT(rig.only_line(),
             StartsWith("subscription mail, orders-0: received entry 0; entry 0 came twice, in batches that "
                        "have repeated 3 messages; has not acknowledged entry 0; held by c ("));
}

TEST_CASE("a subscription's holders are its active consumers, and single acknowledgements count") {
  DeliveryRig rig;
  rig.subscribe("active", "Failover");
  rig.subscribe("standby", "Failover");
  for (const char* const value : {"a", "b", "c"})
    rig.run("write_records", absl::StrCat(R"("topic":"orders","records":[{"value":")", value, "\"}]"));
  rig.tell("active", "poll");
  rig.tell("active", "acknowledge", R"("value":["b"])");
  CHECK_THAT(rig.only_line(),
             Contains("has not acknowledged entries 0 and 2; held by active (") && !Contains("standby"));
}

TEST_CASE("one key that went to several consumers is named") {
  DeliveryRig rig;
  const bool shares_keys = GENERATE(false, true);
  for (const char* const name : {"c1", "c2"}) rig.subscribe(name, shares_keys ? "Shared" : "Key_Shared");
  for (int i = 0; i < 2; ++i)
    rig.run("write_records", R"("topic":"orders","records":[{"key":"alice","value":"a"}])");
  for (const char* const name : {"c1", "c2"}) {
    rig.tell(name, "poll");
    rig.tell(name, "acknowledge");
  }
  CHECK(rig.lines() ==
        (shares_keys ? Lines{R"(subscription mail, orders: the key "alice" went to the consumers c1 and c2)"}
                     : Lines()));
}

TEST_CASE("an empty key that came from several partitions is named, and a null key is not") {
  DeliveryRig rig;
  rig.run("create_topic", R"("name":"pay","partitions":2)");
  const std::string key = GENERATE(R"("key":"",)", "");
  rig.run("write_records",
          absl::StrCat(R"("topic":"pay","records":[{)", key, R"("partition":0,"value":"a"},{)", key,
                       R"("partition":1,"value":"b"}])"));
  rig.add("c", R"("kafka_consumer":{"group":"g","topics":["pay"]})");
  rig.pass(4);
  rig.tell("c", "poll");
  rig.tell("c", "commit");
  CHECK(rig.lines() ==
        (key.empty() ? Lines() : Lines{R"(group g, pay: the key "" came from the partitions 0 and 1)"}));
}

TEST_CASE("a share group's start, repeats and open records are told") {
  DeliveryRig rig;
  rig.write();
  rig.add("c", R"("kafka_share_consumer":{"group":"g","topics":["orders"],"auto_offset_reset":"latest"})");
  rig.pass(6);
  rig.tell("c", "poll");
  rig.write();
  rig.tell("c", "poll", R"("count":1)");
  rig.tell("c", "acknowledge", R"("type":"release")");
  rig.tell("c", "poll", R"("count":1)");
  CHECK_THAT(rig.only_line(),
             StartsWith("share group g, orders-0: began at offset 1; received offset 1; offset 1 came twice; "
                        "skipped offset 0; has not acknowledged offset 1; held by c (last fetch at "));
  rig.tell("c", "acknowledge");
  CHECK_THAT(rig.only_line(), !Contains("acknowledged"));
}

TEST_CASE("the account has ten lines at most, and a reader with many partitions displaces no other") {
  DeliveryRig rig;
  rig.run("create_topic", R"("name":"pay","partitions":30)");
  std::string records;
  for (int i = 0; i < 30; ++i)
    absl::StrAppend(&records, i == 0 ? "" : ",", R"({"value":"a","partition":)", i, "}");
  rig.run("write_records", absl::StrCat(R"("topic":"pay","records":[)", records, "]"));
  rig.add("c", R"("kafka_consumer":{"group":"g","topics":["pay"]})");
  rig.subscribe("clerk", "Shared");
  rig.write();
  rig.pass(4);
  const Lines lines = rig.lines();
  REQUIRE(lines.size() == 10);
  CHECK_THAT(lines[8], StartsWith("subscription mail"));
  CHECK(lines[9] == "… and 22 more, which the query 'deliveries' lists");
}

TEST_CASE("the account drops its oldest readers at its limit, and then claims no start") {
  using namespace cluster::deliveries;
  DeliveryRig rig;
  Tracks tracks(rig.simulated.cluster());
  for (std::uint64_t i = 0; i < 3 * Tracks::kMostTracks; ++i) {
    const Track& track = tracks.of({"orders", 0, ReaderKind::consumer, "app", i}, Uuid());
    REQUIRE(track.may_lack_past == (i >= Tracks::kMostTracks));
    REQUIRE(tracks.all().size() <= Tracks::kMostTracks);
  }
  CHECK(std::ssize(tracks.all()) + tracks.dropped() == 3 * Tracks::kMostTracks);
}

TEST_CASE("a reader is incomplete once the account has forgotten its connection", "[merge]") {
  using namespace cluster::deliveries;
  DeliveryRig rig;
  rig.write();
  rig.join("c");
  cluster::Cluster& cluster = rig.simulated.cluster();
  const Tracks& tracks = cluster.delivery_watch().tracks();
  events::FetchedRange range{
      .client = "app", .topic = "orders", .log = cluster::leader_log(cluster, "orders", 0)};
  REQUIRE(range.log != nullptr);
  while (!cluster.streams().has_client(range.connection)) REQUIRE(++range.connection < 1000);
  const auto is_complete = [&tracks] {
    return std::ranges::any_of(tracks.all(), [](const auto& one) {
      return one.first.topic == "orders" && !one.second.may_lack_past;
    });
  };
  observe(cluster.kernel(), range);
  REQUIRE(is_complete());

  // Among tracks of equal age, those of this topic are dropped first.
  events::FetchedRange other = range;
  other.topic = "a";
  for (other.partition = 1; other.partition < 210'000; ++other.partition) observe(cluster.kernel(), other);
  observe(cluster.kernel(), range);

  CHECK_FALSE(is_complete());
}

}  // namespace wt::harness::deliveries_test
