// An operation has the same name in every interface, and its obvious forms work.
#include <absl/strings/ascii.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_replace.h>
#include <absl/strings/str_split.h>

#include <set>

#include "harness/core/control/session_commands.h"
#include "harness/core/journal/text_file.h"
#include "harness/replay/scenario/scenario.h"
#include "tests/catch.h"
#include "wavetank/api.h"
#include "wavetank/campaign.h"

namespace interfaces_test {
namespace {

namespace sim = wavetank::sim;
using wt::cluster::commands::Command;

std::string source(const std::string& path) {
  return wt::harness::read_text_file(WT_SOURCE_DIR "/" + path).value();
}
// Each language has its own case.
std::string folded(const std::string& text) {
  return absl::AsciiStrToLower(absl::StrReplaceAll(text, {{"_", ""}}));
}
bool has(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

std::vector<const Command*> every_command() {
  std::vector<const Command*> all;
  for (const auto* subject : wt::harness::all_subjects()) {
    for (const Command& command : subject->commands) all.push_back(&command);
  }
  return all;
}
std::string method_of(const Command& command) {
  return (command.kind == Command::Kind::query ? "get_" : "") + std::string(command.name);
}

void in_a_run(const std::function<void(sim::Run&)>& program) {
  const sim::Result result = sim::Campaign{.explain = false}.run_with(program, {});
  INFO(result.report());
  CHECK(result.ok());
}

wavetank::Error error_of(const std::function<void()>& call) {
  try {
    call();
  } catch (const wavetank::Error& error) {
    return error;
  }
  throw std::logic_error("The call has succeeded.");
}

}  // namespace

TEST_CASE("every command has a route and a method in each language") {
  const std::string path =
      GENERATE("include/wavetank/api.h", "packages/python/wavetank/api.py", "packages/node/api.d.ts",
               "packages/go/api/api.go", "packages/java/src/main/java/wavetank/Api.java");
  const std::string methods = folded(source(path));
  for (const Command* command : every_command()) {
    INFO(path << ": " << command->name);
    const auto call = wt::harness::plan(
        {"POST", "/v1/commands/" + method_of(*command), std::string(command->example_request)});
    CHECK(call.response.status == 200);
    const bool is_refused = path.ends_with(".h") && command->kind == Command::Kind::session;
    CHECK(has(methods, " " + folded(method_of(*command)) + "(") != is_refused);
  }
}

TEST_CASE("scenarios and campaigns take every command, or say what to use instead") {
  in_a_run([](sim::Run& run) {
    for (const Command* command : every_command()) {
      const std::string name(command->name);
      const bool is_query = command->kind == Command::Kind::query;
      const bool is_of_session = command->kind == Command::Kind::session;
      // Only a command that exists gets as far as complaining about its fields.
      const std::string complaint(wt::message_of(
          wt::harness::scenario::parse_scenario("step { " + name + " { bogus: 1 } }").status()));
      const auto call = [&](const std::string& word) {
        const std::string request =
            absl::StrCat(is_query ? R"({"get":")" : R"({"do":")", word, R"(","bogus":1})");
        return is_query ? run.cluster().query(request) : run.cluster().execute(request);
      };
      const std::string response = call(name);
      INFO(name << ": " << complaint << response);
      CHECK(has(complaint, is_of_session && name != "advance" ? "In a scenario, use" : "bogus"));
      CHECK(response != absl::StrReplaceAll(call("no_such_command"), {{"no_such_command", name}}));
      CHECK(has(response, "In C++, use") == is_of_session);
    }
  });
}

TEST_CASE("no method of a fixture is an operation that the commands lack") {
  std::set<std::string> known = {"client_config", "story",        "check_warnings", "call",
                                 "wait_for",      "milliseconds", "close"};
  for (const Command* command : every_command()) known.emplace(command->name);
  const std::map<std::string, std::string> short_names = {
      {"clear", "clear_topic"},    {"write", "write_records"},     {"records", "read_records"},
      {"expire", "expire_member"}, {"abort", "abort_transaction"}, {"on", "add_rule"},
      {"wait", "wait_for_state"}};
  const std::vector<std::string> blocks = absl::StrSplit(source("docs/reference/methods.md"), "```");
  REQUIRE(has(blocks.at(1), "crash_leader("));
  for (const auto line : absl::StrSplit(blocks.at(1), '\n')) {
    const std::string name(line.substr(0, line.find('(')));
    if (name == line) continue;
    INFO(name);
    CHECK((known.contains(short_names.contains(name) ? short_names.at(name) : name) ||
           known.contains(name + "_broker")));
  }
}

TEST_CASE("topics and records have short forms, and the long ones keep their meaning") {
  using Records = std::vector<wavetank::TopicRecord>;
  wavetank::Cluster cluster;
  cluster.create_topic("wide", 3);
  CHECK(cluster.partition("wide", 2).leo == 0);
  cluster.create_topic("orders", {1});
  cluster.write("orders", "a");
  cluster.write("orders", {"b", "cc"});
  cluster.write("orders", {"d"});
  cluster.write("orders", std::string("e\0f", 3));
  cluster.write("orders", std::vector<std::string>{"g"});
  cluster.write("orders", {{.value = "value", .key = "key"}});
  const wavetank::TopicRecord full{.value = "h", .key = "key", .headers = {{"via", "shop"}}};
  cluster.write("orders", full);
  const Records read = cluster.records("orders");
  CHECK(read == Records{{"a"},
                        {"b"},
                        {"cc"},
                        {"d"},
                        {std::string("e\0f", 3)},
                        {"g"},
                        {.value = "value", .key = "key"},
                        full});
  CHECK(read.back() != wavetank::TopicRecord{.value = "h", .key = "key"});
  CHECK(cluster.write("wide", {read.begin(), read.end()}) == read);
  CHECK(cluster.write("wide", {3, full}) == Records(3, full));
  CHECK(cluster.write("wide", {}).empty());
  CHECK(read.front() != wavetank::TopicRecord{.value = "a", .key = ""});
  CHECK(read.front() != read[1]);
}

TEST_CASE("the clients of a run can be named") {
  in_a_run([](sim::Run& run) {
    run.cluster().create_topic("orders");
    const auto rule = run.cluster().on("kafka.request.received").api("Produce").client_id("shop").observe();
    sim::Producer shop(run.named("shop"));
    sim::Producer successor(run.named("shop"));
    sim::PulsarConsumer mail(run.named("mail"), "orders", "mail");
    CHECK(successor.name() == "shop#2");
    CHECK(mail.name() == "mail");
    CHECK(sim::Producer(run).name() == "client 1");
    CHECK_THROWS_AS(sim::PulsarConsumer(run.named("shop"), "orders", "mail", {"no type"}), wavetank::Error);
    CHECK(successor.send("orders", "a"));
    CHECK(rule.hits() == 0);
    CHECK(shop.send("orders", "b"));
    CHECK(rule.hits() == 1);
    const std::vector<sim::Record> stored = run.records("orders");
    CHECK(mail.poll() == stored);
    CHECK(stored.at(0) != stored.at(1));
  });
}

TEST_CASE("errors keep their codes, and missing addresses are explained") {
  in_a_run([](sim::Run& run) {
    const wavetank::api::Client api(run.cluster());
    api.crash_registry();
    const wavetank::Error down = error_of([&] { api.registry_request({.path = "/subjects"}); });
    CHECK(down.code() == wavetank::ErrorCode::unavailable);
    CHECK(down.control_code() == "unavailable");
    CHECK(error_of([&] { run.records("none"); }).code() == wavetank::ErrorCode::not_found);
    CHECK(error_of([&] { run.cluster().crash_leader("none"); }).code() == wavetank::ErrorCode::not_found);
    CHECK(has(error_of([&] { run.cluster().page_url(); }).what(), "campaign"));
  });
  const wavetank::Cluster replicated({.log_kind = wavetank::LogKind::replicated});
  CHECK(replicated.pulsar_url().empty());
  CHECK(has(replicated.warnings().at(0), "replicated log"));
}

}  // namespace interfaces_test
