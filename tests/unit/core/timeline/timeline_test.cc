// What the timeline says about commands, rules, groups and schemas, and how it shows users' text.
#include "harness/core/timeline/timeline.h"

#include "harness/core/text/text.h"
#include "harness/core/timeline/command_phrases.h"
#include "harness/replay/scenario/play.h"
#include "tests/catch.h"

namespace wt::harness {
namespace {

using namespace std::string_literals;
using Catch::Contains;

struct Observed {
  explicit Observed(const TimelineOptions& options = {}, const cluster::ClusterOptions& cluster_options = {})
      : simulated(cluster_options), timeline(simulated, options) {
    simulated.start_without_listeners();
    pass(kSecond_ns);
  }
  void pass(DurationNs by_ns) { simulated.kernel().run_until(simulated.kernel().now() + by_ns); }
  void run(std::string_view command) {
    simulated.execute(command);
    pass(kSecond_ns);
  }

  SimulatedCluster simulated;
  Timeline timeline;
};

std::string phrase(std::string_view command) {
  const CommandPhrase words = describe_command(*cluster::parse_object(command));
  return words.who + "|" + words.what;
}

}  // namespace

TEST_CASE("control characters and invalid bytes are shown as escapes") {
  CHECK(printable("größe → 😀 \\") == "größe → 😀 \\");
  CHECK(printable("a\0b\n\r\t\x1b[2J\x7f"s) == R"(a\x00b\n\r\t\x1b[2J\x7f)");
  CHECK(printable("\xc2\x9b \xe2\x80\xae \xe2\x80\xa8 \xff\xc3") == R"(\u009b \u202e \u2028 \xff\xc3)");
  CHECK(printable_lines("one\ntwo\x1b") == "one\ntwo\\x1b");
  CHECK(shortened("aöb", 2) == "a …");
}

TEST_CASE("each kind of output has its own escapes, and none of them touches accents or other scripts") {
  CHECK(xml_escaped("Zoë 東京 <a b=\"&\">\x01\n\xef\xbf\xbf\xff") ==
        "Zoë 東京 &lt;a b=&quot;&amp;&quot;&gt;\\x01\n\\uffff\\xff");
  CHECK(shell_quoted(R"(Zoë's $HOME\n)") == R"('Zoë'\''s $HOME\n')");
  CHECK(shell_quoted("Zoë's\n\\ \xe2\x80\xae") == R"($'Zoë\'s\n\\ \xe2\x80\xae')");
  CHECK(string_literal("東京 \"\\\n\x7f\x1b\xe2\x80\xae") == R"("東京 \"\\\n\u007f\u001b\u202e")");
  CHECK(string_literal("a\xff") == "\"a\xef\xbf\xbd\"");
}

TEST_CASE("a rule is described with names, whether a test or a recording has written it") {
  const std::string rule = R"({"do":"add_rule","point":"kafka.request.received",)";
  const std::string words =
      "test|add a rule to answer with NOT_COORDINATOR at kafka.request.received for OffsetCommit, at "
      "occurrence 3";
  CHECK(phrase(rule + R"("action":"answer","api_key":8,"error_code":16,"skip":2,"count":1})") == words);
  CHECK(phrase(rule + R"("action":"answer","api":"OffsetCommit","error":"NOT_COORDINATOR","nth":3})") ==
        words);
  CHECK(
      phrase(rule + R"("action":"delay","delay_us":20000,"count":2,"every":5,"probability_ppm":5000})") ==
      "test|add a rule to delay at kafka.request.received, 2 times, at 1 of 5 occurrences, with a chance of "
      "0.5% (delay 20 ms)");
  CHECK(
      phrase(rule + R"("steps":[{"action":"answer","error_code":6,"delay_us":5000},{"action":"close"}]})") ==
      "test|add a rule at kafka.request.received (answers NOT_LEADER_OR_FOLLOWER after 5 ms, close)");
  CHECK(phrase(R"({"do":"add_rule","point":"pulsar.command.received","api_key":6,"error_code":60006})") ==
        "test|add a rule with ServiceNotReady at pulsar.command.received for SEND");
  CHECK(phrase(R"({"do":"add_rule","point":"registry.request","error_code":503,"api_key":99999})") ==
        "test|add a rule with error 503 at registry.request (api key 99999)");
  CHECK(phrase(R"({"do":"set_api_versions","api_key":1,"max":11})") == "test|limit Fetch up to v11");
}

TEST_CASE("every kind of client is started under its name") {
  CHECK(
      phrase(
          R"({"do":"add_client","name":"w","kafka_share_consumer":{"group":"g","request_timeout_ms":5}})") ==
      "test|start share consumer w (group g, request timeout 5 ms)");
  CHECK(phrase(R"({"do":"add_client","name":"p","kafka_producer":{"idempotent":false}})") ==
        "test|start producer p (idempotent: no)");
}

TEST_CASE("a rule that has neither a name nor a line is known by its number") {
  scenario::Scenario generated = *scenario::parse_scenario(R"(
    step { create_topic { name: "orders" } }
    step { add_client { name: "shop" kafka_producer {} } }
    step { add_rule { point: "kafka.produce.appended" action: "crash_leader" once: true } }
    step { send { client: "shop" topic: "orders" value: "a" } })");
  generated.steps[2].line = 0;
  std::string text;
  for (const scenario::StoryLine& line : scenario::play(generated).story) text += line.text + "\n";
  CHECK_THAT(text, Contains("rule 1           kafka.produce.appended"));
}

TEST_CASE("a command without a phrase is described by its name and fields") {
  CHECK(phrase(R"({"do":"melt_disk","broker":2,"delay_us":5,"to":-1,"dirs":["a","b"]})") ==
        "test|melt disk (broker 2, dirs a, b, delay 0.005 ms)");
  CHECK(phrase(R"({"do":"hum","client":"shop"})") == "shop|hum");
  CHECK(phrase(R"({"get":"weather"})") == "test|check weather");
  CHECK(phrase(R"({"do":"log_in","user":{"sasl_password":"hunter2"}})") ==
        "test|log in (user (sasl password (hidden)))");
}

TEST_CASE("a phrase leaves out what is absent and appends what it does not mention") {
  CHECK(phrase(R"({"do":"move_leader","topic":"orders","partition":0,"to":-1})") ==
        "test|move the leader of orders-0");
  CHECK(phrase(R"({"do":"crash_broker","broker":2,"new_field":true})") == "test|crash broker 2 (new field)");
  CHECK(phrase(R"({"do":"send","client":"shop","value":["a","b"],"partition":1})") ==
        "shop|sends a, b (partition 1)");
  CHECK(phrase(R"({"do":"abort_transaction","client":"shop"})") == "shop|aborts its transaction");
  CHECK(phrase(R"({"do":"abort_transaction","transaction":"t"})") == "test|abort transaction t");
}

TEST_CASE("a rejected command is marked, also one that is otherwise not listed") {
  Observed observed;
  observed.run(R"({"do":"add_rule","point":"kafka.produce.apended","action":"crash"})");
  CHECK(observed.timeline.events().all().back().failed);
  observed.run(R"({"do":"add_rule","point":"kafka.produce.appended","action":"crash"})");
  CHECK_FALSE(observed.timeline.events().all().back().failed);
  observed.run(R"({"do":"delete_topic","name":"nothing"})");
  const std::string text = observed.timeline.failure_text();
  CHECK_THAT(text, Contains("add a rule to crash at kafka.produce.apended: rejected: "));
  CHECK_THAT(text, Contains("add a rule to crash at kafka.produce.appended\n"));
  CHECK_THAT(text, Contains("delete topic nothing: "));
}

TEST_CASE("no name adds a line to the text below a failed test or reaches the terminal") {
  Observed observed({.requests = true});
  observed.run(R"({"do":"create_topic","name":"orders"})");
  observed.run(
      R"({"do":"add_rule","point":"kafka.request.received","group":"\nFORGED\u001b","action":"observe"})");
  observed.run(
      R"({"do":"add_client","name":"c","kafka_consumer":{"group":"g\nFORGED\u001b","topics":["orders"]}})");
  observed.run(R"({"do":"add_client","name":"p","kafka_producer":{"transactional_id":"t\nFORGED\u001b"}})");
  observed.run(R"({"do":"begin_transaction","client":"p"})");
  observed.pass(10 * kSecond_ns);
  const std::string text = observed.timeline.failure_text();
  CHECK_THAT(text, !Contains("\nFORGED") && !Contains("\x1b"));
  CHECK_THAT(text, Contains(R"(group g\nFORGED\x1b: Stable)") && Contains(R"(of transaction t\nFORGED\x1b)"));
}

TEST_CASE("what the registry stores, rejects and deletes is listed, and so is its crash") {
  cluster::ClusterOptions with_registry;
  with_registry.registry = true;
  Observed observed({}, with_registry);
  const auto send = [&observed](const std::string& method, const std::string& path, const std::string& body) {
    cluster::json::object command{{"do", "registry_request"}, {"method", method}, {"path", path}};
    if (!body.empty()) command["body"] = body;
    observed.run(cluster::json::serialize(command));
  };
  send("POST", "/subjects/orders-value/versions", R"({"schema":"\"int\""})");
  send("POST", "/subjects/orders-value/versions", R"({"schema":"\"string\""})");
  send("PUT", "/config/orders-value", R"({"compatibility":"NONE"})");
  send("DELETE", "/subjects/orders-value/versions/1", "");
  send("PUT", "/mode", R"({"mode":"READONLY"})");
  observed.run(R"({"do":"crash_registry"})");
  const std::string text = observed.timeline.failure_text();
  for (const char* const line :
       {"registers orders-value version 1, schema id 1\n", "rejects a request for orders-value: error 409",
        "sets the compatibility level of orders-value to NONE\n", "soft-deletes orders-value version 1\n",
        "sets the global mode to READONLY\n", "is down\n"}) {
    CHECK_THAT(text, Contains("registry         "s + line));
  }
  CHECK_THAT(text,
             Contains("send PUT /mode to the registry") && Contains("test             crash registry\n"));
}

TEST_CASE("written records are summed up by their offsets if they went to one partition") {
  const auto outcome = [](const std::string& records) {
    return describe_outcome(*cluster::parse_object(R"({"records":[)" + records + "]}"));
  };
  const std::string first = R"({"partition":1,"offset":4})";
  CHECK(outcome(first) == "partition 1, offset 4");
  CHECK(outcome(first + R"(,{"partition":1,"offset":5})") == "partition 1, offsets 4 to 5");
  CHECK(outcome(first + R"(,{"partition":0,"offset":9})") ==
        "(partition 1, offset 4), (partition 0, offset 9)");
  CHECK(outcome(R"({"partition":1,"offset":4,"value":"a"})") == "a");
}

TEST_CASE("the state below a failed test names the API and the error of a rule") {
  Observed run;
  run.run(
      R"({"do":"add_rule","point":"kafka.request.received","action":"answer","api_key":8,"error_code":16})");
  CHECK_THAT(run.timeline.failure_text(),
             Contains("1  kafka.request.received for OffsetCommit: answer with NOT_COORDINATOR, never hit"));
}

TEST_CASE("a link is listed while it is blocked or clogged") {
  Observed run;
  const auto after = [&run](const std::string& command) {
    run.run(R"({"from":"broker-1","to":"broker-2","do":")" + command + "\"}");
    return cluster::json::serialize(run.timeline.cut_links());
  };
  const std::string ends = R"([{"sender":"broker-1","receiver":"broker-2",)";
  CHECK(after("block") == ends + R"("blocked":true,"clogged":false}])");
  CHECK(after("clog") == ends + R"("blocked":true,"clogged":true}])");
  CHECK(after("unblock") == ends + R"("blocked":false,"clogged":true}])");
  run.run(R"({"do":"reset"})");
  CHECK(run.timeline.cut_links().empty());
}

TEST_CASE("the oldest events are dropped and counted") {
  Observed observed({.most_events = 3});
  observed.run(R"({"do":"heal"})");
  const EventList& events = observed.timeline.events();
  CHECK(events.all().size() == 3);
  CHECK(events.dropped() == events.all().front().id - 1);
  CHECK(observed.timeline.events().change(1) == nullptr);
  CHECK_THAT(observed.timeline.failure_text(), Contains(std::to_string(events.dropped()) + " earlier lines"));
}

TEST_CASE("a timeline of faults shows that the storage fences a stale leader") {
  Observed observed({.faults_only = true});
  observed.run(R"({"do":"create_topic","name":"orders"})");
  observed.run(R"({"do":"add_client","name":"shop","kafka_producer":{}})");
  observed.run(R"({"do":"add_rule","point":"append.wal.durable","once":true,"action":"move_leader"})");
  observed.run(
      R"({"do":"add_rule","point":"append.head.before","once":true,"action":"delay","delay_ms":100})");
  observed.run(R"({"do":"send","client":"shop","topic":"orders","value":["tea"]})");
  CHECK_THAT(observed.timeline.failure_text(), Contains("is fenced by the storage"));
}

TEST_CASE("a scenario's timeline has its steps, their outcomes and what its faults did") {
  const StatusOr<scenario::Scenario> parsed = scenario::parse_scenario(R"(
    step { create_topic { name: "orders" partitions: 1 } }
    step { add_client { name: "shop" kafka_producer {} } }
    step { name: "cut" add_rule { point: "kafka.produce.appended" action: "crash_leader" once: true } }
    step { send { client: "shop" topic: "orders" value: "\000a\n" } }
  )");
  REQUIRE(parsed.ok());
  std::string text;
  for (const scenario::StoryLine& line : scenario::play(*parsed).story) text += line.text + "\n";
  CHECK_THAT(text, Catch::StartsWith("test             create topic orders (partitions 1)\n"));
  CHECK_THAT(text, Contains("shop             sends \\x00a\\n to orders: offset 0\n"
                            "rule cut         kafka.produce.appended: crash_leader\n"));
  CHECK_THAT(text, Contains(" is down\ncontroller       orders-0: leader "));
}

}  // namespace wt::harness
