// The registry as a process of a cluster: crashes, pauses, fault points and credentials.
#include <optional>
#include <string>
#include <utility>

#include "sim/cluster/cluster.h"
#include "sim/formats/token/token.h"
#include "sim/network/http_server.h"
#include "tests/catch.h"
#include "tests/unit/registry/rest_driver.h"

namespace wt::registry::test {
namespace {

using cluster::BrokerStatus;

constexpr DurationNs kPatience_ns = 5 * kSecond_ns;

cluster::ClusterOptions with_registry() {
  cluster::ClusterOptions options;
  options.brokers = 1;
  options.pulsar = true;
  options.registry = true;
  return options;
}

class RegistrySim {
 public:
  using Result = std::optional<StatusOr<http::Response>>;

  explicit RegistrySim(const cluster::ClusterOptions& options = with_registry()) : cluster(options) {
    cluster.start();
    REQUIRE(cluster.kernel().run_until_condition([this] { return cluster.settled(); },
                                                 cluster.kernel().now() + kMinute_ns));
  }

  void begin(const std::string& method, const std::string& target, const std::string& body, Result& result) {
    cluster.registry_request(method, target, body, kPatience_ns,
                             [&result](StatusOr<http::Response> response) { result = std::move(response); });
  }

  StatusOr<http::Response> finish(const Result& result) {
    REQUIRE(cluster.kernel().run_until_condition([&result] { return result.has_value(); },
                                                 cluster.kernel().now() + kMinute_ns));
    REQUIRE_FALSE(cluster.kernel().finding());
    return result.value_or(make_status(StatusCode::kUnknown, "unreachable"));
  }

  StatusOr<http::Response> send(const std::string& method, const std::string& target,
                                const std::string& body = "") {
    Result result;
    begin(method, target, body, result);
    return finish(result);
  }

  // Registers the primitive Avro type of this name in the subject of this name.
  StatusOr<http::Response> add(const std::string& type) {
    return send("POST", "/subjects/" + type + "/versions", with_schema(quote_json(type)));
  }

  // Returns the bytes that a client outside the cluster receives.
  std::string from_outside(NodeId node, const std::string& line, const std::string& headers = "") {
    const StatusOr<ConnectionId> id =
        cluster.streams().external_connect(cluster.outside_node(), node, kHttpService);
    REQUIRE(id.ok());
    cluster.streams().external_write(*id, Slice::copy_of(request_bytes(line, "", headers)));
    cluster.kernel().run_ready();
    std::string bytes;
    for (const Slice& slice : cluster.streams().external_take(*id).bytes) bytes += slice.text();
    cluster.streams().external_reset(*id);
    cluster.kernel().run_ready();
    return bytes;
  }

  RuleId arm(const std::string& point, FaultAction action, std::int32_t code = 0,
             const std::string& subject = "") {
    FaultRule rule;
    rule.point = point;
    rule.action = action;
    rule.error_code = code;
    rule.topic = subject;
    rule.count = 1;
    return cluster.rules().add(rule).value();
  }

  cluster::Cluster cluster;
};

// Returns the error code of a response, its status if it has none, or what became of the request.
std::string outcome(const StatusOr<http::Response>& response) {
  if (response.ok()) return std::to_string(Reply{*response}.code());
  return response.status().code() == StatusCode::kDeadlineExceeded ? "timeout" : "closed";
}

std::int64_t id_of(const StatusOr<http::Response>& response) {
  return Reply{response.value()}.id();
}

TEST_CASE("after any fault a registration is whole or absent, and a retry gets the next id") {
  struct Case {
    std::string point;
    FaultAction action;
    std::string outcome;
    bool stored;
  };
  const Case fault = GENERATE(Case{"registry.request.received", FaultAction::crash, "closed", false},
                              Case{"registry.request.received", FaultAction::close, "closed", false},
                              Case{"registry.request.received", FaultAction::drop_request, "timeout", false},
                              Case{"registry.request.received", FaultAction::answer, "503", false},
                              Case{"metadata.cas", FaultAction::crash, "closed", false},
                              Case{"metadata.cas", FaultAction::refuse, "50001", false},
                              Case{"metadata.cas", FaultAction::lose_request, "50002", false},
                              Case{"metadata.cas", FaultAction::lose_answer, "50002", true},
                              Case{"registry.written", FaultAction::crash, "closed", true},
                              Case{"registry.written", FaultAction::close_after, "closed", true},
                              Case{"registry.written", FaultAction::drop_answer, "timeout", true},
                              Case{"registry.written", FaultAction::answer_after, "503", true});
  INFO(fault_action_name(fault.action) << " at " << fault.point);
  RegistrySim sim;
  REQUIRE(id_of(sim.add("int")) == 1);
  sim.arm(fault.point, fault.action, 503);
  CHECK(outcome(sim.add("long")) == fault.outcome);
  CHECK((sim.cluster.registry_subjects().schema(2) != nullptr) == fault.stored);
  CHECK(sim.cluster.controller() != nullptr);
  CHECK(sim.cluster.status(1) == BrokerStatus::running);
  CHECK((sim.cluster.registry_status() == BrokerStatus::down) == (fault.action == FaultAction::crash));
  if (fault.action == FaultAction::crash) sim.cluster.restart_registry();

  CHECK(sim.send("GET", "/subjects")->body == (fault.stored ? R"(["int","long"])" : R"(["int"])"));
  CHECK(id_of(sim.add("long")) == 2);
  CHECK(id_of(sim.add("float")) == 3);
  CHECK(sim.send("GET", "/subjects/long/versions")->body == "[1]");
}

TEST_CASE("a rule can name a subject, and its code sets the status") {
  RegistrySim sim;
  sim.arm("registry.request.received", FaultAction::answer, 50003, "long");
  CHECK(outcome(sim.add("int")) == "200");
  const StatusOr<http::Response> failed = sim.add("long");
  CHECK(outcome(failed) == "50003");
  CHECK(failed->status == 500);
}

TEST_CASE("a registry that is down refuses connections, and a paused one responds when it resumes") {
  RegistrySim sim;
  REQUIRE(id_of(sim.add("int")) == 1);
  sim.cluster.crash_registry();
  CHECK(outcome(sim.add("long")) == "closed");
  CHECK(sim.cluster.registry_subjects().latest("int") == 1);
  sim.cluster.restart_registry();

  sim.arm("registry.written", FaultAction::pause);
  RegistrySim::Result result;
  sim.begin("POST", "/subjects/long/versions", with_schema(R"("long")"), result);
  sim.cluster.kernel().run_until(sim.cluster.kernel().now() + kSecond_ns);
  CHECK(sim.cluster.registry_status() == BrokerStatus::paused);
  CHECK_FALSE(result.has_value());
  sim.cluster.resume_registry();
  CHECK(id_of(sim.finish(result)) == 2);
}

TEST_CASE("a held write delays other writes but no reads") {
  RegistrySim sim;
  REQUIRE(id_of(sim.add("int")) == 1);
  const RuleId hold = sim.arm("metadata.cas", FaultAction::hold);
  RegistrySim::Result first;
  RegistrySim::Result second;
  sim.begin("POST", "/subjects/long/versions", with_schema(R"("long")"), first);
  sim.begin("POST", "/subjects/float/versions", with_schema(R"("float")"), second);
  CHECK(sim.send("GET", "/subjects")->body == R"(["int"])");
  CHECK_FALSE(second.has_value());
  sim.cluster.rules().release(hold);
  CHECK(id_of(sim.finish(first)) == 2);
  CHECK(id_of(sim.finish(second)) == 3);
}

TEST_CASE("a write that reaches the store after its process has crashed has no effect") {
  RegistrySim sim;
  REQUIRE(id_of(sim.add("int")) == 1);
  Links& links = sim.cluster.links();
  const NodeId store = sim.cluster.outside_node() + 1;
  REQUIRE(links.node_name(store) == "metadata-store");
  LinkLatency slow;
  slow.base_ns = 500 * kMillisecond_ns;
  links.set_latency(sim.cluster.registry_node(), store, slow);
  RegistrySim::Result lost;
  sim.begin("POST", "/subjects/long/versions", with_schema(R"("long")"), lost);
  sim.cluster.kernel().run_ready();
  links.set_latency(sim.cluster.registry_node(), store, LinkLatency());
  sim.cluster.restart_registry();

  // Whether or not the old write overtakes the new process, that process and the store agree afterwards.
  const std::string before = sim.send("GET", "/subjects")->body;
  sim.cluster.kernel().run_until(sim.cluster.kernel().now() + kSecond_ns);
  const bool stored = sim.cluster.registry_subjects().latest("long") == 1;
  CHECK(before == (stored ? R"(["int","long"])" : R"(["int"])"));
  CHECK(id_of(sim.add("float")) == (stored ? 3 : 2));
}

TEST_CASE("a withheld response frees its connection when the client gives up") {
  RegistrySim sim;
  const std::size_t before = sim.cluster.streams().open_connections();
  sim.arm("registry.request.received", FaultAction::drop_request);
  CHECK(sim.from_outside(sim.cluster.registry_node(), "GET /subjects").empty());
  CHECK(sim.cluster.streams().open_connections() == before);
}

TEST_CASE("with users or tokens, clients must authenticate") {
  cluster::ClusterOptions options = with_registry();
  options.security.protocol = cluster::SecurityProtocol::sasl_plaintext;
  options.security.users = {{"alice", "wonder"}, {std::string(kTokenPrefix), "secret"}};
  RegistrySim sim(options);
  const auto status_with = [&sim](const std::string& credentials) {
    const std::string header = credentials.empty() ? "" : "Authorization: " + credentials + "\r\n";
    return sim.from_outside(sim.cluster.registry_node(), "GET /subjects", header).substr(9, 3);
  };
  CHECK(status_with("") == "401");
  CHECK(status_with("Basic YWxpY2U6d29uZGVy") == "200");  // alice:wonder
  CHECK(status_with("Basic YWxpY2U6d3Jvbmc=") == "401");  // alice:wrong
  CHECK(status_with("Bearer " + make_token("bob", "secret")) == "200");
  CHECK(status_with("Bearer " + make_token("bob", "other")) == "401");
  CHECK(outcome(sim.send("GET", "/subjects")) == "200");
}

TEST_CASE("a Kafka listener with SASL does not lock a registry whose protocol has none") {
  cluster::ClusterOptions options = with_registry();
  options.security.configs["listeners"] = "PLAINTEXT://:0,SASL_PLAINTEXT://:0";
  options.security.users = {{"alice", "wonder"}};
  REQUIRE(cluster::validate(options).ok());
  RegistrySim sim(options);
  CHECK_THAT(sim.from_outside(sim.cluster.registry_node(), "GET /subjects"),
             Catch::StartsWith("HTTP/1.1 200"));
}

TEST_CASE("a broker's admin port passes requests under /kafka on to the registry") {
  RegistrySim sim;
  REQUIRE(id_of(sim.add("int")) == 1);
  const NodeId broker = sim.cluster.broker_node(1);
  CHECK(sim.from_outside(broker, "GET /kafka/subjects?limit=1").ends_with(R"(["int"])"));
  CHECK_THAT(sim.from_outside(broker, "GET /kafka/subjects", "Accept: text/html\r\n"),
             Catch::StartsWith("HTTP/1.1 406"));
  CHECK_THAT(sim.from_outside(broker, "GET /kafkaesque"), !Catch::Contains("error_code"));
  sim.cluster.crash_registry();
  CHECK_THAT(sim.from_outside(broker, "GET /kafka/subjects"), Catch::Contains("50003"));
  CHECK_THAT(sim.from_outside(broker, "GET /admin/v2/tenants"), Catch::Contains("public"));
}

TEST_CASE("a cluster without the option has no registry") {
  RegistrySim sim{cluster::ClusterOptions()};
  sim.cluster.restart_registry();
  CHECK(sim.cluster.registry_status() == BrokerStatus::down);
  CHECK(outcome(sim.send("GET", "/subjects")) == "closed");
}

}  // namespace
}  // namespace wt::registry::test
