// The entries that a Pulsar subscription skips or delivers again, with the event that has caused it.
#include "absl/strings/str_cat.h"
#include "tests/unit/core/diagnosis/rig.h"

namespace wt::harness::diagnosis_test {
namespace {

// The subscription mail, which has acknowledged the entries 0 and 1.
struct SubscriptionRig : Rig {
  SubscriptionRig() {
    subscribe();
    write(2);
    receive();
    run("acknowledge", R"("client":"c")");
  }
  void subscribe(const std::string& name = "c", const std::string& position = "earliest") {
    run("add_client",
        absl::StrCat(
            R"("name":")", name,
            R"(","pulsar_consumer":{"topic":"orders","subscription":"mail","type":"Shared","initial_position":")",
            position, "\"}"));
  }
  void receive() { run("poll", R"("client":"c")"); }
  void leave() {
    run("leave", R"("client":"c")");
    run("remove_client", R"("client":"c")");
  }
  void administer(const std::string& method, const std::string& path, const std::string& body = "") {
    run("pulsar_admin_request", absl::StrCat(R"("method":")", method, R"(","path":"/admin/v2/)", path, "\"",
                                             body.empty() ? "" : R"(,"body":")" + body + "\""));
  }
  void unload() {
    administer("PUT", "persistent/public/default/orders/unload");
    pass(3);
  }
};

constexpr const char* kMail = "persistent/public/default/orders-partition-0/subscription/mail/";

}  // namespace

using Catch::Contains;
using Catch::StartsWith;

TEST_CASE("an administrator's move of a subscription is named with its entries") {
  SubscriptionRig rig;
  rig.leave();
  rig.write(3);
  std::string sentence = "flow.skipped.reset: The subscription mail has skipped ";
  SECTION("a reset to the start") {
    rig.administer("POST", absl::StrCat(kMail, "resetcursor/1"));
    CHECK(rig.flows() == "");
    sentence =
        "flow.repeated.reset: The subscription mail has received entries 0 to 1 of orders-0 again: an "
        "administrator reset it to entry 0 at ";
  }
  SECTION("a reset to the end") {
    rig.administer("POST", absl::StrCat(kMail, "resetcursor/9000000000000"));
    sentence += "entries 2 to 4 of orders-0: an administrator reset it to entry 5 at ";
  }
  SECTION("a skip") {
    rig.administer("POST", absl::StrCat(kMail, "skip/1"));
    sentence += "entry 2 of orders-0: an administrator skipped or cleared its backlog at ";
  }
  SECTION("a deletion of records") {
    rig.run("add_client", R"("name":"admin","kafka_admin":{})");
    rig.run("delete_records", R"("client":"admin","topic":"orders","offset":4)");
    sentence = "flow.skipped.deletion: The subscription mail has skipped entries 2 to 3 of orders-0: ";
  }
  rig.subscribe();
  rig.receive();
  CHECK_THAT(rig.flows(), StartsWith(sentence));
}

TEST_CASE("a seek is named only if it moves other consumers too") {
  SubscriptionRig rig;
  const bool is_shared = GENERATE(false, true);
  if (is_shared) rig.subscribe("d");
  rig.run("pulsar_command", R"("client":"c","command":"SEEK","entry":0)");
  rig.pass(3);
  rig.receive();
  if (is_shared) {
    CHECK_THAT(rig.flows(), StartsWith("flow.repeated.seek: The subscription mail has received entries 0 to "
                                       "1 of orders-0 again: one of its 2 consumers sought entry 0"));
  } else {
    CHECK(rig.flows() == "");
  }
}

TEST_CASE("entries that a TTL has taken are named to a consumer, also after an unload") {
  SubscriptionRig rig;
  rig.leave();
  rig.write(2);
  rig.administer("POST", "namespaces/public/default/messageTTL", "10");
  rig.pass(700);
  CHECK(rig.at_the_end() == "");
  const bool is_unloaded = GENERATE(false, true);
  if (is_unloaded) rig.unload();
  rig.subscribe();
  CHECK_THAT(rig.at_the_end(),
             Contains(" misses messages: entries 2 to 3 of orders-0 expired unacknowledged at ") &&
                 Contains(", by the TTL."));
  CHECK(StartsWith("flow.skipped.expiry").match(rig.flows()) == is_unloaded);
}

TEST_CASE("a subscription that has expired is told what its successor repeats or skips") {
  SubscriptionRig rig;
  rig.leave();
  rig.write(2);
  rig.administer("POST", "namespaces/public/default/subscriptionExpirationTime", "1");
  rig.pass(700);
  CHECK_THAT(rig.timeline.failure_text(),
             Contains("expires in orders-0 for lack of a consumer, with a backlog of 2"));
  const bool is_latest = GENERATE(false, true);
  rig.subscribe("c", is_latest ? "latest" : "earliest");
  rig.receive();
  CHECK_THAT(rig.flows(), StartsWith(is_latest ? "flow.skipped.expiry: The subscription mail has skipped "
                                                 "entries 2 to 3 of orders-0: it expired at "
                                               : "flow.repeated.expiry: The subscription mail has received "
                                                 "entries 0 to 1 of orders-0 again: it expired at "));
}

TEST_CASE("a subscription that loses its topic is told what it skips in the new one") {
  SubscriptionRig rig;
  const bool has_left = GENERATE(false, true);
  if (has_left) {
    rig.leave();
  } else {
    rig.run("pause_client", R"("client":"c")");
  }
  rig.run("delete_topic", R"("name":"orders")");
  rig.run("create_topic", R"("name":"orders","partitions":1)");
  rig.write(3);
  rig.subscribe("d", "latest");
  CHECK(StartsWith("flow.skipped.new_topic: The subscription mail has skipped entries 0 to 2 of orders-0")
            .match(rig.flows()) == !has_left);
}

TEST_CASE("an unload is named only if it has set a redelivery count back") {
  SubscriptionRig rig;
  rig.write();
  rig.receive();
  const int rejections = GENERATE(0, 2);
  for (int i = 0; i < rejections; ++i) {
    rig.run("negative_acknowledge", R"("client":"c")");
    rig.receive();
  }
  CHECK(rig.flows() == "");
  rig.unload();
  rig.receive();
  if (rejections == 0) {
    CHECK(rig.flows() == "");
    rig.unload();
    rig.receive();
  }
  CHECK_THAT(
      rig.flows(),
      StartsWith(absl::StrCat("flow.repeated.unload: The subscription mail has received entry 2 of orders-0 ",
                              rejections == 0 ? 3 : 4, " times, but its redelivery count was 0 at ")) &&
          Contains("when the topic is unloaded or moves, so a dead letter comes late or never."));
}

TEST_CASE("a crash is named only if it has taken an acknowledgement") {
  SubscriptionRig rig;
  rig.write(2);
  rig.receive();
  const bool is_lost = GENERATE(false, true);
  if (is_lost) {
    rig.run("add_rule", R"("point":"metadata.cas","action":"hold","once":true)");
    rig.run("acknowledge", R"("client":"c")");
  }
  rig.run("crash_leader", R"("topic":"orders")");
  rig.pass(5);
  rig.receive();
  if (is_lost) {
    CHECK_THAT(rig.flows(),
               StartsWith("flow.repeated.crash: The subscription mail has received entries 2 to 3"));
  } else {
    CHECK(rig.flows() == "");
  }
}

TEST_CASE("a dropped request to redeliver explains a backlog until the message comes again") {
  SubscriptionRig rig;
  rig.write();
  rig.receive();
  rig.run("add_rule", R"("point":"pulsar.command.received","command":"REDELIVER_UNACKNOWLEDGED_MESSAGES",
      "action":"drop_request","once":true)");
  rig.run("negative_acknowledge", R"("client":"c")");
  rig.pass(10);
  CHECK_THAT(rig.at_the_end(), Contains("a backlog of 1: a fault rule dropped a request to redeliver at "));
  rig.unload();
  rig.receive();
  rig.run("remove_client", R"("client":"c")");
  CHECK_THAT(rig.at_the_end(),
             Contains("it has no consumer, and the last one held 1 unacknowledged message."));
}

TEST_CASE("a reset deletes a backlog in silence, even if the timeline forgets before it") {
  SubscriptionRig rig;
  rig.leave();
  rig.write(2);
  Timeline other(rig.simulated.cluster(), {});
  rig.run("reset");
  CHECK(diagnosis_text(other.diagnose(kAtTheEnd)) == "");
}

}  // namespace wt::harness::diagnosis_test
