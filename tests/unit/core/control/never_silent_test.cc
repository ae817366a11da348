// Requests that could only pass without doing anything are rejected, or raise a warning.
#include <memory>
#include <string>

#include "harness/cli/arguments.h"
#include "harness/embed/http/session_backend.h"
#include "harness/replay/scenario/play.h"
#include "tests/catch.h"

namespace never_silent_test {

using namespace wt;
using namespace wt::harness;
using Catch::Contains;

namespace {

class Controlled {
 public:
  explicit Controlled(ClockMode clock = ClockMode::virtual_time)
      : session_(start(clock)), backend_(*session_) {}
  explicit Controlled(const SessionOptions& options)
      : session_(std::move(*Session::start(options))), backend_(*session_) {}
  std::string send(const std::string& method, const std::string& path, const std::string& body = "") {
    return serve(HttpRequest{method, path, body}, backend_).body;
  }
  void command(const std::string& name, const std::string& body) {
    REQUIRE_THAT(send("POST", "/v1/commands/" + name, body), !Contains(R"("error")"));
  }
  std::string add_rule(const std::string& fields) {
    return send("POST", "/v1/rules", R"({"point":"kafka.request.received","action":"hold",)" + fields + "}");
  }

 private:
  static std::unique_ptr<Session> start(ClockMode clock) {
    SessionOptions options;
    options.clock = clock;
    return std::move(*Session::start(options));
  }

  std::unique_ptr<Session> session_;
  SessionBackend backend_;
};

}  // namespace

TEST_CASE("a rule that can never match is rejected") {
  Controlled tank;
  for (const char* const fields :
       {R"("api":"ApiVersions","topic":"t")", R"("api":"Produce","group":"g")",
        R"("api":"Fetch","transactional_id":"x")", R"("api_key":4000)", R"("probability":0)",
        R"("partition":-2)", R"("broker":9)", R"("broker":-3)"})
    CHECK_THAT(tank.add_rule(fields), Contains("can never match"));
  for (const char* const fields :
       {R"("api":"Metadata","topic":"t")", R"("api":"Produce","transactional_id":"x","topic":"t")",
        R"("api":"FindCoordinator","group":"g")", R"("api":"DescribeConfigs","topic":"t")",
        R"("api":"Fetch","topic":"t")", R"("api":"OffsetCommit","topic":"t","group":"g")", R"("broker":1)"})
    CHECK_THAT(tank.add_rule(fields), Contains(R"("rule":)"));
}

TEST_CASE("a rule with a topic or an API that never passes its point is rejected") {
  Controlled tank;
  const auto at = [&tank](const std::string& point, const std::string& fields) {
    return tank.send("POST", "/v1/rules", R"({"action":"observe","point":")" + point + "\"," + fields + "}");
  };
  for (const char* const point : {"kafka.produce.appended", "append.admitted", "pulsar.publish.appended"}) {
    CHECK_THAT(at(point, R"("topic":"orders ")"), Contains("no topic can have the name 'orders '"));
    CHECK_THAT(at(point, R"("topic":"a,b")"), Contains("can never match"));
    for (const char* const fields :
         {R"("topic":"later")", R"("topic":"a*")", R"("topic":"persistent://t/n/a b")"})
      CHECK_THAT(at(point, fields), Contains(R"("rule":)"));
  }
  CHECK_THAT(at("kafka.request.received", R"("topic":"a b")"), Contains(R"("rule":)"));
  CHECK_THAT(at("kafka.produce.appended", R"("api":"Fetch")"), Contains("only Produce requests"));
  CHECK_THAT(at("kafka.produce.received", R"("api":"Produce")"), Contains(R"("rule":)"));
}

TEST_CASE("a rule with the request filter of the other protocol is rejected") {
  Controlled tank;
  CHECK_THAT(tank.add_rule(R"("command":"ACK")"), Contains("needs one of the fault points"));
  const auto at_pulsar = [&tank](const std::string& filter) {
    return tank.send("POST", "/v1/rules",
                     R"({"point":"pulsar.command.received","action":"hold",)" + filter + "}");
  };
  CHECK_THAT(at_pulsar(R"("api":"FindCoordinator")"), Contains("names a Kafka API"));
  CHECK_THAT(at_pulsar(R"("command":"ACK")"), Contains(R"("rule":)"));
}

TEST_CASE("an unknown name is answered with the nearest one") {
  Controlled tank;
  CHECK_THAT(tank.add_rule(R"("api":"LIST_OFFSETS")"), Contains("Did you mean 'ListOffsets'?"));
  const auto rule = [&tank](const std::string& fields) {
    return tank.send("POST", "/v1/rules", "{" + fields + "}");
  };
  CHECK_THAT(rule(R"("point":"kafka.produce.appended","action":"CRASH_LEADER")"),
             Contains("Did you mean 'crash_leader'?"));
  CHECK_THAT(rule(R"("point":"kafka.produce.apended","action":"crash")"),
             Contains("Did you mean 'kafka.produce.appended'?"));
  CHECK_THAT(rule(R"("point":"kafka.request.received","action":"answer","error":"NOT_COORDINATR")"),
             Contains("Did you mean 'NOT_COORDINATOR'?"));
  CHECK_THAT(tank.send("POST", "/v1/topics", R"({"name":"u","configs":{"retension.ms":"1"}})"),
             Contains("Did you mean 'retention.ms'?"));
  CHECK_THAT(tank.add_rule(R"("api":"Nothing")"), Contains("no Kafka API") && !Contains("Did you mean"));
}

TEST_CASE("a wait for a state that does not exist is rejected") {
  Controlled tank;
  CHECK_THAT(tank.send("GET", "/v1/wait?group=g&state=Stabel"), Contains("has no state 'Stabel'"));
  CHECK_THAT(tank.send("GET", "/v1/wait?group=g&state=NotReady&timeout_ms=0"),
             Contains(R"("reached":false)"));
  CHECK_THAT(tank.send("GET", "/v1/wait?transaction=t&state=COMPLETE_COMMIT&timeout_ms=0"),
             Contains(R"("reached":false)"));
}

TEST_CASE("a command names the broker or the partition that it cannot use") {
  Controlled tank;
  CHECK_THAT(tank.send("GET", "/v1/wait?broker=9&serving=true"), Contains("There is no broker 9."));
  CHECK_THAT(tank.send("GET", "/v1/wait?broker=3&serving=true"), Contains(R"("reached":true)"));
  const std::string configs = R"({"type":"broker","configs":{"message.max.bytes":"100000"},"name":)";
  CHECK_THAT(tank.send("POST", "/v1/commands/set_configs", configs + R"("9"})"),
             Contains("There is no broker 9."));
  tank.command("set_configs", configs + R"("3"})");
  tank.send("POST", "/v1/topics", R"({"name":"t"})");
  tank.command("crash_broker", R"({"broker":2})");
  const auto move = [&tank](const std::string& fields) {
    return tank.send("POST", "/v1/commands/move_leader", R"({"topic":"t",)" + fields + "}");
  };
  CHECK_THAT(move(R"("to":2)"), Contains("Broker 2 cannot lead"));
  CHECK_THAT(move(R"("partition":9)"), Contains("no partition 9"));
}

TEST_CASE("a wait knows the states of a Pulsar transaction") {
  Controlled tank(ClockMode::frozen);
  tank.send("POST", "/v1/topics", R"({"name":"t"})");
  tank.send("POST", "/v1/clients",
            R"({"name":"p","pulsar_producer":{"topic":"t","transaction_timeout_ms":60000}})");
  tank.send("POST", "/v1/clients/p/begin_transaction");
  tank.send("POST", "/v1/clients/p/send", R"({"value":["a"]})");
  const auto wait = [&tank](const std::string& state) {
    return tank.send("GET", "/v1/wait?transaction=(0,0)&timeout_ms=0&state=" + state);
  };
  CHECK_THAT(wait("open"), Contains(R"("reached":true)"));
  for (const char* const state : {"COMMITTING", "ABORTING", "COMMITTED", "ABORTED"})
    CHECK_THAT(wait(state), Contains(R"("reached":false)") && !Contains("waits for its marker"));
  tank.send("POST", "/v1/clients/p/commit_transaction");
  CHECK_THAT(wait("COMMITTED"), Contains(R"("reached":true)"));
  CHECK_THAT(wait("COMITTED"), Contains("has no state 'COMITTED'"));
  CHECK_THAT(tank.send("GET", "/v1/wait?transaction=t&state=OPEN"), Contains("has no state 'OPEN'"));
}

TEST_CASE("a group has no lag of 0 while a partition with unread records has no leader") {
  Controlled tank;
  tank.command("create_topic", R"({"name":"t","partitions":2,"replication_factor":1})");
  tank.command("write_records", R"({"topic":"t","records":[{"partition":0},{"partition":1}]})");
  tank.command("add_client", R"({"name":"c","kafka_consumer":{"group":"g","topics":["t"]}})");
  tank.command("poll", R"({"client":"c","count":2})");
  tank.command("commit", R"({"client":"c"})");
  tank.command("leave", R"({"client":"c"})");
  const std::string wait = "/v1/wait?group=g&lag=0&timeout_ms=0";
  CHECK_THAT(tank.send("GET", wait), Contains(R"("reached":true)"));
  tank.command("write_records", R"({"topic":"t","records":[{"partition":0}]})");
  const auto partition = cluster::json::parse(tank.send("GET", "/v1/topics/t/partitions/0"));
  tank.command("crash_broker", R"({"broker":)" + cluster::json::serialize(partition.at("leader")) + "}");
  CHECK_THAT(tank.send("GET", wait), Contains(R"("reached":false)"));
}

TEST_CASE("a share group has no lag of 0 while its share coordinator is down, and the wait says so") {
  SessionOptions options;
  options.clock = ClockMode::virtual_time;
  options.cluster.static_configs = {{"share.coordinator.state.topic.replication.factor", "1"},
                                    {"share.coordinator.state.topic.min.isr", "1"}};
  Controlled tank(options);
  tank.command("create_topic", R"({"name":"j","partitions":2})");
  tank.command("add_client", R"({"name":"s","kafka_share_consumer":{"group":"w","topics":["j"]}})");
  tank.command("write_records", R"({"topic":"j","records":[{"partition":0}]})");
  tank.command("poll", R"({"client":"s","count":1})");
  tank.command("leave", R"({"client":"s"})");
  const auto group = cluster::json::parse(tank.send("GET", "/v1/share-groups/w"));
  REQUIRE(group.at("lag") == 1);
  const auto& coordinator = group.at("partitions").at(0).at("coordinator");
  tank.command("crash_broker", R"({"broker":)" + cluster::json::serialize(coordinator) + "}");
  CHECK_THAT(tank.send("GET", "/v1/wait?share_group=w&lag=0&timeout_ms=0"),
             Contains(R"("reached":false)") && Contains("members=0 lag=?"));
}

TEST_CASE("the leaders of a large topic all move") {
  Controlled tank;
  tank.send("POST", "/v1/topics", R"({"name":"large","partitions":100})");
  tank.send("POST", "/v1/topics", R"({"name":"small","partitions":2})");
  tank.send("POST", "/v1/topics", R"({"name":"alone","partitions":70,"replication_factor":1})");
  CHECK_THAT(tank.send("POST", "/v1/leaders/move"), Contains(R"("moved":102)"));
  CHECK_THAT(tank.send("GET", "/v1/topics/large"), !Contains(R"("leader_epoch":0)"));
}

TEST_CASE("a scenario compares bytes, and applies its broker configs or warns of them") {
  const auto play = [](const std::string& cluster, const std::string& expected) {
    const StatusOr<scenario::Scenario> parsed = scenario::parse_scenario("cluster {" + cluster + R"(}
        step { create_topic { name: "t" } }
        step { write_records { topic: "t" record { value: "\x00\xff" } } }
        step { advance { ms: 7200000 } }
        step { read_records { topic: "t" } expect { )" + expected + " } }");
    REQUIRE(parsed.ok());
    return scenario::play(*parsed);
  };
  CHECK(play("", R"(record { value: "\x00\xff" })").problem.empty());
  CHECK_THAT(play("", R"(record { value: "\x00\xfe" })").problem, Contains("instead of"));
  const scenario::Played played = play(R"(broker_configs { key: "log.retention.ms" value: "1000" }
                                          broker_configs { key: "num.io.threads" value: "1" })",
                                       "record: []");
  CHECK(played.problem.empty());
  CHECK(played.warnings.size() == 1);
}

TEST_CASE("a number with a leading zero is decimal") {
  CHECK(cli::parse_arguments({"serve", "--partitions", "010"}).serve.session.cluster.default_partitions ==
        10);
  CHECK_THAT(cli::parse_arguments({"serve", "--keep-bytes", "10M"}).error, Contains("whole number of bytes"));
}

}  // namespace never_silent_test
