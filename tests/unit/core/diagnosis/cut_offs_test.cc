// A commit or acknowledgement that a fault has cut off is named, and nobody is accused of not sending one.
#include "absl/strings/str_cat.h"
#include "tests/unit/core/diagnosis/rig.h"

namespace wt::harness::diagnosis_test {
namespace {

using Catch::Contains;

// The subscription mail, whose consumer c has received two entries.
struct SubscriberRig : Rig {
  SubscriberRig() {
    run("add_client", R"("name":"c","pulsar_consumer":{"topic":"orders","subscription":"mail"})");
    write(2);
    run("poll", R"("client":"c")");
  }
  void acknowledge_under(const std::string& action) {
    run("add_rule", R"("point":"pulsar.command.received","command":"ACK","once":true,"action":)" + action);
    attempt("acknowledge", R"("client":"c")");
  }
};

// The group g has committed offset 1 of 3 by hand, so nothing repeats a commit.
struct CommitterRig : Rig {
  CommitterRig() {
    write(3);
    run("add_client", R"("name":"admin","kafka_admin":{})");
    join("c");
    run("pause_client", R"("client":"c")");
    run("expire_member", R"("group":"g","member":"c")");
    commit(1);
  }
  void commit(int offset) {
    attempt("request",
            absl::StrCat(
                R"("client":"admin","api":"OffsetCommit","version":8,"group":"g","body":{"groupId":"g",)",
                R"("topics":[{"name":"orders","partitions":[{"partitionIndex":0,"committedOffset":)", offset,
                "}]}]}"));
  }
  void commit_under(const std::string& rule) {
    run("add_rule", R"("api":"OffsetCommit","once":true,)" + rule);
    commit(2);
    pass(10);
  }
};

}  // namespace

TEST_CASE("a backlog names the fault that has cut off its acknowledgement") {
  const auto [action, clause] = GENERATE(table<std::string, std::string>({
      {R"("close")",
       "cut off an acknowledgement at 7.0 s (close), and the redelivery has not been acknowledged."},
      {R"("crash")",
       "cut off an acknowledgement at 7.0 s (crash), and the redelivery has not been acknowledged."},
      {R"("drop_request")", "dropped an acknowledgement at 7.0 s, and a broker redelivers by itself only"},
      {R"("answer","error":"ServiceNotReady")", "refused an acknowledgement at 7.0 s"},
      {R"("hold")", "held back an acknowledgement at 7.0 s (hold)"},
  }));
  SubscriberRig rig;
  rig.acknowledge_under(action);
  rig.pass(10);
  CHECK_THAT(rig.at_the_end(), Contains(": a fault rule " + clause));
}

TEST_CASE("a backlog is only described if its acknowledgements have arrived or were never sent") {
  SubscriberRig rig;
  std::string entry = "0";
  SECTION("none was sent") {}
  SECTION("a rule has let the first one through") {
    rig.run("add_rule",
            R"("point":"pulsar.command.received","command":"ACK","action":"delay","delay_ms":10)");
    rig.run("acknowledge", R"("client":"c")");
    CHECK(rig.at_the_end().empty());
    rig.write();
    entry = "2";
  }
  rig.pass(10);
  CHECK_THAT(rig.at_the_end(), Catch::EndsWith(": the first unacknowledged entry is " + entry +
                                               ", which has been delivered.\n"));
}

TEST_CASE("a subscription that acknowledges the redelivery has no trouble") {
  SubscriberRig rig;
  rig.acknowledge_under(R"("close")");
  rig.run("poll", R"("client":"c")");
  rig.run("acknowledge", R"("client":"c")");
  rig.pass(10);
  CHECK(rig.at_the_end().empty());
}

TEST_CASE("a consumer whose permits a rule has dropped is not said to ask for nothing") {
  Rig rig;
  rig.run("add_rule", R"("point":"pulsar.command.received","command":"FLOW","action":"drop_request")");
  rig.run("add_client", R"("name":"c","pulsar_consumer":{"topic":"orders","subscription":"mail"})");
  rig.write();
  rig.pass(10);
  CHECK_THAT(rig.at_the_end(),
             Contains("a backlog of 1: a fault rule dropped a request for more messages at "));
}

TEST_CASE("a group that stands still names the fault that has cut off its commit") {
  const std::string received = R"("point":"kafka.request.received","action":)";
  const auto [rule, sentence] = GENERATE_COPY(table<std::string, std::string>({
      {received + R"("close")", "A fault rule cut off its commit of offset 2 at "},
      {received + R"("drop_request")", "A fault rule dropped its commit of offset 2 at "},
      {received + R"("answer","error":"NOT_COORDINATOR")", "A fault rule refused its commit of offset 2 at "},
      {received + R"("hold")", "A fault rule held back its commit of offset 2 at "},
      {R"("point":"group.records.prepared","action":"crash")",
       "A fault rule cut off its commit of offset 2 at "},
  }));
  CommitterRig rig;
  rig.commit_under(rule);
  CHECK_THAT(rig.at_the_end(), Contains("is at offset 1, and the HW is 3. " + sentence));
}

TEST_CASE("a commit that its coordinator takes along in a crash is named") {
  CommitterRig rig;
  rig.commit_under(R"("point":"group.records.prepared","action":"hold")");
  rig.run("crash_broker", absl::StrCat(R"("broker":)", rig.simulated.cluster().group("g")->coordinator));
  rig.pass(10);
  CHECK_THAT(rig.at_the_end(), Contains(" before it had responded to its commit of offset 2."));
}

TEST_CASE("a commit that has taken effect is not called cut off") {
  CommitterRig rig;
  const std::string action = GENERATE(R"("close_after")", R"("delay","delay_ms":10)", R"("close")");
  rig.commit_under(R"("point":"kafka.request.received","action":)" + action);
  if (action == R"("close")") rig.commit(2);
  rig.pass(10);
  CHECK_THAT(rig.at_the_end(), Catch::EndsWith("is at offset 2, and the HW is 3.\n"));
}

TEST_CASE("a share group that stands still names the fault that has cut off its acknowledgement") {
  Rig rig;
  rig.run("add_client", R"("name":"c","kafka_share_consumer":{"group":"s","topics":["orders"]})");
  rig.attempt("poll", R"("client":"c","wait_ms":8000)");
  rig.pass(10);
  rig.write();
  rig.run("poll", R"("client":"c","count":1)");
  const bool is_dropped = GENERATE(false, true);
  if (is_dropped)
    rig.run("add_rule",
            R"("point":"kafka.request.received","api":"ShareAcknowledge","action":"drop_request")");
  rig.attempt("acknowledge", R"("client":"c")");
  rig.pass(10);
  if (is_dropped) {
    CHECK_THAT(rig.at_the_end(), Contains("A fault rule dropped its acknowledgement up to offset 0 at "));
  } else {
    CHECK(rig.at_the_end().empty());
  }
}

TEST_CASE("a consumer whose commit was cut off is not said to have begun again for lack of one") {
  Rig rig;
  const std::string options =
      R"("kafka_consumer":{"group":"g","topics":["orders"],"auto_offset_reset":"latest"},"name":)";
  rig.run("add_client", options + R"("c")");
  rig.pass(4);
  rig.run("poll", R"("client":"c")");
  rig.write();
  rig.run("poll", R"("client":"c","count":1)");
  const bool commits = GENERATE(false, true);
  rig.run("add_rule", R"("point":"kafka.request.received","api":"OffsetCommit","action":"drop_request")");
  if (commits) rig.attempt("commit", R"("client":"c")");
  rig.run("remove_client", R"("client":"c")");
  rig.write();
  rig.pass(60);
  rig.run("add_client", options + R"("d")");
  rig.pass(4);
  rig.run("poll", R"("client":"d")");
  CHECK_THAT(rig.flows(),
             Contains(commits ? "a fault rule dropped its commit of offset 1 at " : "without a commit"));
}

TEST_CASE("the only commit of a group that has fetched everything is named if a fault has cut it off") {
  Rig rig;
  rig.write();
  rig.join("c");
  rig.run("poll", R"("client":"c","count":1)");
  rig.pass(10);
  CHECK(rig.at_the_end().empty());
  rig.run("add_rule", R"("point":"kafka.request.received","api":"OffsetCommit","action":"drop_request")");
  rig.attempt("commit", R"("client":"c")");
  CHECK_THAT(rig.at_the_end(), Contains("A fault rule dropped its commit of offset 1 at "));
}

}  // namespace wt::harness::diagnosis_test
