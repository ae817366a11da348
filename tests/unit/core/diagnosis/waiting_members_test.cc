// The diagnosis says who holds a partition with unread records, and what a subscription's type has caused.
#include "absl/strings/escaping.h"
#include "tests/unit/core/diagnosis/rig.h"

namespace wt::harness::diagnosis_test {
namespace {

using Catch::Contains;

// The member subscribes to one topic, whose name has six letters, and then does nothing by itself.
void join_by_hand(Rig& rig, const std::string& topic, int version = 3) {
  const std::string wish = std::string("\0\0\0\0\0\1\0\6", 8) + topic + "\xff\xff\xff\xff";
  rig.run("add_client", R"("name":"lazy","kafka_admin":{})");
  rig.run("request", R"("client":"lazy","group":"g","api":"JoinGroup","version":)" + std::to_string(version) +
                         R"(,"body":{"groupId":"g","sessionTimeoutMs":99000,"rebalanceTimeoutMs":99000,)"
                         R"("protocolType":"consumer","protocols":[{"name":"range","metadata":")" +
                         absl::Base64Escape(wish) + "\"}]}");
  rig.pass(4);
}

void request_as_member(Rig& rig, const std::string& api) {
  const std::string member =
      R"("memberId":")" + rig.simulated.cluster().group("g").value().members.at(0).member_id + "\"";
  const std::string assigns_nothing =
      R"(,"generationId":1,"assignments":[{)" + member + R"(,"assignment":"AAAAAAAA/////w=="}])";
  rig.run("request", R"("client":"lazy","group":"g","version":1,"api":")" + api +
                         R"(","body":{"groupId":"g",)" + member +
                         (api == "SyncGroup" ? assigns_nothing : "") + "}");
}

}  // namespace

TEST_CASE("a successor is told that a member without a connection holds its partition") {
  Rig rig;
  const std::string protocol = GENERATE("classic", "consumer");
  rig.join("dead", protocol);
  rig.run("remove_client", R"("client":"dead")");
  rig.write();
  rig.join("c", protocol);
  const std::string ending = GENERATE("", "remove_client", "leave");
  const bool has_ended = !ending.empty();
  if (has_ended) rig.run(ending, R"("client":"c")");
  CHECK_THAT(
      rig.at_the_end(),
      Contains("The client c of the group g has not got the unread records of orders-0: the partition stays "
               "with the member dead, whose connection is gone, until its session"));
  if (has_ended) return;
  rig.pass(45);
  rig.consume();
  CHECK(rig.at_the_end() == "");
}

TEST_CASE("a connection that closes at the end of a standstill is not its cause") {
  Rig rig;
  rig.write();
  rig.join("c", GENERATE("classic", "consumer"));
  rig.consume();
  rig.write();
  rig.pass(10);
  rig.run("remove_client", R"("client":"c")");
  CHECK_THAT(rig.at_the_end(), Contains("has made no progress") && !Contains("connection"));
  rig.pass(8);
  CHECK_THAT(rig.at_the_end(),
             Contains("the member c, whose connection is gone") && Contains("last heard at"));
}

TEST_CASE("a partition that nobody holds is named with the reason, also after the member has left") {
  Rig rig;
  const bool is_late = GENERATE(false, true);
  if (!is_late) rig.run("create_topic", R"("name":"refund")");
  join_by_hand(rig, "refund");
  request_as_member(rig, "SyncGroup");
  if (is_late) rig.run("create_topic", R"("name":"refund")");
  CHECK(rig.at_the_end() == "");
  rig.run("write_records", R"("topic":"refund","records":[{"value":"a"}])");
  rig.pass(5);
  if (GENERATE(false, true)) request_as_member(rig, "LeaveGroup");
  CHECK_THAT(rig.live(),
             Contains("unread records of refund-0: no member holds the partition") &&
                 Contains(is_late ? "created after the last rebalance" : "the assignor has left it out") &&
                 !Contains("matches no topic"));
  rig.run("reset");
  CHECK(rig.at_the_end() == "");
}

TEST_CASE("a consumer that stops polling before its first fetch is named below a failure") {
  Rig rig;
  rig.write();
  std::string cause;
  SECTION("it has only looked for its coordinator") {
    rig.timeline.follow_requests();
    rig.run("add_client", R"("name":"lazy","kafka_admin":{})");
    rig.run(
        "request",
        R"("client":"lazy","group":"other","api":"DescribeGroups","version":1,"body":{"groups":["other"]})");
    CHECK(rig.at_the_end() == "");
    rig.run("request", R"("client":"lazy","api":"FindCoordinator","version":1,"body":{"key":"g"})");
    cause = "The client lazy has looked for the coordinator of the group g but has not joined it";
  }
  SECTION("it has only got its id") {
    join_by_hand(rig, "orders", 4);
    cause = "has begun to join the group g";
  }
  SECTION("it has not asked for its assignment") {
    join_by_hand(rig, "orders");
    if (GENERATE(false, true)) request_as_member(rig, "LeaveGroup");
    cause = "orders-0: it has not finished joining";
  }
  SECTION("it has its partition") {
    rig.join("c", GENERATE("classic", "consumer"));
    rig.run("leave", R"("client":"c")");
    cause = "orders-0: it has joined but has not fetched them";
  }
  CHECK(rig.live() == "");
  CHECK_THAT(rig.at_the_end(), Contains(cause));
}

TEST_CASE("a reader of a log that was emptied is told so, unless a reset has done it") {
  Rig rig;
  rig.write();
  const bool is_reset = GENERATE(false, true);
  is_reset ? rig.run("reset") : rig.run("clear_topic", R"("topic":"orders")");
  rig.join("c");
  rig.run("poll", R"("client":"c")");
  if (is_reset) {
    CHECK(rig.at_the_end() == "");
  } else {
    CHECK_THAT(rig.at_the_end(), Contains("the records of orders-0 before offset 1 had been deleted"));
  }
}

TEST_CASE("a subscription that does not count redeliveries is named until the message is acknowledged") {
  Rig rig;
  const std::string type = GENERATE("Exclusive", "Failover", "Shared");
  rig.run("add_client",
          R"("name":"c","pulsar_consumer":{"topic":"orders","subscription":"s","type":")" + type + "\"}");
  rig.write();
  for (const char* const command : {"poll", "negative_acknowledge", "poll"})
    rig.run(command, R"("client":"c")");
  if (type == "Shared") {
    CHECK(rig.at_the_end() == "");
  } else {
    CHECK_THAT(rig.at_the_end(), Contains("the redelivery count stays 0: the subscription is " + type));
  }
  rig.run("acknowledge", R"("client":"c")");
  CHECK(rig.at_the_end() == "");
}

TEST_CASE("a Key_Shared consumer is told that the entry format gives a whole batch to another") {
  Rig rig;
  for (const std::string name : {"c", "d"})
    rig.run("add_client",
            R"("pulsar_consumer":{"topic":"orders","subscription":"s","type":"Key_Shared"},"name":")" + name +
                "\"");
  rig.run("write_records", R"("topic":"orders","records":[{"key":"a","value":"1"},{"key":"b","value":"2"}])");
  CHECK_THAT(rig.at_the_end(),
             Contains("In the entry format pulsar, a whole Kafka batch goes to one consumer"));
}

}  // namespace wt::harness::diagnosis_test
