// The records that a Kafka group skips or receives again, with the event that has caused it.
#include "absl/strings/str_cat.h"
#include "tests/unit/core/diagnosis/rig.h"

namespace wt::harness::diagnosis_test {
namespace {

cluster::ClusterOptions with_short_offset_retention(bool replicated) {
  cluster::ClusterOptions options = options_of(replicated);
  options.group_configs["offsets.retention.minutes"] = 5;
  return options;
}

// The group g, whose one consumer c the test replaces.
struct GroupRig : Rig {
  explicit GroupRig(bool replicated = false) : Rig(with_short_offset_retention(replicated), {}) {
    run("add_client", R"("name":"admin","kafka_admin":{})");
  }
  void start(const std::string& reset = "earliest", const std::string& more = "") {
    run("add_client",
        absl::StrCat(R"("name":"c","kafka_consumer":{"group":"g","topics":["orders"],"auto_offset_reset":")",
                     reset, "\"", more, "}"));
    pass(4);
  }
  void poll(int count = 0) { run("poll", absl::StrCat(R"("client":"c","count":)", count)); }
  void commit() { run("commit", R"("client":"c")"); }
  void seek(int offset) { run("seek", absl::StrCat(R"("client":"c","topic":"orders","offset":)", offset)); }
  void stop() {
    run("leave", R"("client":"c")");
    run("remove_client", R"("client":"c")");
  }
  void restart(const std::string& reset = "earliest") {
    stop();
    start(reset);
    poll();
  }
  void read_and_commit(int records) {
    write(records);
    start();
    poll();
    commit();
  }
  // The request has no leader epoch, like one whose offset an application has computed.
  void commit_in_transaction(int offset) {
    if (!std::exchange(has_producer, true)) add_producer("old");
    run("begin_transaction", R"("client":"old")");
    run("send_offset", absl::StrCat(R"("client":"old","group":"g","topic":"orders","offset":)", offset));
    run("commit_transaction", R"("client":"old")");
  }
  void set_offset(int offset) {
    run("request",
        absl::StrCat(R"("client":"admin","api":"OffsetCommit","version":8,"group":"g","body":{"groupId":"g",
        "topics":[{"name":"orders","partitions":[{"committedOffset":)",
                     offset, "}]}]}"));
  }

  bool has_producer = false;
};

}  // namespace

using Catch::Contains;
using Catch::StartsWith;

TEST_CASE("a group that loses its offsets by expiry is told what it repeats or skips") {
  GroupRig rig(GENERATE(false, true));
  rig.read_and_commit(3);
  rig.stop();
  rig.write(2);
  rig.pass(1200);
  CHECK(rig.flows() == "");
  CHECK_THAT(
      rig.timeline.failure_text(),
      Contains(
          "group g          loses its committed offset 3 of orders-0: expired by offsets.retention.minutes"));
  const bool is_latest = GENERATE(false, true);
  rig.start(is_latest ? "latest" : "earliest");
  rig.poll();
  CHECK_THAT(
      rig.flows(),
      StartsWith(is_latest
                     ? "flow.skipped.expiry: The group g has skipped offsets 3 to 4 of orders-0: "
                     : "flow.repeated.expiry: The group g has received offsets 0 to 2 of orders-0 again: ") &&
          Contains("its committed offset 3 expired at "));
  rig.run("reset");
  rig.poll();
  CHECK(rig.flows() == "");
}

TEST_CASE("a reset after OFFSET_OUT_OF_RANGE is named with all that it skips or repeats") {
  GroupRig rig(GENERATE(false, true));
  rig.read_and_commit(1);
  SECTION("latest skips records that still exist") {
    rig.write(4);
    rig.run("delete_records", R"("client":"admin","topic":"orders","offset":2)");
    const bool is_latest = GENERATE(false, true);
    rig.restart(is_latest ? "latest" : "earliest");
    rig.write();
    rig.poll();
    CHECK_THAT(rig.at_the_end(), Contains("The group g has missed offset 1 of orders-0"));
    CHECK(StartsWith("flow.skipped.reset: The group g has skipped offsets 2 to 4 of orders-0: it got "
                     "OFFSET_OUT_OF_RANGE for offset 1 at ")
              .match(rig.flows()) == is_latest);
    if (!is_latest) CHECK(rig.flows() == "");
  }
  SECTION("earliest repeats them") {
    rig.seek(9);
    rig.poll();
    CHECK_THAT(rig.flows(), StartsWith("flow.repeated.reset: The group g has received offset 0 of orders-0 "
                                       "again: it got OFFSET_OUT_OF_RANGE for offset 9"));
  }
}

TEST_CASE("a group that restarts at the end without a commit has skipped what came in between") {
  GroupRig rig;
  rig.write(2);
  rig.start("latest");
  rig.poll();
  rig.write();
  rig.poll();
  CHECK(rig.flows() == "");
  rig.write(2);
  rig.restart("latest");
  CHECK_THAT(rig.flows(), StartsWith("flow.skipped.reset: The group g has skipped offsets 3 to 4 of "
                                     "orders-0: it had come to offset 3 without a commit"));
}

TEST_CASE("a consumer that outlives its topic is told what it skips in the new one") {
  GroupRig rig(GENERATE(false, true));
  rig.write(2);
  rig.run("add_client", R"("name":"c","kafka_consumer":{})");
  const auto poll = [&rig] { rig.run("poll", R"("client":"c","topic":"orders")"); };
  poll();
  const bool outlives = GENERATE(false, true);
  if (!outlives) rig.run("remove_client", R"("client":"c")");
  rig.run("delete_topic", R"("name":"orders")");
  rig.run("create_topic", R"("name":"orders","partitions":1)");
  rig.write(GENERATE(2, 3));
  if (!outlives) {
    rig.run("add_client", R"("name":"c","kafka_consumer":{})");
    rig.seek(2);
  }
  poll();
  if (outlives) {
    CHECK_THAT(rig.flows(), StartsWith("flow.skipped.new_topic: The client c has skipped offsets 0 to 1 of "
                                       "orders-0: the topic was deleted at "));
  } else {
    CHECK(rig.flows() == "");
  }
}

TEST_CASE("a consumer that stays beyond a truncation is told what it skips") {
  GroupRig rig(true);
  rig.run(
      "create_topic",
      R"("name":"pay","replicas":[1,2],"configs":{"unclean.leader.election.enable":"true","min.insync.replicas":"1"})");
  const auto write = [&rig] { rig.run("write_records", R"("topic":"pay","records":[{"value":"a"}])"); };
  const auto fetch = [&rig](int broker, int offset) {
    rig.run("request",
            absl::StrCat(
                R"("client":"admin","api":"Fetch","version":11,"broker":)", broker,
                R"(,"body":{"topics":[{"topic":"pay","partitions":[{"partitionMaxBytes":9999,"fetchOffset":)",
                offset, "}]}]}"));
  };
  write();
  rig.run("stop_broker", R"("broker":2)");
  write();
  write();
  fetch(1, 0);
  rig.run("crash_broker", R"("broker":1)");
  rig.run("restart_broker", R"("broker":2)");
  rig.pass(400);
  for (int i = 0; i < 3; ++i) write();
  fetch(2, 3);
  CHECK_THAT(rig.flows(), StartsWith("flow.skipped.truncation: The client admin has skipped offsets 1 to 2 "
                                     "of pay-0: the log lost its records from offset 1 on"));
}

TEST_CASE("a commit that is wrong by itself is named when a consumer resumes there") {
  GroupRig rig;
  rig.write(3);
  rig.start();
  rig.poll();
  std::string sentence;
  SECTION("one too low") {
    rig.commit_in_transaction(2);
    sentence =
        "flow.repeated.commit: The group g has received offset 2 of orders-0 again: the client old committed "
        "offset 2 at ";
  }
  SECTION("one too low for each record, with more on their way") {
    for (const int offset : {0, 1}) rig.commit_in_transaction(offset);
    sentence = "flow.repeated.commit: The group g has received offset 1 of orders-0 again: ";
  }
  SECTION("lower than an earlier one") {
    rig.commit();
    rig.commit_in_transaction(1);
    sentence = "flow.repeated.commit: The group g has received offsets 1 to 2 of orders-0 again: ";
  }
  SECTION("beyond what was received") {
    rig.write(2);
    rig.commit_in_transaction(4);
    sentence =
        "flow.skipped.commit: The group g has skipped offset 3 of orders-0: the client old committed offset "
        "4 at ";
  }
  CHECK(rig.flows() == "");
  rig.restart();
  CHECK_THAT(rig.flows(), StartsWith(sentence));
}

TEST_CASE("an administrator's reset of a group is named") {
  GroupRig rig;
  rig.read_and_commit(3);
  rig.stop();
  rig.write(2);
  const bool goes_back = GENERATE(false, true);
  rig.set_offset(goes_back ? 1 : 5);
  rig.start();
  rig.poll();
  CHECK_THAT(
      rig.flows(),
      StartsWith(goes_back ? "flow.repeated.reset: The group g has received offsets 1 to 2 of orders-0 again"
                           : "flow.skipped.reset: The group g has skipped offsets 3 to 4 of orders-0") &&
          Contains(": the client admin reset the group to offset "));
}

TEST_CASE("a reset is named although the group has fetched ahead, or another client has read on") {
  GroupRig rig;
  const int fetched = GENERATE(2, 6);
  rig.write(fetched);
  rig.start();
  rig.poll(2);
  rig.commit();
  rig.stop();
  rig.write(6 - fetched);
  rig.run("add_client", R"("name":"viewer","kafka_consumer":{})");
  rig.run("poll", R"("client":"viewer","topic":"orders")");
  rig.set_offset(5);
  rig.start();
  rig.poll();
  CHECK_THAT(rig.flows(),
             StartsWith("flow.skipped.reset: The group g has skipped offsets 2 to 4 of orders-0") &&
                 !Contains("again"));
}

TEST_CASE("a deleted marker is no missed record") {
  GroupRig rig;
  rig.begin();
  rig.run("commit_transaction", R"("client":"old")");
  rig.has_producer = true;
  rig.start();
  rig.poll();
  rig.commit_in_transaction(1);
  const int unread = GENERATE(0, 1);
  rig.write(unread);
  rig.run("delete_records", absl::StrCat(R"("client":"admin","topic":"orders","offset":)", 2 + unread));
  rig.restart();
  CHECK(Contains("has missed").match(rig.at_the_end()) == (unread == 1));
  CHECK_THAT(rig.at_the_end(), !Contains("offsets 1"));
}

TEST_CASE("a group is told what it repeats after a power failure has taken its commit") {
  GroupRig rig(true);
  rig.read_and_commit(2);
  rig.write(2);
  rig.pass(40);
  rig.poll();
  rig.commit();
  rig.run("remove_client", R"("client":"c")");
  for (const char* const command : {"power_off", "restart_broker"}) {
    for (const int broker : {1, 2, 3}) rig.attempt(command, absl::StrCat(R"("broker":)", broker));
  }
  rig.pass(90);
  rig.start();
  rig.poll();
  CHECK_THAT(rig.flows(), StartsWith("flow.repeated.lost_commit: The group g has received offsets 2 to 3 of "
                                     "orders-0 again: its commit of offset 4 was gone"));
}

TEST_CASE("what a healthy group repeats or leaves out is not named") {
  GroupRig rig(GENERATE(false, true));
  rig.write(3);
  rig.start();
  SECTION("nothing is committed") {
    rig.poll();
  }
  SECTION("the last record is not processed") {
    rig.poll(2);
    rig.commit();
  }
  SECTION("each start leaves the last record behind") {
    for (int round = 0; round < 3; ++round) {
      rig.poll(2);
      rig.commit();
      rig.stop();
      rig.write(2);
      rig.start();
    }
  }
  SECTION("the application commits the next offset after each record") {
    rig.poll();
    for (const int offset : {1, 2}) rig.commit_in_transaction(offset);
  }
  SECTION("it seeks back and commits on its way") {
    rig.poll();
    rig.commit();
    rig.seek(0);
    rig.poll(1);
    rig.commit();
  }
  SECTION("it seeks forward") {
    rig.poll(1);
    rig.write(3);
    rig.seek(5);
    rig.poll();
    rig.commit();
  }
  SECTION("a higher commit is aborted") {
    rig.poll(1);
    rig.commit();
    rig.begin();
    rig.run("send_offset", R"("client":"old","group":"g","topic":"orders","offset":3)");
    rig.run("abort_transaction", R"("client":"old")");
    rig.stop();
    rig.start("earliest", R"(,"isolation":"read_committed")");
    rig.poll();
    CHECK(rig.flows() == "");
    return;
  }
  SECTION("only a marker follows the commit") {
    rig.begin();
    rig.run("commit_transaction", R"("client":"old")");
    rig.has_producer = true;
    rig.poll();
    rig.commit_in_transaction(4);
  }
  SECTION("the group is deleted") {
    rig.poll();
    rig.commit();
    rig.stop();
    rig.write();
    rig.run("request",
            R"("client":"admin","api":"DeleteGroups","version":2,"group":"g","body":{"groupsNames":["g"]})");
    rig.start(GENERATE("earliest", "latest"));
    rig.poll();
    rig.commit();
  }
  rig.restart();
  CHECK(rig.flows() == "");
}

TEST_CASE("a consumer that has received aborted records is named, whenever the abort comes") {
  GroupRig rig(GENERATE(false, true));
  const std::string isolation = GENERATE("read_uncommitted", "read_committed");
  const std::string end = GENERATE("abort_transaction", "commit_transaction");
  rig.write();
  rig.start("earliest", R"(,"isolation":")" + isolation + "\"");
  rig.begin();
  rig.send();
  if (GENERATE(false, true)) rig.poll();
  CHECK(rig.flows() == "");
  rig.run(end, R"("client":"old")");
  rig.poll();
  rig.run("delete_topic", R"("name":"orders")");
  const bool is_named = isolation == "read_uncommitted" && end == "abort_transaction";
  CHECK(rig.flows() == (is_named ? "flow.aborted: The group g has received offsets 1 to 2 of orders-0 from a "
                                   "transaction that was aborted: its isolation.level is read_uncommitted."
                                 : ""));
}

TEST_CASE("a member whose OffsetFetch has failed is not said to have stopped polling") {
  GroupRig rig;
  rig.write();
  rig.start();
  CHECK_THAT(rig.at_the_end(), Contains("it has joined but has not fetched them."));
  rig.run("add_rule", R"("point":"kafka.request.received","api":"OffsetFetch","action":"hold")");
  rig.attempt("poll", R"("client":"c")");
  rig.pass(3);
  CHECK_THAT(rig.at_the_end(),
             Contains("has not fetched them, because its OffsetFetch got no response at ") &&
                 !Contains("application") && !Contains("defect"));
}

}  // namespace wt::harness::diagnosis_test
