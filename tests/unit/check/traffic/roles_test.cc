// The forms that a service can take, and which of them can be killed.

#include "harness/check/traffic/history_reader.h"
#include "tests/catch.h"
#include "tests/unit/check/oracle/histories.h"

namespace wt::harness::oracle::test::roles {
namespace {

constexpr int kWorker = 30;

// Returns what the service does, such as "read:orders".
std::set<std::string> service_of(const History& history) {
  std::set<std::string> accesses;
  for (const Activity& activity : infer_roles(history).activities) {
    if (activity.service) accesses.insert((activity.writes ? "write:" : "read:") + activity.topic);
  }
  return accesses;
}

bool is_killable(const History& history) {
  return infer_roles(history).restartable.contains(kService);
}

std::string limits_of(const History& history) {
  std::string text;
  for (const std::string& limit : baseline_of(history).limits) text += limit + "\n";
  return text;
}

TEST_CASE("a delivery at the instant of the test's write does not make that write a reaction") {
  History history = billing(kTest);
  for (ClientRequest& request : history.requests) request.time_ns = kSecond_ns;
  for (Delivery& delivery : history.deliveries) delivery.time_ns = kSecond_ns;
  CHECK(service_of(history) == std::set<std::string>{"read:orders", "write:invoices"});
  CHECK_THAT(limits_of(history), Catch::Contains("The roles are a guess"));
}

TEST_CASE("a second input that the test feeds later is no output") {
  Script script;
  script.history.processes.erase(kService);
  script.feed("prices");
  script.read(kTest, "prices", 0);
  script.feed("orders");
  for (ClientRequest& request : script.history.requests) {
    if (request.writes()) request.client_id = "feeder";
  }
  script.bill(0, kTest);
  CHECK(service_of(script.history) == std::set<std::string>{"read:prices", "read:orders", "write:invoices"});
}

TEST_CASE("a main process that consumes and its worker that produces are one service") {
  Script script;
  script.history.processes[kService].ancestors = {kTest};
  script.history.processes[kWorker] = script.history.processes[kService];
  script.history.processes[kWorker].ancestors = {kService, kTest};
  script.history.processes[kWorker].origin = GENERATE(0, kService);
  script.feed();
  script.read(kService, "orders", 0);
  script.commit(kService, "orders", 1);
  script.invoice(0, kWorker);
  script.read(kTest, "invoices", 0);
  const Baseline baseline = baseline_of(script.history);
  CHECK(baseline.roles.restartable == std::map<int, int>{{kService, 0}, {kWorker, 1}});
  CHECK(baseline.outputs.contains("invoices"));
}

TEST_CASE("a service that the test has forked gets faults, but no restart that would run the test again") {
  History history = billing();
  history.processes[kTest].arguments = history.processes[kService].arguments = {"pytest"};
  history.processes[kService].ancestors = {kTest};
  history.processes[kService].origin = kTest;
  CHECK(service_of(history).contains("write:invoices"));
  CHECK_FALSE(is_killable(history));
  CHECK_THAT(limits_of(history), Catch::Contains("the test has forked it"));
}

TEST_CASE("a relay without input is killed unless the test may be calling it") {
  Script script;
  script.history.processes[kService].ancestors = {kTest};
  script.invoice(0);
  script.read(kTest, "invoices", 0);
  CHECK(is_killable(script.history));
  CHECK_THAT(limits_of(script.history), Catch::Contains("The roles are a guess"));
  script.history.processes[kService].listens = true;
  CHECK_FALSE(is_killable(script.history));
  script.history.processes[kService].declared_main = kService;
  CHECK(is_killable(script.history));
  CHECK_THAT(limits_of(script.history), !Catch::Contains("guess"));
}

TEST_CASE("a declared service is the service, whatever its name and its traffic suggest") {
  History history = billing();
  history.processes[kTest].ancestors = {5};
  traffic::add_processes(R"({"event":"started","pid":5,"declared":true,"time_ns":1})", history);
  CHECK(history.changes.empty());
  history.requests = billing().requests;
  CHECK(service_of(history) == std::set<std::string>{"write:orders", "read:invoices"});
  CHECK(infer_roles(history).restartable == std::map<int, int>{{kTest, 1}});
}

TEST_CASE("a member that never commits while it works is named") {
  Script script;
  script.feed();
  script.request(kService, "OffsetFetch", "orders").group = "billing";
  script.read(kService, "orders", 0);
  script.invoice(0);
  CHECK_THAT(limits_of(script.history), Catch::Contains("did not commit orders"));
  CHECK(baseline_of(script.history).commits_late);
  script.commit(kService, "orders", 1);
  script.bill(1);
  CHECK_THAT(limits_of(script.history), !Catch::Contains("did not commit"));
  CHECK_FALSE(baseline_of(script.history).commits_late);
}

TEST_CASE("a declared service is the service in every run, although the test has used its subscription") {
  const auto with_names = [](const std::string& random) {
    Script script;
    script.history = with_pulsar(billing());
    script.history.processes[kService].declared_main = kService;
    script.request(kTest, "SUBSCRIBE", "orders").pulsar = true;
    for (ClientRequest& request : script.history.requests) {
      request.group = "billing";
      request.client_id = random + std::to_string(request.pid);
    }
    return script.history;
  };
  const Roles roles = infer_roles(with_names("a"));
  const History later = with_names("b");
  for (const ClientRequest& request : later.requests)
    CHECK(roles.resembles_service(later, request, request.topics.front()) == (request.pid == kService));
}

TEST_CASE("a declared service has failed when its latest start has exited") {
  const std::string first = R"({"event":"started","pid":5,"declared":true})"
                            "\n"
                            R"({"event":"exited","pid":5})"
                            "\n";
  History down;
  traffic::add_processes(first, down);
  CHECK(down.service_has_failed);
  History up;
  traffic::add_processes(first + R"({"event":"started","pid":6,"declared":true})", up);
  CHECK_FALSE(up.service_has_failed);
  CHECK(up.service_starts == 2);
}

}  // namespace
}  // namespace wt::harness::oracle::test::roles
