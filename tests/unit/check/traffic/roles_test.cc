// The forms that a service can take, and which of them can be killed.
#include "tests/catch.h"
#include "tests/unit/check/oracle/histories.h"

namespace wt::harness::oracle::test::roles {
namespace {

// Returns what the service does, such as "read:orders".
std::set<std::string> service_of(const History& history) {
  std::set<std::string> accesses;
  for (const Activity& activity : infer_roles(history).activities) {
    if (activity.service) accesses.insert((activity.writes ? "write:" : "read:") + activity.topic);
  }
  return accesses;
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

TEST_CASE("a process that also has a client of the test is not killed") {
  History history = billing();
  CHECK(infer_roles(history).restartable == std::set<int>{kService});
  const Roles roles = infer_roles(history, {.spare = {"read:orders"}});
  CHECK(roles.restartable.empty());
  CHECK(roles.unkillable == std::set<std::string>{"billing.py"});
}

TEST_CASE("a declared service is the service, whatever its name and its traffic suggest") {
  History history = billing();
  history.processes[kTest].declared_main = kTest;
  history.processes[kService].declared_main = 0;
  CHECK(service_of(history) == std::set<std::string>{"write:orders", "read:invoices"});
  CHECK(infer_roles(history).restartable == std::set<int>{kTest});
  CHECK_THAT(limits_of(history), !Catch::Contains("guess"));
}

TEST_CASE("a member that never commits while it works is named") {
  Script script;
  script.feed();
  script.request(kService, "OffsetFetch", "orders").group = "billing";
  script.read(kService, "orders", 0);
  script.invoice(0);
  CHECK_THAT(limits_of(script.history), Catch::Contains("never commits orders"));
  CHECK(baseline_of(script.history).commits_late);
  script.commit(kService, "orders", 1);
  script.bill(1);
  CHECK_THAT(limits_of(script.history), !Catch::Contains("never commits"));
  CHECK_FALSE(baseline_of(script.history).commits_late);
}

TEST_CASE("a declared service is the service in every run, although the test has used its subscription") {
  const auto with_names = [](const std::string& random) {
    Script script;
    script.history = with_pulsar(billing());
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

}  // namespace
}  // namespace wt::harness::oracle::test::roles
