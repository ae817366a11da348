// Mistakes of a test's author must not look like success, and failures must be readable.
#include <algorithm>
#include <functional>
#include <string>
#include <vector>

#include "tests/catch.h"
#include "wavetank/api.h"
#include "wavetank/cluster.h"

using namespace std::chrono_literals;

namespace {

using Headers = std::vector<wavetank::TopicRecord::Header>;

wavetank::Options with_orders(int partitions = 1, int replicas = -1) {
  wavetank::Options options;
  options.clock = wavetank::Clock::virtual_time;
  options.print_timeouts = false;
  options.topics["orders"] = {partitions, replicas};
  return options;
}

std::string control_code_of(const std::function<void()>& call) {
  try {
    call();
  } catch (const wavetank::Error& error) {
    return error.control_code();
  }
  return "no error";
}

template <class Look>
auto seen(wavetank::Cluster& sim, const Look& look) {
  decltype(look(std::declval<const wavetank::View&>())) value{};
  REQUIRE(sim.wait_until([&](const wavetank::View& view) {
    value = look(view);
    return true;
  }));
  return value;
}

std::int64_t seen_lag(wavetank::Cluster& sim, const std::string& group) {
  return seen(sim, [&](const wavetank::View& view) { return view.group(group).lag(); });
}

void run_json(wavetank::Cluster& sim, const std::string& command) {
  REQUIRE_THAT(sim.execute(command), Catch::StartsWith(R"({"ok":true)"));
}

}  // namespace

TEST_CASE("repeated, binary and null headers survive writing and reading") {
  wavetank::Cluster sim(with_orders());
  const std::string bytes("\xff\0", 2);
  const Headers headers{{"via", "b"}, {"id", bytes}, {"via", "a"}, {"none"}, {"empty", ""}};
  wavetank::TopicRecord record{"a"};
  record.headers = headers;
  sim.write("orders", {record, {.value = "b", .headers = {{"id", bytes}}}});
  const std::vector<wavetank::TopicRecord> read = sim.records("orders");
  CHECK(read.at(0).headers == headers);
  CHECK(read.at(0).headers.at("via") == "a");
  CHECK(read.at(0).headers.at("id") == bytes);
  CHECK(read.at(1).headers == Headers{{"id", bytes}});

  const auto written_again = [&](const std::function<void(wavetank::TopicRecord&)>& change) {
    wavetank::TopicRecord copy = read.at(0);
    change(copy);
    return sim.records("orders", 0, sim.write("orders", {copy}).at(0).offset).at(0).headers;
  };
  CHECK(written_again([](auto&) {}) == headers);
  CHECK(written_again([](auto& copy) { copy.headers.clear(); }).empty());
  CHECK(written_again([](auto& copy) { copy.headers = {{"new", "1"}}; }) == Headers{{"new", "1"}});
  CHECK(written_again([](auto& copy) { copy.headers["via"] = "c"; }) ==
        Headers{{"via", "b"}, {"id", bytes}, {"via", "c"}, {"none"}, {"empty", ""}});

  CHECK_THAT(sim.execute(R"({"do":"write_records","topic":"orders",
                             "records":[{"headers":{"a":"1"},"header_list":[{"name":"b"}]}]})"),
             Catch::Contains("exclude each other"));
  CHECK_THROWS_WITH(sim.write("orders", {{.value = "a", .headers = {{bytes, "1"}}}}),
                    Catch::Contains("must be UTF-8"));
  CHECK(sim.write("orders", {}).empty());
  CHECK(control_code_of([&] { sim.write("unknown", {}); }) == "not_found");
}

TEST_CASE("a record that was read names its schema") {
  wavetank::Cluster sim(with_orders());
  run_json(sim, R"({"do":"registry_request","method":"POST","path":"/subjects/orders-value/versions",
                    "body":"{\"schema\":\"\\\"int\\\"\"}"})");
  sim.write("orders", {{std::string("\0\0\0\0\1\2", 6)}});
  const wavetank::TopicRecord record = sim.records("orders").at(0);
  REQUIRE(record.schema);
  CHECK(wt::test::stringify(*record.schema) ==
        R"({registry: "kafka", type: "AVRO", version: 1, id: 1, subject: "orders-value"})");
  CHECK_FALSE(record.key_schema);
}

TEST_CASE("the lag of a group is unknown while a partition that it reads has no leader") {
  wavetank::Cluster sim(with_orders(3, 1));
  const wavetank::api::Client api(sim);
  CHECK(seen_lag(sim, "readers") == wavetank::Group::kUnknownLag);
  sim.write("orders", {{.value = "a", .partition = 0}});
  run_json(sim, R"({"do":"add_client","name":"c","kafka_consumer":{"group":"readers","topics":["orders"]}})");
  run_json(sim, R"({"do":"poll","client":"c"})");
  CHECK(sim.group("readers").lag() == 1);
  SECTION("after a commit") {
    run_json(sim, R"({"do":"commit","client":"c"})");
    CHECK(sim.group("readers").lag() == 0);
    CHECK(api.get_group({"readers"}).lag == 0);
  }
  SECTION("before the first commit") {
    CHECK(sim.group("readers").offset("orders", 1) == -1);
  }
  sim.crash_leader("orders", sim.partition("orders", 1).leader == sim.group("readers").coordinator ? 2 : 1);
  CHECK(sim.group("readers").lag() == wavetank::Group::kUnknownLag);
  CHECK_FALSE(api.get_group({"readers"}).lag);
}

TEST_CASE("the lag of a share group is unknown while a share coordinator is down") {
  wavetank::Options options = with_orders(12);
  options.broker_configs = {{"share.coordinator.state.topic.replication.factor", "1"},
                            {"share.coordinator.state.topic.min.isr", "1"}};
  wavetank::Cluster sim(options);
  run_json(sim,
           R"({"do":"add_client","name":"w","kafka_share_consumer":{"group":"work","topics":["orders"]}})");
  run_json(sim, R"({"do":"poll","client":"w"})");
  REQUIRE(sim.wait_until([](const wavetank::View& view) { return view.group("work").lag() == 0; }, 1min));
  sim.crash(sim.group("work").coordinator % 3 + 1);
  const wavetank::Group group = sim.group("work");
  REQUIRE(group.offsets.size() < 12);
  REQUIRE(std::ranges::all_of(group.offsets, [](const auto& offset) { return offset.lag == 0; }));
  CHECK(group.lag() == wavetank::Group::kUnknownLag);
}

TEST_CASE("the backlog of a subscription is unknown until it exists, and while a partition has no leader") {
  wavetank::Options options = with_orders(2, 1);
  options.clock = wavetank::Clock::flow;
  wavetank::Cluster sim(options);
  const auto backlog = [](const wavetank::View& view) { return view.backlog("orders", "mail"); };
  CHECK(seen(sim, backlog) == wavetank::Subscription::kUnknownBacklog);
  run_json(sim,
           R"({"do":"add_client","name":"c","pulsar_consumer":{"topic":"orders","subscription":"mail"}})");
  run_json(sim, R"({"do":"poll","client":"c"})");
  sim.write("orders", {{.value = "a", .partition = 0}});
  CHECK(seen(sim, backlog) == 1);
  sim.crash_leader("orders", 0);
  CHECK(seen(sim, backlog) == wavetank::Subscription::kUnknownBacklog);
}

TEST_CASE("a view does not invent the state of an unknown broker or rule") {
  wavetank::Cluster sim(with_orders());
  wavetank::Cluster other(with_orders());
  const wavetank::Rule rule = sim.on("kafka.produce.received").hold();
  const wavetank::Rule foreign = other.on("kafka.produce.received").hold();
  const auto code_in_view = [&](const std::function<bool(const wavetank::View&)>& predicate) {
    return control_code_of([&] { (void)sim.wait_until(predicate); });
  };
  CHECK(code_in_view([](auto& view) { return view.broker(9) == wavetank::BrokerStatus::down; }) ==
        "not_found");
  CHECK(code_in_view([&](auto& view) { return view.hits(foreign) == 0; }) == "invalid_argument");
  CHECK_FALSE(rule.wait());
  rule.remove();
  CHECK(code_in_view([&](auto& view) { return view.hits(rule) == 0; }) == "not_found");
  CHECK(control_code_of([&] { (void)rule.wait_held(); }) == "not_found");
  CHECK(sim.wait_until([&](const wavetank::View& view) { return view.holding(rule) == 0; }));
}

TEST_CASE("a call that can have no effect is an error") {
  wavetank::Cluster sim(with_orders());
  sim.on("kafka.produce.received").observe();
  CHECK_THROWS(sim.on("no.such.point").crash());
  CHECK_THROWS(sim.on("kafka.produce.received").broker(sim.partition("unknown").leader).crash());
  REQUIRE(sim.warnings().empty());

  CHECK_THROWS_WITH(sim.on("kafka.produce.received").after(1s).delay(2s),
                    Catch::Contains("after() cannot act"));
  sim.on("kafka.produce.appended").topic("orders").once();
  CHECK_THROWS_WITH(sim.check_warnings(),
                    Catch::Contains("A rule at 'kafka.produce.appended' has no effect"));
}

TEST_CASE("a builder arms a second rule without the arguments of the first") {
  wavetank::Cluster sim(with_orders());
  wavetank::RuleBuilder produce = sim.on("kafka.produce.received");
  produce.may_stay_unused().answers({"NOT_LEADER_OR_FOLLOWER", "close"});
  const wavetank::api::RuleState second = wavetank::api::Client(sim).get_rule({produce.hold().id()});
  CHECK(second.action == "hold");
  CHECK_FALSE(second.steps);
}

TEST_CASE("the client settings log in as the user who is asked for, also one of a JAAS config") {
  wavetank::Options options;
  options.brokers = 1;
  options.security_protocol = wavetank::SecurityProtocol::sasl_plaintext;
  options.sasl_users = {{"zoe", "z"}};
  options.broker_configs["listener.name.sasl_plaintext.plain.sasl.jaas.config"] =
      R"(org.apache.kafka.common.security.plain.PlainLoginModule required user_bob="b";)";
  SECTION("with a password") {
    const wavetank::Cluster sim(options);
    CHECK(sim.client_config().at("sasl.username") == "bob");
    CHECK(sim.client_config().at("sasl.password") == "b");
    CHECK(sim.client_config("readers", "zoe").at("sasl.password") == "z");
    CHECK_THROWS_WITH(sim.client_config("", "eve"), "There is no SASL user 'eve'. The users are bob, zoe.");
  }
  SECTION("with a token") {
    options.sasl_mechanisms = {"OAUTHBEARER"};
    const wavetank::Cluster sim(options);
    const auto settings = sim.client_config("", "zoe");
    CHECK(settings.at("sasl.mechanism") == "OAUTHBEARER");
    CHECK(settings.at("sasl.oauthbearer.client.secret") == "z");
    CHECK_THAT(settings.at("sasl.oauthbearer.token.endpoint.url"), Catch::StartsWith(sim.registry_url()));
  }
}

TEST_CASE("values print themselves") {
  using wt::test::stringify;
  wavetank::Cluster sim(with_orders(1, 1));
  CHECK(stringify(sim.broker_status(1)) == "running");
  CHECK(stringify(wavetank::ErrorCode::interrupted) == "interrupted");
  CHECK(stringify(sim.finding()) == "no finding");
  CHECK_THAT(stringify(sim.partition("orders")),
             Catch::StartsWith(R"({topic: "orders", partition: 0, leader: )"));
  sim.write("orders", {{.value = "Zoë\n\xff\\", .headers = {{"h", "1"}}, .partition = 0, .timestamp_ms = 7}});
  CHECK(stringify(sim.records("orders")) ==
        R"({ {partition: 0, offset: 0, key: null, value: "Zoë\n\xff\\", timestamp_ms: 7, )"
        R"(headers: [{name: "h", value: "1"}]} })");
  CHECK_THAT(stringify(wavetank::TopicRecord{std::string(1000, 'x')}),
             Catch::EndsWith(R"(x …" (1000 bytes)})"));
  CHECK(stringify(wavetank::api::RecordPosition{1, 2}) == R"({"partition":1,"offset":2})");
}

TEST_CASE("the names of the Python package work too") {
  wavetank::Cluster sim(with_orders());
  run_json(sim, R"({"do":"add_client","name":"p","kafka_producer":{"transactional_id":"pay"}})");
  run_json(sim, R"({"do":"begin_transaction","client":"p"})");
  run_json(sim, R"({"do":"send","client":"p","topic":"orders","value":["a"]})");
  sim.abort("pay");
  CHECK(sim.wait_until(
      [](const wavetank::View& view) { return view.transaction("pay").state == "CompleteAbort"; }));
  CHECK_THROWS_WITH(sim.expire("readers", "app"), "There is no group 'readers'.");
  CHECK(sim.story() == sim.timeline());
}
