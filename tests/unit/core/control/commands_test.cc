// Every command keeps to its definition, and is available over HTTP and in scenario files.
#include <map>
#include <set>

#include "absl/strings/escaping.h"
#include "harness/core/control/openapi.h"
#include "harness/core/control/session_commands.h"
#include "harness/embed/http/session_backend.h"
#include "harness/replay/scenario/play.h"
#include "harness/replay/scenario/schema.h"
#include "tests/catch.h"
#include "tests/hex.h"

namespace commands_test {

using namespace wt;
using namespace wt::harness;

namespace {

namespace json = boost::json;
using cluster::commands::Command;
using cluster::commands::Field;
using cluster::commands::Type;

std::vector<const Command*> every_command() {
  std::vector<const Command*> all;
  for (const cluster::commands::Subject* subject : all_subjects()) {
    for (const Command& command : subject->commands) all.push_back(&command);
  }
  return all;
}

void collect_objects(const Type& type, std::set<const Type*>& objects) {
  if (type.item != nullptr) collect_objects(type.item(), objects);
  if (type.kind != Type::Kind::object || !objects.insert(&type).second) return;
  for (const Field& field : type.fields) collect_objects(field.type(), objects);
}

// A cluster that has everything that the examples of the commands name.
class ExampleCluster {
 public:
  ExampleCluster() : session_(start()), backend_(*session_) {
    run("create_topic", R"({"name":"orders","partitions":1})");
    run("write_records", R"({"topic":"orders","records":[{"value":"first"},{"value":"second"}]})");
    run("add_client", R"({"name":"ops","kafka_admin":{}})");
    run("add_client", R"({"name":"audit","kafka_consumer":{"group":"totals","topics":["orders"]}})");
    run("poll", R"({"client":"audit","count":1})");
    run("commit", R"({"client":"audit"})");
    run("add_client", R"({"name":"mail","pulsar_consumer":{"topic":"orders","subscription":"mail"}})");
    run("poll", R"({"client":"mail","count":1})");
    run("add_client", R"({"name":"worker","kafka_share_consumer":{"group":"workers","topics":["orders"]}})");
    run("poll", R"({"client":"worker","count":1})");
    run("add_client", R"({"name":"shop","kafka_producer":{"transactional_id":"billing"}})");
    run("begin_transaction", R"({"client":"shop"})");
    run("send", R"({"client":"shop","topic":"orders","value":["open"]})");
    run("add_rule", R"({"point":"append.admitted","action":"observe"})");
    run("track_requests", "{}");
    run("request", R"({"client":"ops","api":"ListGroups","version":4})");
  }

  Session& session() { return *session_; }
  HttpResponse send(const HttpRequest& request) { return serve(request, backend_); }
  HttpResponse post(const std::string& command, std::string_view body) {
    return send({"POST", "/v1/commands/" + command, std::string(body)});
  }
  json::object run(const std::string& command, std::string_view body) {
    const HttpResponse response = post(command, body);
    INFO(command << " " << body << " -> " << response.body);
    REQUIRE(response.status == 200);
    return json::parse(response.body).as_object();
  }

 private:
  static std::unique_ptr<Session> start() {
    SessionOptions options;
    options.rate = 20;
    options.cluster.group_configs = {{"offsets.topic.num.partitions", 1},
                                     {"transaction.state.log.num.partitions", 1}};
    StatusOr<std::unique_ptr<Session>> started = Session::start(std::move(options));
    REQUIRE(started.ok());
    return std::move(*started);
  }

  std::unique_ptr<Session> session_;
  SessionBackend backend_;
};

std::string scenario_error(const std::string& text) {
  const StatusOr<scenario::Scenario> parsed = scenario::parse_scenario(text);
  return parsed.ok() ? "" : std::string(message_of(parsed.status()));
}

}  // namespace

TEST_CASE("every command has its own name, and every field a sentence") {
  std::set<std::string> methods;
  std::set<std::string_view> steps;
  std::set<const Type*> objects;
  std::set<const Type*> named;  // The OpenAPI document and the typed interfaces know these by their names.
  for (const Command* command : every_command()) {
    INFO(command->name);
    CHECK(methods.insert(command->method_name()).second);
    CHECK(steps.insert(command->name).second);
    CHECK(command->summary.ends_with('.'));
    objects.insert(&command->request());
    for (const Field& field : command->request().fields) collect_objects(field.type(), named);
    collect_objects(command->response(), named);
  }
  std::set<std::string_view> names;
  for (const Type* type : named) {
    INFO(type->name);
    CHECK((!type->name.empty() && names.insert(type->name).second));
  }
  objects.merge(named);
  for (const Type* type : objects) {
    for (const Field& field : type->fields) {
      INFO(type->name << "." << field.name);
      CHECK(field.description.ends_with('.'));
      CHECK(type->field(field.name) == &field);
      CHECK((field.replaces.empty() || type->field(field.replaces) != nullptr));
    }
  }
}

TEST_CASE("the example of every command runs, and its response has the declared fields") {
  // These examples need something that the prepared cluster lacks, or have.
  const std::map<std::string, int> other_status = {
      {"end_advance", 404},    {"get_operation", 404},     {"get_schema", 404},    {"crash_bookie", 404},
      {"restart_bookie", 404}, {"begin_transaction", 422}, {"transform", 422},     {"pulsar_request", 404},
      {"power_off", 422},      {"wipe_disk", 422},         {"set_disk_bytes", 422}};
  std::optional<ExampleCluster> cluster;
  for (const Command* command : every_command()) {
    const std::string name = command->method_name();
    if (!cluster) cluster.emplace();
    const HttpResponse response = cluster->post(name, command->example_request);
    INFO(name << " -> " << response.body);
    const auto other = other_status.find(name);
    CHECK(response.status == (other == other_status.end() ? 200 : other->second));
    if (command->kind != Command::Kind::query) cluster.reset();
    if (response.status != 200) continue;
    json::object fields = json::parse(response.body).as_object();
    // The last state comes along with the outcome of this wait.
    if (name == "wait_for_state") fields = json::object{{"reached", fields.at("reached")}};
    CHECK(message_of(validate(command->response(), fields)).empty());
    for (const Field& field : command->response().fields) {
      INFO(field.name);
      CHECK((field.type().kind == Type::Kind::optional || fields.contains(cluster::json_view(field.name))));
    }
  }
}

TEST_CASE("every command of the simulation is a step of scenario files, with all its fields") {
  const google::protobuf::Descriptor& step = *scenario::message_type("Step");
  for (const Command* command : every_command()) {
    if (command->kind == Command::Kind::session) continue;
    INFO(command->name);
    const google::protobuf::FieldDescriptor* field = step.FindFieldByName(std::string(command->name));
    REQUIRE(field != nullptr);
    // A second step for the same command has its fields.
    for (int i = 0; i < step.field_count(); ++i) {
      if (step.field(i)->json_name() == command->name) field = step.field(i);
    }
    CHECK(field->containing_oneof()->name() == (command->kind == Command::Kind::query ? "get" : "do"));
    for (const Field& given : command->request().fields) {
      const std::string_view name = given.scenario_name.empty() ? given.name : given.scenario_name;
      CHECK(field->message_type()->FindFieldByName(std::string(name)) != nullptr);
    }
  }
}

TEST_CASE("a scenario limits API versions and reads the limit back") {
  const std::string steps = R"(step { set_api_versions { api: "Fetch" min: 4 max: 11 } }
                               step { set_round_trip { broker: 1 ms: 2.5 } })";
  const auto ending = [&steps](const std::string& last) {
    return scenario::play(scenario::parse_scenario(steps + last).value()).end;
  };
  CHECK(ending("step { api_versions {} expect { caps: 1 } }") == scenario::Played::End::good);
  CHECK(ending("step { api_versions {} expect { caps: 0 } }") == scenario::Played::End::missed);
}

TEST_CASE("a scenario file of a newer format is rejected as such, whatever it holds") {
  CHECK(scenario_error("format_version: 1 step { heal {} }").empty());
  CHECK_THAT(scenario_error("format_version: 2 step { heal {} }"), Catch::Contains("format version 2"));
  CHECK_THAT(scenario_error("step { teleport { far: true } } format_version: 2"),
             Catch::Contains("format version 2"));
  CHECK_THAT(scenario_error("format_version: 1 step { teleport {} }"), Catch::Contains("teleport"));
  CHECK_THAT(scenario_error("format_version: 0 step { heal {} }"), Catch::Contains("version is 1"));
}

TEST_CASE("the OpenAPI document has every command and every route") {
  const json::object document = openapi_document();
  const json::object& paths = document.at("paths").as_object();
  for (const Command* command : every_command())
    CHECK(paths.contains("/v1/commands/" + command->method_name()));
  const json::value& move = paths.at("/v1/topics/{name}/partitions/{n}/move").at("post");
  CHECK(move.at("parameters").at(1).at("schema").at("maximum") == 1'000'000);
  const json::object& body =
      move.at("requestBody").at("content").at("application/json").at("schema").as_object();
  CHECK(body.at("properties").at("to").at("default") == -1);
  CHECK_FALSE(body.at("properties").as_object().contains("topic"));
  CHECK(paths.at("/v1/topics").at("post").at("responses").as_object().contains("201"));
  CHECK(document.at("components").at("schemas").at("MovedLeader").at("required") ==
        json::array{"leader", "leader_epoch"});
}

TEST_CASE("a read that stops early says where to go on") {
  ExampleCluster cluster;
  const json::object page = cluster.run("read_records", R"({"topic":"orders","limit":1})");
  CHECK(page.at("records").as_array().size() == 1);
  CHECK(page.at("more") == json::parse(R"([{"partition":0,"offset":1}])"));
  const json::object rest = cluster.run("read_records", R"({"topic":"orders","from":1,"limit":1})");
  CHECK(rest.at("records").at(0).at("value") == "second");
  CHECK_FALSE(rest.contains("more"));

  cluster.run("create_topic", R"({"name":"large"})");
  const std::string large =
      R"({"topic":"large","records":[{"value":")" + std::string(900'000, 'x') + R"("}]})";
  for (int i = 0; i < 12; ++i) cluster.run("write_records", large);
  const json::object first = cluster.run("read_records", R"({"topic":"large"})");
  CHECK(first.at("records").as_array().size() == 10);
  CHECK(first.at("more").at(0).at("offset") == 10);
}

TEST_CASE("a list of requests that stops early says where to go on") {
  ExampleCluster cluster;
  cluster.run("request", R"({"client":"ops","api":"ListGroups","version":4})");
  const json::object page = cluster.run("get_requests", R"({"api":"ListGroups","limit":1})");
  CHECK(page.at("next_after") == page.at("requests").at(0).at("number"));
  CHECK_FALSE(cluster.run("get_requests", R"({"api":"ListGroups","limit":2})").contains("next_after"));
}

TEST_CASE("the fault points of the first release act where their names say, or are refused") {
  ExampleCluster cluster;
  const auto add = [&cluster](const std::string& point) {
    return cluster.run("add_rule", R"({"action":"observe","point":")" + point + R"("})");
  };
  const auto hits = [&cluster](const json::object& added) {
    return cluster.run("get_rule", json::serialize(json::object{{"rule", added.at("rule")}}))
        .at("hits")
        .as_int64();
  };
  const json::object produced = add("kafka.produce.answered");
  const json::object received = add("kafka.fetch.received");
  const json::object answered = add("kafka.fetch.answered");
  cluster.run("send", R"({"client":"shop","topic":"orders","value":["x"]})");
  CHECK(hits(produced) == 1);
  CHECK(hits(received) == 0);
  cluster.run("request", R"({"client":"ops","api":"Fetch","version":12})");
  CHECK(hits(produced) == 1);
  CHECK(hits(received) == 1);
  CHECK(hits(answered) == 1);
  CHECK_THAT(cluster.post("add_rule", R"({"point":"metadata.session","action":"observe"})").body,
             Catch::Contains("never acts") && Catch::Contains("invalid_argument"));
  CHECK(cluster.post("add_rule", R"({"point":"kafka.fetch.received","action":"observe","api":"Produce"})")
            .status == 422);
}

TEST_CASE("a rule finds a topic by its full Pulsar name") {
  ExampleCluster cluster;
  cluster.run(
      "add_rule",
      R"({"point":"kafka.produce.appended","action":"observe","topic":"persistent://public/default/orders"})");
  cluster.run("send", R"({"client":"shop","topic":"orders","value":["x"]})");
  CHECK(cluster.run("get_rule", R"({"rule":2})").at("hits") == 1);
}

TEST_CASE("a state is awaited in any letter case, and a body may begin with a byte order mark") {
  ExampleCluster cluster;
  CHECK(cluster.run("wait_for_state", "\xEF\xBB\xBF{\"group\":\"totals\",\"state\":\"STABLE\"}")
            .at("reached") == true);
}

TEST_CASE("a record shows the schema that its first bytes or its header name") {
  ExampleCluster cluster;
  const auto enrol = [&cluster](const std::string& subject, const std::string& type) {
    const json::object body{{"schema", "\"" + type + "\""}};
    const json::object request{
        {"method", "POST"}, {"path", "/subjects/" + subject + "/versions"}, {"body", body}};
    return cluster.run("registry_request", json::serialize(request)).at("response").as_object();
  };
  enrol("other", "long");
  enrol("typed-value", "int");
  std::string guid = enrol("typed-value", "long").at("guid").as_string().c_str();
  std::erase(guid, '-');
  cluster.run("create_topic", R"({"name":"typed"})");
  cluster.run("write_records", R"({"topic":"typed","records":[
      {"key_base64":"AAAAAAIC","value_base64":"AAAAAAEC"}, {"value_base64":"AAAAAAkC"},
      {"value":"x","headers":{"__value_schema_id":"\u0000\u0000\u0000\u0000\u0002"}}]})");
  const json::object framed{{"value_base64", absl::Base64Escape("\x01" + wt::test::bytes_of_hex(guid))}};
  cluster.run("write_records", R"({"topic":"typed","records":[)" + json::serialize(framed) + "]}");
  cluster.run("crash_registry", "{}");
  const json::array records = cluster.run("read_records", R"({"topic":"typed"})").at("records").as_array();
  CHECK(records.at(0).at("schema") ==
        json::parse(R"({"registry":"kafka","type":"AVRO","version":2,"id":1,"subject":"typed-value"})"));
  CHECK(records.at(0).at("key_schema").at("id") == 2);
  CHECK_FALSE(records.at(1).as_object().contains("schema"));
  CHECK(records.at(2).at("schema").at("id") == 2);
  CHECK(records.at(3).at("schema").at("id") == 1);
  CHECK(cluster.post("registry_request", R"({"path":"/subjects"})").status == 503);
  CHECK(cluster.run("get_registry", "{}").at("subjects").at(1).at("ids") == json::array{2, 1});
}

TEST_CASE("numbers in a value or a config are stored as they were written") {
  const std::string value = R"({"price":19.9,"total":100.0,"id":12345678901234567890123})";
  const std::string request = R"("topic":"orders","records":[{"key":0.10,"value":)" + value + "}]}";
  ExampleCluster cluster;
  cluster.run("write_records", "{" + request);
  cluster.session().execute(R"({"do":"write_records",)" + request);
  const json::object page = cluster.run("read_records", R"({"topic":"orders","from":3,"uncommitted":true})");
  REQUIRE(page.at("records").as_array().size() == 2);
  for (const json::value& record : page.at("records").as_array()) {
    CHECK(record.at("key") == "0.10");
    CHECK(record.at("value") == value.c_str());
  }
  CHECK(
      cluster.send({"PATCH", "/v1/topics/orders/configs", R"({"min.cleanable.dirty.ratio":0.25})"}).status ==
      200);
  CHECK(cluster.run("get_topic", R"({"topic":"orders"})").at("configs").at("min.cleanable.dirty.ratio") ==
        "0.25");
}

TEST_CASE("an expected empty list is checked, also after the scenario was written out") {
  const std::string read = R"(step { read_records { topic: "t" } expect { record: [] } })";
  const auto ending = [](const std::string& steps) {
    const scenario::Scenario parsed =
        scenario::parse_scenario(R"(step { create_topic { name: "t" } })" + steps).value();
    return scenario::play(scenario::parse_scenario(to_text(parsed)).value()).end;
  };
  CHECK(ending(read) == scenario::Played::End::good);
  CHECK(ending(R"(step: [{ write_records { topic: "t" record { value: "a" } } }, { heal {} }])" + read) ==
        scenario::Played::End::missed);
}

TEST_CASE("a misspelt rule is a mistake of its file even when it may fail") {
  const auto problem = [](const std::string& rule) {
    return scenario_error("step { may_fail: true add_rule { " + rule + " } }");
  };
  CHECK(problem(R"(point: "kafka.produce.appended" action: "crash")").empty());
  CHECK_THAT(problem(R"(point: "kafka.produce.apended" action: "crash")"), Catch::Contains("no fault point"));
  CHECK_THAT(problem(R"(point: "kafka.produce.appended" action: "crush")"), Catch::Contains("no action"));
  CHECK_THAT(problem(R"(point: "kafka.*" action: "answer" error: "NOT_HOME")"),
             Catch::Contains("no Kafka error"));
}

TEST_CASE("a cleared topic is empty, and its consumers get the next records") {
  ExampleCluster cluster;
  cluster.run("commit_transaction", R"({"client":"shop"})");
  cluster.run("poll", R"({"client":"audit","count":2})");
  cluster.run("clear_topic", R"({"topic":"orders"})");
  CHECK(cluster.run("read_records", R"({"topic":"orders"})").at("records").as_array().empty());
  cluster.run("write_records", R"({"topic":"orders","records":[{"value":"next"}]})");
  CHECK(cluster.run("poll", R"({"client":"audit","count":1})").at("records").at(0).at("value") == "next");
  cluster.run("create_topic", R"({"name":"table","configs":{"cleanup.policy":"compact"}})");
  CHECK(cluster.post("clear_topic", R"({"topic":"table"})").status == 422);
  CHECK(cluster.post("clear_topic", R"({"topic":"__consumer_offsets"})").status == 422);
}

TEST_CASE("a record's schema is looked for in the context that has the topic's subject") {
  ExampleCluster cluster;
  for (const auto& [subject, type] :
       {std::pair("users-value", "long"), std::pair(":.team:typed-value", "int")}) {
    const json::object body{{"schema", "\"" + std::string(type) + "\""}};
    const json::object request{
        {"method", "POST"}, {"path", "/subjects/" + std::string(subject) + "/versions"}, {"body", body}};
    CHECK(cluster.run("registry_request", json::serialize(request)).at("response").at("id") == 1);
  }
  cluster.run("create_topic", R"({"name":"typed"})");
  cluster.run("write_records", R"({"topic":"typed","records":[{"value_base64":"AAAAAAEC"}]})");
  const json::object page = cluster.run("read_records", R"({"topic":"typed"})");
  CHECK(page.at("records").at(0).at("schema").at("subject") == ":.team:typed-value");
}

TEST_CASE("a rule at the registry needs an error that the registry can give") {
  ExampleCluster cluster;
  const auto status = [&cluster](const std::string& error) {
    return cluster
        .post("add_rule", R"({"point":"registry.request.received","action":"answer","error":)" + error + "}")
        .status;
  };
  for (const char* error : {"503", "\"50001\""}) CHECK(status(error) == 200);
  for (const char* error : {"200", "600", "-1", "\"NOT_COORDINATOR\""}) CHECK(status(error) == 422);
}

TEST_CASE("the timeline names the registry's settings, and writes fractions as people do") {
  ExampleCluster cluster;
  cluster.run("registry_request", R"({"method":"PUT","path":"/config/a","body":{"alias":"b"}})");
  cluster.session().execute(R"({"do":"set_latency","from":"broker-1","to":"broker-2","base_ms":0.5})");
  const std::string timeline = cluster.send({"GET", "/v1/story", ""}).body;
  CHECK_THAT(timeline, Catch::Contains("sets the configuration of a to alias b"));
  CHECK_THAT(timeline, Catch::Contains("base 0.5 ms"));
}

TEST_CASE("requests that the last release accepted are still accepted") {
  ExampleCluster cluster;
  const HttpRequest requests[] = {
      {"POST", "/v1/clients/shop/pause_client", ""},
      {"POST", "/v1/clients/shop/resume_client", ""},
      {"POST", "/v1/topics/orders/unload", R"({"reopen":false})"},
      {"POST", "/v1/topics/orders/partitions/0/move", R"({"topic":null,"partition":0})"},
      {"POST", "/v1/round_trip", R"({"ms":0,"delay_us":null})"},
      {"POST", "/v1/api_versions", R"({"api":"Fetch","api_key":1,"min":4,"max":11})"},
      {"DELETE", "/v1/rules/1", R"({"force":true})"},
  };
  for (const HttpRequest& request : requests) {
    INFO(request.target);
    CHECK(cluster.send(request).status == 200);
  }
}

TEST_CASE("a scenario expects that there is no finding, and its judge lifts the limits on API versions") {
  const std::string text =
      R"(step { create_topic { name: "t" } } step { add_client { name: "p" kafka_producer {} } }
      step { send { client: "p" topic: "t" value: "a" } } step { set_api_versions { api: "Fetch" min: -1 max: -1 } }
      step { judge {} } step { finding {} expect { finding: )";
  CHECK(scenario::play(scenario::parse_scenario(text + "false } }").value()).end ==
        scenario::Played::End::good);
  CHECK(scenario::play(scenario::parse_scenario(text + "true } }").value()).end ==
        scenario::Played::End::missed);
}

}  // namespace commands_test
